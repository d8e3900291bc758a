package kernel

import (
	"cmp"
	"net/netip"
	"syscall"
)

// The largest payloads of UDP.
const (
	maxDatagram     = 65_507
	maxIPv6Datagram = 65_527
)

// datagram is a UDP packet, which the world's network may lose, duplicate and reorder. It is also one write to a Unix
// socket or a pipe.
type datagram struct {
	data []byte

	from, to     netip.AddrPort
	trafficClass byte
	connected    bool // only a connected sender learns of a closed port

	name   string // of the Unix socket that sent it
	rights []int  // the descriptors that it passes (SCM_RIGHTS), which are already open
}

func (d *datagram) String() string { return "UDP " + preview(d.data) }

// Size includes the IP and UDP headers.
func (d *datagram) Size() int { return len(d.data) + 28 }

// portUnreachable is the ICMP response to a datagram for a closed port.
type portUnreachable struct{ datagram *datagram }

func (*portUnreachable) String() string { return "ICMP port unreachable" }

// Size includes the IP and ICMP headers, and those of the datagram.
func (*portUnreachable) Size() int { return 56 }

// sendDatagram sends d to d.to. The caller may have chosen the address in d.from. If the node omits the send
// (sim.OmitSends), the result is EPERM, as on Linux when a firewall rule drops an outgoing packet.
func (p *process) sendDatagram(s *socket, d *datagram) error {
	if !d.to.IsValid() {
		return syscall.EDESTADDRREQ
	}
	if len(d.data) > maxIPv6Datagram || len(d.data) > maxDatagram && d.to.Addr().Is4() {
		return syscall.EMSGSIZE
	}
	p.noteContact(d.to)
	r, err := p.route(s, d.to)
	switch {
	case err != nil:
		return err
	case s.err != nil:
		return s.takeError()
	case s.writeShut:
		return syscall.EPIPE
	}
	d.from = netip.AddrPortFrom(cmp.Or(d.from.Addr(), r.source.Addr()), r.source.Port())
	d.to = r.destination
	d.connected = s.remote == d.to
	p.node.omitted = false
	p.send(r.to, d, d.data)
	if p.node.omitted {
		return syscall.EPERM
	}
	return nil
}

func (p *process) receiveDatagram(d *datagram) {
	s := p.lookup(typeDatagram, d.from, d.to)
	if s == nil {
		if sender := p.nodeAt(d.from.Addr()); d.connected && sender != nil {
			p.send(sender, &portUnreachable{d}, nil)
		}
		return
	}
	if s.queued == 0 || s.queued+d.Size() <= cmp.Or(s.options.receiveBuffer, defaultBuffer) {
		p.enqueue(s, d)
	}
}

// refuseDatagram tells the sender of a datagram that the port is closed, if it is still open and connected there.
func (p *process) refuseDatagram(d *datagram) {
	if s := p.lookup(typeDatagram, d.to, d.from); s != nil && s.remote == d.to {
		s.err = syscall.ECONNREFUSED
		p.wakeReaders(s)
	}
}

// refusedBy refuses a datagram from n on behalf of a node whose process has crashed.
func (n *node) refusedBy(down *node, d *datagram) {
	p := n.process
	if p != nil && d.connected && p.m.view.Connected(down.id, n.id) {
		p.m.interrupt(p, "datagram refused by "+down.program.Name, func() {
			if p.child != nil {
				p.child.deliver(down.id, &portUnreachable{d})
			}
			p.refuseDatagram(d)
		})
	}
}

func (p *process) enqueue(s *socket, d *datagram) {
	s.datagrams = append(s.datagrams, d)
	s.queued += s.sizeOf(d)
	p.wakeReaders(s)
}

// dequeue removes the oldest datagram.
func (s *socket) dequeue() {
	s.queued -= s.sizeOf(s.datagrams[0])
	s.datagrams[0] = nil
	s.datagrams = s.datagrams[1:]
}

// sizeOf returns the room that a datagram takes in the socket's buffer.
func (s *socket) sizeOf(d *datagram) int {
	if s.kind == typeStream {
		return len(d.data)
	}
	return d.Size()
}
