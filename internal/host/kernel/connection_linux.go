//go:build amd64 || arm64

package kernel

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"syscall"
	"time"
)

// openFlags are the flags of the calls that create sockets and pipes.
const openFlags = syscall.O_NONBLOCK | syscall.O_CLOEXEC

// socketTypes has Linux's number for each type of socket.
var socketTypes = []int{
	typeStream:    syscall.SOCK_STREAM,
	typeDatagram:  syscall.SOCK_DGRAM,
	typeSeqpacket: syscall.SOCK_SEQPACKET,
}

// socketFor returns the socket that the arguments of socket(2) describe.
func socketFor(domain, linuxType, protocol int) (*socket, error) {
	isIP := domain == syscall.AF_INET || domain == syscall.AF_INET6
	switch {
	case domain == syscall.AF_NETLINK && protocol == syscall.NETLINK_ROUTE:
		return newSocket(familyNetlink, typeDatagram), nil
	case domain == syscall.AF_NETLINK:
		return nil, fmt.Errorf("the netlink protocol %d is not simulated", protocol)
	case domain == syscall.AF_PACKET, isIP && linuxType == syscall.SOCK_RAW:
		return nil, errors.New("raw sockets are not simulated")
	case !isIP && domain != syscall.AF_UNIX:
		return nil, syscall.EAFNOSUPPORT
	}
	kind := slices.Index(socketTypes, linuxType)
	if kind < 0 || isIP && linuxType == syscall.SOCK_SEQPACKET {
		return nil, syscall.ESOCKTNOSUPPORT
	}
	s := newSocket(family(slices.Index(domains[:], uint16(domain))), socketType(kind))
	if protocol != 0 && protocol != s.protocol() {
		return nil, syscall.EPROTONOSUPPORT // for Multipath TCP, Go falls back to TCP
	}
	return s, nil
}

func (s *socket) protocol() int {
	switch {
	case s.isTCP():
		return syscall.IPPROTO_TCP
	case s.isUDP():
		return syscall.IPPROTO_UDP
	}
	return 0
}

// openSocket is socket(2).
func (p *process) openSocket(domain, typeAndFlags, protocol int) (int, error) {
	s, err := socketFor(domain, typeAndFlags&^openFlags, protocol)
	if err != nil {
		return 0, err
	}
	return p.installSocket(s, typeAndFlags), nil
}

func (p *process) socketpair(domain, typeAndFlags, protocol int, fds uintptr) error {
	s, err := socketFor(domain, typeAndFlags&^openFlags, protocol)
	if err != nil {
		return err
	}
	if s.family != familyUnix {
		return syscall.EOPNOTSUPP
	}
	p.installPair(fds, s, newSocket(familyUnix, s.kind), typeAndFlags)
	return nil
}

func (p *process) installSocket(s *socket, flags int) int {
	s.nonblocking = flags&syscall.O_NONBLOCK != 0
	fd := p.install(s)
	p.setInherited(fd, flags&syscall.O_CLOEXEC == 0)
	return fd
}

// installPair connects two sockets, and stores their descriptors at fds.
func (p *process) installPair(fds uintptr, a, b *socket, flags int) {
	pair(a, b)
	store(fds, [2]int32{int32(p.installSocket(a, flags)), int32(p.installSocket(b, flags))})
}

// statusFlags is the result of F_GETFL.
func (s *socket) statusFlags() int {
	flags := syscall.O_RDWR
	if s.writeEnd {
		flags = syscall.O_WRONLY
	} else if s.family == familyPipe {
		flags = syscall.O_RDONLY
	}
	if s.nonblocking {
		flags |= syscall.O_NONBLOCK
	}
	return flags
}

func (p *process) bind(s *socket, addr, size uintptr) error {
	a, err := s.loadAddress(addr, size)
	switch {
	case err != nil:
		return err
	case s.family == familyUnix:
		return p.bindUnix(s, a.name)
	case s.isIP():
		return p.bindIP(s, a.ip)
	}
	return nil // a netlink socket may subscribe to changes, but the interfaces never change
}

func (p *process) listen(s *socket, backlog uint32) error {
	switch {
	case s.kind == typeDatagram:
		return syscall.EOPNOTSUPP
	case s.stream != nil, s.peer != nil, s.family == familyUnix && s.name == "":
		return syscall.EINVAL
	case s.isIP():
		if err := p.autobind(s); err != nil {
			return err
		}
		if p.conflicts(s) {
			return syscall.EADDRINUSE
		}
	}
	s.listening = true
	s.maxBacklog = int(min(backlog, maxBacklog))
	if up := p.m.parent; up != nil && s.isIP() && !s.local.Addr().IsLoopback() {
		up.reply.Listens = append(up.reply.Listens, s.local.Port())
	}
	return nil
}

