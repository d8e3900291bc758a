package kernel

import (
	"cmp"
	"syscall"
	"time"

	"lightcone/sim"
)

// The timing and sizes of TCP. The times are Linux's defaults.
const (
	minRTO      = 200 * time.Millisecond
	maxRTO      = 2 * time.Minute
	synRTO      = time.Second
	dataTimeout = 924 * time.Second
	tcpBuffer   = 128 << 10 // the default for sending and for receiving
	maxSegment  = 16 << 10
	splitEvery  = 16 // one write in this many is split at a random byte, since TCP does not keep boundaries
	maxBacklog  = 4096
)

type segmentKind uint8

const (
	data segmentKind = iota
	syn
	synAck
	fin
	rst
	windowUpdate
)

// segment is a TCP packet. Segments of the kinds data, syn, synAck and fin are numbered, and are retransmitted until
// they arrive.
type segment struct {
	kind     segmentKind
	from, to *stream // to is nil for a syn
	number   int
	data     []byte
	sentAt   sim.Local // the time of the first transmission
}

func (s *segment) String() string {
	if s.kind == data {
		return preview(s.data)
	}
	return [...]string{syn: "SYN", synAck: "SYN-ACK", fin: "FIN", rst: "RST", windowUpdate: "window update"}[s.kind]
}

// BareAck reports whether a message is a TCP segment that only acknowledges something.
func BareAck(m sim.Message) bool {
	s, ok := m.(*segment)
	return ok && (s.kind == synAck || s.kind == windowUpdate)
}

// Size includes the IP and TCP headers.
func (s *segment) Size() int { return len(s.data) + 40 }

// stream is one end of a TCP connection.
//
// Acknowledgments and keepalive probes are not messages, which would double the events and clutter diagrams. A stream
// reads its peer's state instead, whenever no partition separates the peer from it.
type stream struct {
	owner  *process
	socket *socket
	peer   *stream // nil until the peer has answered
	to     *node
	id     uint64 // names the stream between a child process and its parent, or is 0
	sharing

	connecting bool
	deferredBy *socket // the listener that waits for data before it offers the connection (TCP_DEFER_ACCEPT)
	closed     bool    // the program has closed the socket
	err        error   // why the connection failed

	// Sending.
	sent        int        // the numbered segments so far
	unacked     []*segment // in order
	written     int        // bytes
	peerRead    int        // the bytes that the peer is known to have read
	blocked     bool       // a write found the window full
	blockedAt   sim.Local
	sentFin     bool
	frozenUntil sim.Local // see transmit
	retransmit  *alarm
	rto         time.Duration
	stalled     time.Duration // how long the oldest unacknowledged segment has waited

	// Receiving.
	received int              // the numbered segments that have arrived without a gap
	early    map[int]*segment // those that arrived after a gap
	buffer   []byte
	read     int // bytes
	eof      bool

	probe    *alarm
	probed   int // the value of received at the last keepalive check
	failures int // keepalive probes in a row that went unanswered
}

// push numbers and sends a segment.
func (s *stream) push(kind segmentKind, payload []byte) {
	seg := &segment{kind, s, s.peer, s.sent, payload, s.owner.env.Now()}
	s.sent++
	s.unacked = append(s.unacked, seg)
	s.transmit(seg, payload)
	s.armRetransmit()
}

// transmit sends a numbered segment, unless a failpoint has stalled the connection.
func (s *stream) transmit(seg *segment, payload []byte) {
	if s.frozenUntil == 0 || s.owner.env.Now() >= s.frozenUntil {
		s.owner.send(s.to, seg, payload)
	}
}

// signal sends a segment that is not retransmitted.
func (s *stream) signal(kind segmentKind) {
	s.owner.send(s.to, &segment{kind: kind, from: s, to: s.peer}, nil)
}

func (s *stream) armRetransmit() {
	if s.retransmit.pending() {
		return
	}
	s.rto = max(s.rto, minRTO)
	if s.connecting {
		s.rto = max(s.rto, synRTO)
	}
	wait := s.rto
	if left, limited := s.untilUserTimeout(); limited {
		wait = max(0, min(wait, left))
	}
	s.retransmit = s.owner.after(wait, s.timeout)
}

// window returns how many bytes fit in this end's send buffer and the peer's receive buffer.
func (s *stream) window() int {
	return cmp.Or(s.socket.options.sendBuffer, tcpBuffer) + cmp.Or(s.peer.socket.options.receiveBuffer, tcpBuffer)
}

// free returns how many more bytes fit in the window.
func (s *stream) free() int { return s.window() - (s.written - s.peerRead) }

// established reports whether the handshake is complete and the connection has not ended.
func (s *stream) established() bool { return !s.connecting && s.err == nil && !(s.sentFin && s.eof) }

