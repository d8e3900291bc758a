//go:build amd64 || arm64

package kernel

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"slices"
	"syscall"
)

// The control messages of sendmsg and recvmsg (cmsg(3)), which are named like options.
var (
	rightsControl    = option{syscall.SOL_SOCKET, syscall.SCM_RIGHTS}
	ipv4PacketInfo   = option{syscall.IPPROTO_IP, syscall.IP_PKTINFO}
	ipv6PacketInfo   = option{syscall.IPPROTO_IPV6, syscall.IPV6_PKTINFO}
	ipv4TrafficClass = option{syscall.IPPROTO_IP, syscall.IP_TOS}
	ipv6TrafficClass = option{syscall.IPPROTO_IPV6, syscall.IPV6_TCLASS}
)

func trafficClassOption(ip netip.Addr) option {
	if ip.Is4() {
		return ipv4TrafficClass
	}
	return ipv6TrafficClass
}

// applyControl applies the control messages of a send to its datagram.
func (p *process) applyControl(call *socketCall, m *message, d *datagram) error {
	if m.control.size == 0 {
		return nil
	}
	controls, err := syscall.ParseSocketControlMessage(loadBytes(m.control.base, m.control.size))
	if err != nil {
		return syscall.EINVAL
	}
	var passed []any
	for _, c := range controls {
		var source netip.Addr
		switch kind := (option{c.Header.Level, c.Header.Type}); {
		case kind == rightsControl && call.socket.family == familyUnix:
			for b := range slices.Chunk(c.Data[:len(c.Data)&^3], 4) {
				f, err := p.descriptor(call.g, int(int32(binary.NativeEndian.Uint32(b))))
				if err != nil {
					return err
				}
				passed = append(passed, f)
			}
		case kind == ipv4PacketInfo && len(c.Data) >= syscall.SizeofInet4Pktinfo:
			source = netip.AddrFrom4([4]byte(c.Data[4:]))
		case kind == ipv6PacketInfo && len(c.Data) >= syscall.SizeofInet6Pktinfo:
			source = netip.AddrFrom16([16]byte(c.Data)).Unmap()
		case (kind == ipv4TrafficClass || kind == ipv6TrafficClass) && len(c.Data) > 0:
			d.trafficClass = c.Data[0]
		default:
			return fmt.Errorf("the control message of level %d and type %d is not simulated", kind.level, kind.name)
		}
		if source.IsValid() && !source.IsUnspecified() {
			if p.nodeAt(source) != p.node {
				return syscall.ENETUNREACH
			}
			d.from = netip.AddrPortFrom(source, 0)
		}
	}
	for _, f := range passed {
		d.rights = append(d.rights, p.duplicate(f, false))
	}
	return nil
}

// storeControl stores the control messages that come with a datagram.
func (p *process) storeControl(s *socket, m *message, d *datagram) {
	if len(d.rights) > 0 {
		p.passRights(m, d)
	}
	if !s.isUDP() {
		return
	}
	isSet := func(level, name int32) bool { return s.options.stored[option{level, name}] != 0 }
	ip := d.to.Addr()
	const lo, eth0 = 1, 2
	index := uint32(eth0)
	if ip.IsLoopback() {
		index = lo
	}
	if isSet(syscall.IPPROTO_IPV6, syscall.IPV6_RECVPKTINFO) {
		m.addControl(ipv6PacketInfo, appendStruct(nil, syscall.Inet6Pktinfo{Addr: ip.As16(), Ifindex: index}))
	}
	if ip.Is6() && isSet(syscall.IPPROTO_IPV6, syscall.IPV6_RECVTCLASS) {
		m.addControl(ipv6TrafficClass, appendStruct(nil, int32(d.trafficClass)))
	}
	if ip.Is4() && isSet(syscall.IPPROTO_IP, syscall.IP_PKTINFO) {
		m.addControl(ipv4PacketInfo, appendStruct(nil, syscall.Inet4Pktinfo{Ifindex: int32(index), Spec_dst: ip.As4(), Addr: ip.As4()}))
	}
	if ip.Is4() && isSet(syscall.IPPROTO_IP, syscall.IP_RECVTOS) {
		m.addControl(ipv4TrafficClass, []byte{d.trafficClass})
	}
}

// passRights gives the receiver the descriptors of a datagram, as far as they fit in the control buffer.
func (p *process) passRights(m *message, d *datagram) {
	room := (int(m.control.size) - syscall.SizeofCmsghdr) / 4
	var fds []byte
	for i, fd := range d.rights {
		if i < room {
			received := p.duplicate(p.fds[fd], m.flags&syscall.MSG_CMSG_CLOEXEC == 0)
			fds = binary.NativeEndian.AppendUint32(fds, uint32(received))
		} else {
			m.resultFlags |= syscall.MSG_CTRUNC
		}
	}
	if fds != nil {
		m.addControl(rightsControl, fds)
	}
	if m.flags&syscall.MSG_PEEK == 0 {
		for _, fd := range d.rights {
			p.uninstall(fd)
		}
		d.rights = nil
	}
}

func (m *message) addControl(kind option, data []byte) {
	room := int(m.control.size) - m.controlUsed
	size := syscall.CmsgLen(len(data))
	if room < size {
		m.resultFlags |= syscall.MSG_CTRUNC
	}
	if room < syscall.SizeofCmsghdr {
		return
	}
	b := appendStruct(nil, syscall.Cmsghdr{Len: uint64(min(size, room)), Level: kind.level, Type: kind.name})
	storeBytes(m.control.base+uintptr(m.controlUsed), uintptr(room), append(b, data...))
	m.controlUsed += min(room, syscall.CmsgSpace(len(data)))
}
