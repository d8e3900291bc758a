package kernel

import (
	"fmt"
	"hash/crc32"
	"maps"
	"net/netip"
	"time"

	"lightcone/sim"
)

// firstFD is the lowest simulated file descriptor. It is far above the real ones, and no number is used twice, so a
// descriptor that escapes from its process is recognized.
const firstFD = 1 << 24

// ResultsFD is a descriptor that writes to the node's log, and that the program can neither close nor replace. The patched
// package testing reports on it. The patch's runtime_sched.go.txt and poll.go.txt also have the number.
const ResultsFD = firstFD

// install gives a file or socket a new descriptor.
func (p *process) install(f any) int {
	p.m.openers = append(p.m.openers, int32(p.id))
	fd := firstFD + len(p.m.openers)
	p.fds[fd] = f
	return fd
}

// family is the address family of a socket.
type family uint8

const (
	familyIPv4 family = iota
	familyIPv6
	familyUnix
	familyNetlink
	familyPipe // an end of a pipe, which transfers bytes as a Unix stream socket does
)

// socketType says how a socket transfers data.
type socketType uint8

const (
	typeStream socketType = iota
	typeDatagram
	typeSeqpacket
)

// socket is an open socket or an end of a pipe. Several descriptors may refer to it.
type socket struct {
	family      family
	kind        socketType
	nonblocking bool
	options     options
	watchers    []*watcher

	readShut  bool
	writeShut bool  // a TCP socket uses stream.sentFin instead
	closed    bool  // the socket has no descriptor left
	err       error // the pending error, which only one call reports

	listening  bool
	backlog    []*socket // connections that wait to be accepted
	maxBacklog int

	// An IP socket. The addresses are invalid until it is bound or connected, and are never IPv4-mapped.
	local, remote netip.AddrPort
	boundTo       netip.Addr // the address that bind was given, which connect may have narrowed in local
	stream        *stream
	connected     bool // connect or accept has reported the connection

	// The received data of any socket but a TCP socket.
	datagrams []*datagram
	queued    int // the sum of their sizes

	// A Unix socket or a pipe.
	name     string // an abstract name starts with a zero byte
	key      unixKey
	peer     *socket
	senders  []*socket // they wait for room in datagrams
	writeEnd bool      // of a pipe
	inotify  *inotify  // if not nil, the socket is an instance of inotify
}

func (s *socket) isIP() bool  { return s.family == familyIPv4 || s.family == familyIPv6 }
func (s *socket) isTCP() bool { return s.isIP() && s.kind == typeStream }
func (s *socket) isUDP() bool { return s.isIP() && s.kind == typeDatagram }

// options holds the socket options that affect the simulation.
type options struct {
	reuseAddr, reusePort, v6Only, freeBind bool

	sendBuffer, receiveBuffer   int           // in bytes, or 0 for the default
	sendTimeout, receiveTimeout time.Duration // of blocking calls, or 0 for none

	keepalive   keepalive
	lingers     bool
	linger      time.Duration
	userTimeout time.Duration
	deferAccept time.Duration
	synRetries  int

	// The other options that were set. Only getsockopt and control messages depend on them.
	stored     map[option]int32
	congestion string
}

// option names a socket option.
type option struct{ level, name int32 }

// keepalive holds the TCP keepalive options.
type keepalive struct {
	on             bool
	idle, interval time.Duration
	probes         int
}

// defaultBuffer is Linux's default size for the buffers of all sockets but TCP's.
const defaultBuffer = 212_992

// newSocket returns a socket with Linux's default options.
func newSocket(f family, kind socketType) *socket {
	s := &socket{family: f, kind: kind}
	s.options.keepalive = keepalive{idle: 2 * time.Hour, interval: 75 * time.Second, probes: 9}
	s.options.synRetries = 6
	return s
}

