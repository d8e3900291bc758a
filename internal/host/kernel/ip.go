package kernel

import (
	"net/netip"
	"slices"
	"syscall"

	"lightcone/sim"
)

// port identifies a TCP or UDP port of a node.
type port struct {
	kind   socketType
	number uint16
}

var loopback = netip.AddrFrom4([4]byte{127, 0, 0, 1})

// Linux's range of ephemeral ports.
const firstEphemeral, ephemeralPorts = 32768, 28232

// wildcard returns the address of a socket that is not bound to a particular one.
func (s *socket) wildcard() netip.Addr {
	if s.family == familyIPv6 {
		return netip.IPv6Unspecified()
	}
	return netip.IPv4Unspecified()
}

// covers reports whether a bound socket's address includes ip.
func (s *socket) covers(ip netip.Addr) bool {
	switch own := s.local.Addr(); {
	case !own.IsUnspecified():
		return own == ip
	case own.Is4():
		return ip.Is4()
	}
	return ip.Is6() || !s.options.v6Only
}

// conflicts reports whether another socket keeps s from using its local address.
func (p *process) conflicts(s *socket) bool {
	return slices.ContainsFunc(p.ports[port{s.kind, s.local.Port()}], func(other *socket) bool {
		switch {
		case other == s:
			return false
		case s.options.reusePort && other.options.reusePort:
			return false
		case s.options.reuseAddr && other.options.reuseAddr && !other.listening:
			return false
		}
		return s.covers(other.local.Addr()) || other.covers(s.local.Addr())
	})
}

func (p *process) bindIP(s *socket, addr netip.AddrPort) error {
	ip := addr.Addr()
	switch {
	case s.local.IsValid(), ip.Is4() && s.options.v6Only:
		return syscall.EINVAL
	case !ip.IsUnspecified() && !ip.IsLoopback() && ip != p.node.addr && !s.options.freeBind:
		return syscall.EADDRNOTAVAIL
	case addr.Port() == 0:
		addr = netip.AddrPortFrom(ip, p.freePort(s.kind))
	}
	s.local = addr
	if addr.Port() == 0 || p.conflicts(s) {
		s.local = netip.AddrPort{}
		return syscall.EADDRINUSE
	}
	s.boundTo = ip
	if p.ports == nil {
		p.ports = map[port][]*socket{}
	}
	key := port{s.kind, addr.Port()}
	p.ports[key] = append(p.ports[key], s)
	return nil
}

// autobind gives a socket an ephemeral port, unless it is bound.
func (p *process) autobind(s *socket) error {
	if s.local.IsValid() {
		return nil
	}
	return p.bindIP(s, netip.AddrPortFrom(s.wildcard(), 0))
}

// freePort returns an ephemeral port that no socket uses, or 0.
func (p *process) freePort(kind socketType) uint16 {
	for range ephemeralPorts {
		number := firstEphemeral + p.node.nextPort
		p.node.nextPort = (p.node.nextPort + 1) % ephemeralPorts
		if p.ports[port{kind, number}] == nil {
			return number
		}
	}
	return 0
}

func (p *process) unbindIP(s *socket) {
	key := port{s.kind, s.local.Port()}
	if rest := slices.DeleteFunc(p.ports[key], func(other *socket) bool { return other == s }); len(rest) > 0 {
		p.ports[key] = rest
	} else {
		delete(p.ports, key)
	}
}

// route is the way of a packet.
type route struct {
	to                  *node
	source, destination netip.AddrPort
}

// gateway is where the default route of a workstation leads. It drops all packets, so a connection to it times out.
var gateway = &node{id: sim.Nobody}

// noteContact reports an attempt to send to an address that no node has.
func (p *process) noteContact(addr netip.AddrPort) {
	if ip := addr.Addr(); !ip.IsUnspecified() && p.nodeAt(ip) == nil {
		p.m.reachesOutside(ip.String(), p.calling)
	}
}

