package kernel

import (
	"net/netip"
	"syscall"
	"time"

	"lightcone/sim"
)

// The timing and sizes of TCP. The times are Linux's defaults.
const (
	minRTO         = 200 * time.Millisecond
	maxRTO         = 2 * time.Minute
	synRTO         = time.Second
	connectTimeout = 127 * time.Second
	dataTimeout    = 924 * time.Second
	window         = 256 << 10 // the bytes that can be written but not yet read; more writes block
	maxSegment     = 16 << 10
	splitEvery     = 16 // one write in this many is split at a random byte, since TCP does not keep boundaries
	maxBacklog     = 4096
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
	owner         *process
	socket        *socket // nil until the stream is accepted
	peer          *stream // nil until the peer has answered
	to            *node
	local, remote netip.AddrPort

	connecting bool
	closed     bool  // the program has closed the socket
	err        error // why the connection failed

	// Sending.
	sent       int        // the numbered segments so far
	unacked    []*segment // in order
	written    int        // bytes
	peerRead   int        // the bytes that the peer is known to have read
	blocked    bool       // a write found the window full
	sentFin    bool
	retransmit *alarm
	rto        time.Duration
	stalled    time.Duration // how long the oldest unacknowledged segment has waited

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
	seg := &segment{kind, s, s.peer, s.sent, payload}
	s.sent++
	s.unacked = append(s.unacked, seg)
	s.owner.send(s.to, seg, payload)
	s.armRetransmit()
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
	s.retransmit = s.owner.after(s.rto, s.timeout)
}

// timeout resends the segments that have not arrived, with exponential backoff.
func (s *stream) timeout() {
	s.stalled += s.rto
	s.rto = min(2*s.rto, maxRTO)
	s.acknowledge()
	switch {
	case s.blocked && s.written-s.peerRead < window:
		s.unblock() // the window update was lost
	case s.blocked && len(s.unacked) == 0:
		s.stalled = 0
		s.signal(windowUpdate) // a zero-window probe, which a restarted peer answers with a reset
	}
	if s.stalled >= dataTimeout || s.connecting && s.stalled >= connectTimeout {
		s.abort(syscall.ETIMEDOUT)
		return
	}
	for _, seg := range s.unacked {
		if s.peer == nil || s.peer.early[seg.number] == nil || seg == s.unacked[0] {
			s.owner.send(s.to, seg, nil)
		}
	}
	if len(s.unacked) > 0 || s.blocked {
		s.armRetransmit()
	}
}

// hears reports whether packets from a node reach the stream's node.
func (s *stream) hears(n *node) bool { return s.owner.m.World.View().Connected(n.id, s.owner.node.id) }

// acknowledge learns what the peer has received and read.
func (s *stream) acknowledge() {
	if s.peer == nil || !s.peer.owner.alive() || !s.hears(s.to) {
		return
	}
	s.peerRead = s.peer.read
	for len(s.unacked) > 0 && s.unacked[0].number < s.peer.received {
		s.unacked, s.rto, s.stalled = s.unacked[1:], 0, 0
	}
	if len(s.unacked) == 0 && !s.blocked {
		s.owner.alarms.stop(s.retransmit)
	}
}

func (s *stream) unblock() {
	s.blocked = false
	s.owner.wake(&s.socket.writing)
}

// room returns how many bytes a write can send now.
func (s *stream) room() (int, error) {
	switch {
	case s.sentFin, s.err != nil && s.eof:
		return 0, syscall.EPIPE
	case s.err != nil:
		return 0, s.err
	}
	s.acknowledge()
	if free := window - (s.written - s.peerRead); free > 0 {
		return free, nil
	}
	s.blocked = true
	s.armRetransmit()
	return 0, syscall.EAGAIN
}

// write sends bytes for which there is room. It keeps b.
func (s *stream) write(b []byte) {
	s.written += len(b)
	for len(b) > 0 {
		n := min(len(b), maxSegment)
		if r := &s.owner.segments; r.IntN(splitEvery) == 0 {
			n = 1 + r.IntN(n)
		}
		s.push(data, b[:n:n])
		b = b[n:]
	}
}