// timeout resends the segments that have not arrived, with exponential backoff.
func (s *stream) timeout() {
	s.stalled += s.rto
	s.rto = min(2*s.rto, maxRTO)
	s.acknowledge()
	switch {
	case s.blocked && s.free() > 0:
		s.unblock() // the window update was lost
	case s.blocked && len(s.unacked) == 0:
		if s.hearsPeer() {
			s.stalled = 0
		}
		s.signal(windowUpdate) // a zero-window probe, which a restarted peer answers with a reset
	}
	if s.timedOut() {
		s.abort(syscall.ETIMEDOUT)
		return
	}
	for _, seg := range s.unacked {
		if seg.kind == syn && s.peer != nil && s.peer.owner.alive() && s.peer.err == nil {
			continue // the peer has the SYN, and retransmits its answer by itself
		}
		if s.peer == nil || s.peer.early[seg.number] == nil || seg == s.unacked[0] {
			s.transmit(seg, nil)
		}
	}
	if len(s.unacked) > 0 || s.blocked {
		s.armRetransmit()
	}
	s.owner.deliverLocally()
}

// hears reports whether packets from a node reach the stream's node.
func (s *stream) hears(n *node) bool { return s.owner.m.view.Connected(n.id, s.owner.node.id) }

// hearsPeer reports whether the peer's acknowledgments arrive.
func (s *stream) hearsPeer() bool { return s.peer != nil && s.peer.owner.alive() && s.hears(s.to) }

// acknowledge learns what the peer has received and read. Only the SYN-ACK acknowledges a SYN, so that a connect times
// out if the SYN-ACK never arrives.
func (s *stream) acknowledge() {
	if !s.connecting && s.hearsPeer() {
		s.peerRead = s.peer.read
		s.acknowledgeFirst(s.peer.received)
	}
}

// acknowledgeFirst stops retransmitting the first n numbered segments.
func (s *stream) acknowledgeFirst(n int) {
	for len(s.unacked) > 0 && s.unacked[0].number < n {
		s.unacked, s.rto, s.stalled = s.unacked[1:], 0, 0
		s.touch()
	}
	if len(s.unacked) == 0 && !s.blocked {
		s.owner.alarms.stop(s.retransmit)
	}
}

func (s *stream) unblock() {
	s.touch()
	s.blocked = false
	if len(s.unacked) == 0 { // the backoff of the zero-window probes does not apply to new data
		s.rto = 0
		s.stalled = 0
	}
	s.owner.wakeWriters(s.socket)
}

// room returns how many bytes a write can send now.
func (s *stream) room() (int, error) {
	switch {
	case s.socket.err != nil:
		return 0, s.socket.takeError()
	case s.sentFin, s.err != nil:
		return 0, syscall.EPIPE
	case s.connecting:
		return 0, syscall.EAGAIN
	}
	s.acknowledge()
	if free := s.free(); free > 0 {
		if s.blocked {
			s.unblock()
		}
		return free, nil
	}
	if !s.blocked {
		s.touch()
		s.blocked = true
		s.blockedAt = s.owner.env.Now()
	}
	s.armRetransmit()
	return 0, syscall.EAGAIN
}

// write sends bytes for which there is room. It keeps b.
func (s *stream) write(b []byte) {
	s.written += len(b)
	for len(b) > 0 {
		n := min(len(b), maxSegment)
		if r := &s.owner.segments; s.to != s.owner.node && r.IntN(splitEvery) == 0 {
			n = 1 + r.IntN(n)
		}
		s.push(data, b[:n:n])
		b = b[n:]
	}
}

// peek returns the received bytes. It returns none at the end of the stream.
func (s *stream) peek() ([]byte, error) {
	switch {
	case len(s.buffer) > 0, s.eof:
		return s.buffer, nil
	case s.socket.err != nil:
		return nil, s.socket.takeError()
	case s.err != nil, s.socket.readShut:
		return nil, nil
	}
	return nil, syscall.EAGAIN
}

// consume removes n received bytes. A blocked peer is told when half of its window is free, and when all of it is.
func (s *stream) consume(n int) {
	s.buffer = s.buffer[n:]
	s.read += n
	s.touch()
	if n == 0 || !s.peer.blocked {
		return
	}
	half := s.peer.window() / 2
	if left := len(s.buffer); left == 0 || left <= half && left+n > half {
		s.signal(windowUpdate)
	}
}

func (s *stream) closeWrite() {
	if !s.sentFin && s.err == nil {
		s.sentFin = true
		s.push(fin, nil)
	}
}

