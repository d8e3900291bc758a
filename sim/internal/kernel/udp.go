package kernel

import (
	"net/netip"
	"syscall"
)

const (
	maxDatagram = 65_507
	udpBuffer   = 212_992 // Linux's default receive buffer; datagrams that do not fit are dropped
)

// datagram is a UDP packet. The world's network may lose, duplicate and reorder it.
type datagram struct {
	from, to netip.AddrPort
	data     []byte
}

func (d *datagram) String() string { return "UDP " + preview(d.data) }

// Size includes the IP and UDP headers.
func (d *datagram) Size() int { return len(d.data) + 28 }

// sendDatagram sends data to an address. If the node omits the send (sim.OmitSends), the result is EPERM, as on
// Linux when a firewall rule drops an outgoing packet.
func (p *process) sendDatagram(s *socket, addr netip.AddrPort, data []byte) error {
	if !addr.IsValid() {
		return syscall.EDESTADDRREQ
	}
	if len(data) > maxDatagram {
		return syscall.EMSGSIZE
	}
	to, source, destination, err := p.route(s, addr)
	if err != nil {
		return err
	}
	p.node.omitted = false
	p.send(to, &datagram{source, destination, data}, data)
	if p.node.omitted {
		return syscall.EPERM
	}
	return nil
}

func (p *process) receiveDatagram(d *datagram) {
	s := p.lookup(true, d.to)
	if s == nil || s.remote.IsValid() && s.remote != d.from || s.queued+d.Size() > udpBuffer {
		return
	}
	s.datagrams = append(s.datagrams, d)
	s.queued += d.Size()
	p.wake(&s.reading)
}

// nextDatagram removes and returns the oldest datagram, or nil.
func (s *socket) nextDatagram() *datagram {
	if len(s.datagrams) == 0 {
		return nil
	}
	d := s.datagrams[0]
	s.datagrams, s.queued = s.datagrams[1:], s.queued-d.Size()
	return d
}