// take removes and returns up to n received bytes. It returns none at the end of the stream.
func (s *stream) take(n int) ([]byte, error) {
	if len(s.buffer) == 0 && !s.eof {
		if s.err != nil {
			return nil, s.err
		}
		return nil, syscall.EAGAIN
	}
	b := s.buffer[:min(n, len(s.buffer))]
	s.buffer = s.buffer[len(b):]
	s.read += len(b)
	if s.peer.blocked && len(b) > 0 && len(s.buffer) == 0 {
		s.signal(windowUpdate)
	}
	return b, nil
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
	s.owner.alarms.stop(s.probe)
	if !abortive && !s.connecting && len(s.buffer) == 0 {
		s.closeWrite()
		return
	}
	if s.peer != nil && s.err == nil {
		s.signal(rst)
	}
	s.abort(syscall.ECONNRESET)
}

// abort ends the connection with an error.
func (s *stream) abort(err error) {
	if s.err != nil {
		return
	}
	if s.connecting && err == syscall.ECONNRESET {
		err = syscall.ECONNREFUSED
	}
	s.err, s.unacked, s.blocked = err, nil, false
	s.owner.alarms.stop(s.retransmit)
	s.owner.alarms.stop(s.probe)
	if s.socket != nil {
		s.owner.wake(&s.socket.reading)
		s.owner.wake(&s.socket.writing)
	}
}

// resetBy resets the connection on behalf of a node whose process has crashed.
func (s *stream) resetBy(n *node) {
	if s.err == nil && s.hears(n) {
		text := "connection reset by "
		if s.connecting {
			text = "connection refused by "
		}
		s.owner.m.interrupt(s.owner, text+n.program.Name, func() { s.abort(syscall.ECONNRESET) })
	}
}

// armKeepalive applies the socket's keepalive options.
func (s *stream) armKeepalive(wait time.Duration) {
	s.owner.alarms.stop(s.probe)
	if s.socket.keepalive.on && s.err == nil {
		s.probed, s.probe = s.received, s.owner.after(wait, s.keepalive)
	}
}

// keepalive probes the peer if the connection has been idle.
func (s *stream) keepalive() {
	options, self := s.socket.keepalive, s.owner.node
	reachable := s.peer != nil && s.hears(s.to) && s.peer.hears(self) && (s.to.process != nil || s.to.refuses)
	switch {
	case s.received != s.probed, reachable && s.peer.owner.alive() && s.peer.err == nil:
		s.failures = 0
		s.armKeepalive(options.idle)
	case reachable:
		s.abort(syscall.ECONNRESET)
	case s.failures == options.probes:
		s.abort(syscall.ETIMEDOUT)
	default:
		s.failures++
		s.armKeepalive(options.interval)
	}
}

func (p *process) receiveSegment(seg *segment) {
	s := seg.to
	if seg.kind == syn {
		s = p.answer(seg.from)
	}
	switch {
	case seg.kind == syn && s == nil && !seg.from.hears(p.node): // the handshake cannot complete
	case seg.kind == rst:
		if s.owner == p {
			s.abort(syscall.ECONNRESET)
		}
	case s == nil, s.owner != p, s.err != nil:
		p.send(seg.from.owner.node, &segment{kind: rst, to: seg.from}, nil)
	case seg.kind == windowUpdate:
		if s.acknowledge(); s.blocked && s.written-s.peerRead < window {
			s.unblock()
		}
	default:
		s.receive(seg)
	}
}

// answer returns the stream that answers a connecting client, or nil if there is none and no socket listens.
func (p *process) answer(client *stream) *stream {
	if client.peer != nil { // the SYN is a duplicate
		return client.peer
	}
	listener := p.lookup(false, client.remote)
	if listener == nil || !listener.listening || len(listener.backlog) == maxBacklog || !client.hears(p.node) {
		return nil
	}
	s := &stream{owner: p, peer: client, to: client.owner.node, local: client.remote, remote: client.local}
	client.peer = s
	s.push(synAck, nil)
	listener.backlog = append(listener.backlog, s)
	p.wake(&listener.reading)
	return s
}

// receive puts a numbered segment in order, and applies the segments that then have no gap before them.
func (s *stream) receive(seg *segment) {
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
			s.owner.wake(&s.socket.writing)
		case seg.kind == fin:
			s.eof = true
		case s.closed:
			s.close(true)
			return
		case len(s.buffer) == 0:
			s.buffer = seg.data
		default:
			s.buffer = append(s.buffer, seg.data...)
		}
	}
	s.peer.acknowledge()
	if s.socket != nil && (len(s.buffer) > 0 || s.eof) {
		s.owner.wake(&s.socket.reading)
	}
}