func (p *process) connect(c *socketCall) error {
	s := c.socket
	if s.kind == typeDatagram && c.arg[2] >= 2 && load[uint16](c.arg[1]) == syscall.AF_UNSPEC {
		s.disconnect()
		p.setDatagramPeer(s, nil)
		return nil
	}
	a, err := s.loadAddress(c.arg[1], c.arg[2])
	switch {
	case err != nil, s.family == familyNetlink:
		return err
	case s.isTCP():
		return p.connectTCP(c, a.ip)
	case s.isUDP():
		return p.connectIP(s, a.ip)
	}
	c.local = true
	err = p.connectUnix(s, a.name)
	if err == syscall.EAGAIN && c.mayWait(0) {
		return errAwaitOutput
	}
	return err
}

// connectTCP starts a handshake, or reports how the one in progress has ended.
func (p *process) connectTCP(c *socketCall, addr netip.AddrPort) error {
	s := c.socket
	switch {
	case s.connected, s.listening:
		return syscall.EISCONN
	case s.stream == nil:
		if err := p.connectIP(s, addr); err != nil {
			return err
		}
		c.started = true
	case s.stream.err != nil:
		s.stream = nil // the socket can try again
		if s.err == nil {
			return syscall.ECONNABORTED
		}
		return s.takeError()
	case !s.stream.connecting:
		s.connected = true
		return nil
	}
	switch {
	case c.mayWait(0):
		return errAwaitOutput
	case c.started:
		return syscall.EINPROGRESS
	}
	return syscall.EALREADY
}

func (p *process) accept(c *socketCall) (int, error) {
	listener := c.socket
	switch {
	case listener.kind == typeDatagram:
		return 0, syscall.EOPNOTSUPP
	case !listener.listening, c.arg[3]&^openFlags != 0:
		return 0, syscall.EINVAL
	case len(listener.backlog) > 0:
	case !c.mayWait(0):
		return 0, syscall.EAGAIN
	case listener.readShut:
		return 0, syscall.EINVAL
	default:
		return 0, errAwaitInput
	}
	s := listener.backlog[0]
	listener.backlog = slices.Delete(listener.backlog, 0, 1)
	p.retryBlockedCalls() // a Unix socket may wait for room in the backlog
	storeSized(c.arg[1], c.arg[2], s.encodeAddress(s.peerAddress()))
	return p.installSocket(s, int(c.arg[3])), nil
}

func (p *process) shutdown(s *socket, how int) error {
	if how < syscall.SHUT_RD || how > syscall.SHUT_RDWR {
		return syscall.EINVAL
	}
	read := how != syscall.SHUT_WR
	write := how != syscall.SHUT_RD
	p.wakeReaders(s)
	p.wakeWriters(s)
	switch {
	case s.family == familyUnix:
		p.shutdownUnix(s, read, write)
		return nil
	case s.listening:
		if read {
			p.stopListening(s)
		}
		return nil
	case s.isUDP():
		s.readShut = s.readShut || read
		s.writeShut = s.writeShut || write
	case s.stream != nil && s.stream.connecting && s.stream.err == nil:
		s.stream.reset()
		return nil
	case s.hasPeer():
		s.readShut = s.readShut || read
		if write {
			s.stream.closeWrite()
		}
		return nil
	}
	if !s.hasPeer() {
		return syscall.ENOTCONN
	}
	return nil
}

// stopListening resets the connections that were not accepted.
func (p *process) stopListening(s *socket) {
	for _, waiting := range s.backlog {
		if waiting.isTCP() {
			waiting.stream.close(true)
		} else {
			waiting.peer.err = syscall.ECONNRESET
			p.closeUnix(waiting)
		}
	}
	s.listening = false
	s.backlog = nil
	p.retryBlockedCalls()
}

// closeSocket closes a socket whose last descriptor is gone. A blocked call keeps it open until the call finishes.
func (p *process) closeSocket(s *socket) {
	s.closed = true
	if slices.ContainsFunc(p.blockedCalls, func(c *blockedCall) bool { return c.socket == s }) {
		return
	}
	p.stopListening(s)
	if s.isIP() {
		p.unbindIP(s)
	} else {
		p.closeUnix(s)
	}
	if s.stream != nil {
		s.stream.close(s.options.lingers && s.options.linger == 0)
	}
	p.deliverLocally()
}

// closeSockets closes all sockets of a process that exits.
func (p *process) closeSockets() {
	p.blockedCalls = nil
	for _, s := range p.sockets() {
		if !s.closed {
			p.closeSocket(s)
		}
	}
}

// linger delays the goroutine that has closed a socket with SO_LINGER until the peer has all data, and reports whether
// it has to wait. Acknowledgments are not events, so it polls.
func (p *process) linger(g uintptr, s *socket) bool {
	const interval = 10 * time.Millisecond
	pending := func() bool {
		s.stream.acknowledge()
		return len(s.stream.unacked) > 0
	}
	if !s.closed || !s.options.lingers || s.stream == nil || !pending() {
		return false
	}
	left := s.options.linger
	var check func()
	check = func() {
		left -= interval
		if left > 0 && pending() {
			p.after(interval, check)
		} else {
			Patched.Ready(g)
		}
	}
	p.after(interval, check)
	return true
}