// route finds the way from s to an address. It binds s if necessary.
func (p *process) route(s *socket, addr netip.AddrPort) (route, error) {
	ip := addr.Addr()
	switch ip {
	case netip.IPv4Unspecified():
		ip = loopback
		if own := s.local.Addr(); own.Is4() && !own.IsUnspecified() {
			ip = own
		}
	case netip.IPv6Unspecified():
		ip = netip.IPv6Loopback()
		if s.local.Addr().Is4() {
			ip = loopback
		}
	}
	to := p.nodeAt(ip)
	if to == nil && p.m.cfg.Workstation && ip.Is4() && (s.kind == typeDatagram || !ip.IsMulticast()) {
		to = gateway
	}
	if to == nil || ip.Is4() && s.options.v6Only {
		return route{}, syscall.ENETUNREACH
	}
	if err := p.autobind(s); err != nil {
		return route{}, err
	}
	from := s.local.Addr()
	switch {
	case from != netip.IPv6Unspecified() && from.Is4() != ip.Is4():
		return route{}, syscall.ENETUNREACH
	case from.IsLoopback() && to != p.node:
		return route{}, syscall.EINVAL
	case !from.IsUnspecified():
	case ip.Is6():
		from = netip.IPv6Loopback()
	case ip.IsLoopback():
		from = loopback
	default:
		from = p.node.addr
	}
	return route{to, netip.AddrPortFrom(from, s.local.Port()), netip.AddrPortFrom(ip, addr.Port())}, nil
}

// nodeAt returns the node that an address reaches from this process, or nil. It is the inverse of [Address].
func (p *process) nodeAt(ip netip.Addr) *node {
	if ip.IsLoopback() {
		return p.node
	}
	if !ip.Is4() {
		return nil
	}
	b := ip.As4()
	i := (int(b[1])<<16 | int(b[2])<<8 | int(b[3])) - 1
	if b[0] != 10 || i < 0 || i >= len(p.m.nodes) {
		return nil
	}
	return p.m.nodes[i]
}

// lookup returns the socket that receives a datagram or a SYN, or nil. The most specific socket wins.
func (p *process) lookup(kind socketType, from, to netip.AddrPort) *socket {
	best := make([]*socket, 0, 4)
	bestScore := 1
	for _, s := range p.ports[port{kind, to.Port()}] {
		switch score := s.specificity(from, to); {
		case score > bestScore:
			best = append(best[:0], s)
			bestScore = score
		case score == bestScore:
			best = append(best, s)
		}
	}
	if len(best) == 0 {
		return nil
	}
	if last := best[len(best)-1]; len(best) == 1 || !last.options.reusePort {
		return last
	}
	// SO_REUSEPORT spreads the senders by a hash, so that each sender stays with one socket.
	ip := from.Addr().As16()
	hash := sim.NewRand(p.m.seed, forSegments, uint64(ip[14]), uint64(ip[15]), uint64(from.Port()))
	return best[hash.IntN(len(best))]
}

// specificity says how well a socket matches a packet. It is 0 if the socket does not receive the packet.
func (s *socket) specificity(from, to netip.AddrPort) int {
	switch {
	case !s.covers(to.Addr()), s.kind == typeStream && !s.listening, s.remote.IsValid() && s.remote != from:
		return 0
	case s.remote.IsValid():
		return 4
	case !s.local.Addr().IsUnspecified():
		return 3
	case s.family == familyIPv4:
		return 2
	}
	return 1
}

// connectIP sets the peer of a UDP socket, or starts the handshake of a TCP socket.
func (p *process) connectIP(s *socket, addr netip.AddrPort) error {
	if s.kind == typeStream { // programs connect a UDP socket to a public address only to learn their own
		p.noteContact(addr)
	}
	r, err := p.route(s, addr)
	if err != nil {
		return err
	}
	for _, other := range p.ports[port{s.kind, r.source.Port()}] {
		if other.stream != nil && other.local == r.source && other.remote == r.destination {
			return syscall.EADDRNOTAVAIL
		}
	}
	s.local = r.source
	s.remote = r.destination
	if s.kind == typeStream {
		s.stream = &stream{owner: p, socket: s, to: r.to, connecting: true}
		s.stream.push(syn, nil)
		s.stream.applyOptions()
	}
	return nil
}

// disconnect undoes connectIP, except that the socket keeps its port.
func (s *socket) disconnect() {
	s.local = netip.AddrPortFrom(s.boundTo, s.local.Port())
	s.remote = netip.AddrPort{}
}