// newConnection returns the socket for a connection to a listener. It inherits the listener's options.
func (s *socket) newConnection() *socket {
	c := &socket{family: s.family, kind: s.kind, options: s.options, name: s.name, connected: true}
	c.options.stored = maps.Clone(s.options.stored)
	return c
}

// backlogFull reports whether a listener has no room for a connection. Linux admits one more than it was asked to.
func (s *socket) backlogFull() bool { return len(s.backlog) > s.maxBacklog }

// takeError returns and clears the pending error.
func (s *socket) takeError() error {
	err := s.err
	s.err = nil
	return err
}

// resetPeers resets the TCP connections of a socket whose process has crashed.
func (s *socket) resetPeers(n *node) {
	for _, waiting := range s.backlog {
		waiting.resetPeers(n)
	}
	if s.stream != nil && s.stream.peer != nil {
		s.stream.peer.resetBy(n)
	}
}

// network is the state of a process's sockets. Its zero value is that of a new process.
type network struct {
	ports     map[port][]*socket
	unixNames map[unixKey]*socket
	autobound int              // the Unix sockets whose names the kernel chose
	watchers  map[int]*watcher // by descriptor

	loop       []sim.Message // packets from the node to itself that are not yet delivered
	localSends int           // how often the process has sent to itself at the time localAt
	localAt    sim.Local

	inotifies []*socket
	renames   uint32 // that they were told about

	blockedCalls []*blockedCall
	retry        *alarm // for the blocked calls
}

// unixKey identifies the name of a Unix socket: by its file, or by its abstract name and its type.
type unixKey struct {
	inode    uint64
	abstract string
	kind     socketType
}

// send puts a packet with a payload on the network. A packet to the node itself waits for deliverLocally.
func (p *process) send(to *node, m sim.Message, payload []byte) {
	p.m.content = crc32.Update(p.m.content, castagnoli(), payload)
	if to == gateway {
		return
	}
	if to == p.node {
		p.loop = append(p.loop, m)
		return
	}
	out := outgoing{to: to.id, message: m, unsynced: len(payload) > 0 && p.node.fs.Unsynced() > p.unsynced}
	if p.m.inline.serving {
		p.m.inline.outbox = append(p.m.inline.outbox, out)
	} else {
		p.transmit(out)
	}
}

// transmit hands a packet to the world. Only the host may call it.
func (p *process) transmit(out outgoing) {
	if up := p.m.parent; up != nil {
		up.send(out.to, out.message)
	} else {
		p.env.Send(out.to, out.message)
	}
	if out.unsynced {
		p.enters(UnsyncedSend)
	}
}

// deliverLocally delivers the packets that the node has sent to itself, and the responses to them. As on Linux, that
// happens before the system call that sent them returns.
func (p *process) deliverLocally() {
	for i := 0; i < len(p.loop); i++ {
		p.receivePacket(p.loop[i])
	}
	clear(p.loop)
	p.loop = p.loop[:0]
}

func (p *process) receivePacket(m sim.Message) {
	switch m := m.(type) {
	case *segment:
		p.receiveSegment(m)
	case *datagram:
		p.receiveDatagram(m)
	case *portUnreachable:
		p.refuseDatagram(m.datagram)
	}
}

// Interrupt reports whether a message is one that the kernel sends from a node to itself, rather than a packet. The
// text says what happened, such as "connection reset by db", and is empty if the message only wakes the node.
func Interrupt(m sim.Message) (text string, ok bool) {
	i, ok := m.(interrupt)
	if i.handle == nil {
		return "", ok
	}
	return i.text, true
}

// preview describes a payload for diagrams: by its first line if that is text, and otherwise by its size.
func preview(payload []byte) string {
	n := 0
	for n < min(len(payload), 40) && payload[n] >= ' ' && payload[n] <= '~' {
		n++
	}
	if n > 0 && (n == len(payload) || n == 40 || payload[n] == '\r' || payload[n] == '\n') {
		return string(payload[:n])
	}
	return fmt.Sprintf("%d bytes", len(payload))
}