// close closes the stream. As on Linux, unread data makes it a reset.
func (s *stream) close(abortive bool) {
	s.closed = true
	s.touch()
	s.owner.alarms.stop(s.probe)
	if !abortive && !s.connecting && len(s.buffer) == 0 {
		s.closeWrite()
		return
	}
	s.reset()
}

// reset ends the connection at both ends.
func (s *stream) reset() {
	if s.peer != nil && s.err == nil && !(s.sentFin && s.eof) {
		s.signal(rst)
	}
	s.abort(syscall.ECONNRESET)
}

// abort ends the connection with an error.
func (s *stream) abort(err error) {
	if s.err != nil {
		return
	}
	switch {
	case err != syscall.ECONNRESET:
	case s.connecting:
		err = syscall.ECONNREFUSED
	case s.eof:
		err = syscall.EPIPE
	}
	if !s.sentFin || !s.eof { // otherwise the connection has already ended in good order
		s.socket.err = err
	}
	s.err, s.unacked, s.blocked = err, nil, false
	s.touch()
	s.owner.alarms.stop(s.retransmit)
	s.owner.alarms.stop(s.probe)
	s.owner.wakeReaders(s.socket)
	s.owner.wakeWriters(s.socket)
}

// resetBy resets the connection on behalf of a node whose process has crashed.
func (s *stream) resetBy(n *node) {
	if s.err == nil && s.hears(n) {
		text := "connection reset by "
		if s.connecting {
			text = "connection refused by "
		}
		s.owner.m.interrupt(s.owner, text+n.program.Name, func() {
			if c := s.owner.child; c != nil {
				c.next.Resets = append(c.next.Resets, s.id)
			}
			s.abort(syscall.ECONNRESET)
		})
	}
}

func (p *process) receiveSegment(seg *segment) {
	s := seg.to
	if seg.kind == syn {
		var ignored bool
		if s, ignored = p.answer(seg.from); ignored {
			return
		}
	}
	switch {
	case seg.kind == rst:
		if s.owner == p {
			s.abort(syscall.ECONNRESET)
		}
	case s == nil, s.owner != p, s.err != nil:
		p.send(seg.from.owner.node, &segment{kind: rst, to: seg.from}, nil)
	case seg.kind == windowUpdate:
		if s.acknowledge(); s.blocked && s.free() > 0 {
			s.unblock()
		}
	default:
		s.receive(seg)
	}
}

// answer returns the stream that answers a connecting client, or nil if no socket listens. The SYN is ignored if the
// handshake cannot complete, and the client will then send it again.
func (p *process) answer(client *stream) (s *stream, ignored bool) {
	if client.peer != nil { // the SYN is a duplicate
		return client.peer, false
	}
	if !client.hears(p.node) {
		return nil, true
	}
	listener := p.lookup(typeStream, client.socket.local, client.socket.remote)
	if listener == nil {
		return nil, false
	}
	if listener.backlogFull() {
		return nil, true
	}
	socket := listener.newConnection()
	socket.local = client.socket.remote
	socket.remote = client.socket.local
	s = &stream{owner: p, socket: socket, peer: client, to: client.owner.node}
	socket.stream = s
	client.peer = s
	s.touch()
	s.push(synAck, nil)
	s.applyOptions()
	s.deferredBy = listener
	if wait := listener.options.deferAccept; wait > 0 {
		p.after(wait, s.offer)
	} else {
		s.offer()
	}
	return s, false
}

// offer adds a new connection to its listener's backlog, unless it is already there.
func (s *stream) offer() {
	listener := s.deferredBy
	s.deferredBy = nil
	switch {
	case listener == nil:
	case listener.listening:
		listener.backlog = append(listener.backlog, s.socket)
		s.owner.wakeReaders(listener)
	default:
		s.abort(syscall.ECONNRESET) // the client's next segment is answered with a reset
	}
}

// receive puts a numbered segment in order, and applies the segments that then have no gap before them.
func (s *stream) receive(seg *segment) {
	s.touch()
	if seg.number > s.received {
		if s.early == nil {
			s.early = map[int]*segment{}
		}
		s.early[seg.number] = seg
	}
	for ; seg != nil && seg.number == s.received; seg = s.early[s.received] {
		delete(s.early, seg.number)
		s.received++
		switch {
		case seg.kind == synAck:
			s.connecting = false
			s.acknowledgeFirst(1)
			s.owner.wakeWriters(s.socket)
		case seg.kind == fin:
			s.eof = true
		case s.closed, s.sentFin && s.socket.readShut:
			s.reset()
			return
		case len(s.buffer) == 0:
			s.buffer = seg.data
		default:
			s.buffer = append(s.buffer, seg.data...)
		}
	}
	s.peer.acknowledge()
	if len(s.buffer) > 0 || s.eof {
		s.offer()
		s.owner.wakeReaders(s.socket)
	}
}
