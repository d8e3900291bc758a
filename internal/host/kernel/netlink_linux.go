//go:build amd64 || arm64

package kernel

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"slices"
	"syscall"
)

// networkInterface is one of a node's network interfaces.
type networkInterface struct {
	name         string
	hardwareType uint16
	hardwareAddr [6]byte
	flags        uint32
	mtu          uint32
	addrs        []netip.Prefix
}

// interfaces returns the node's network interfaces. The first has the index 1.
func (n *node) interfaces() []networkInterface {
	const up = syscall.IFF_UP | syscall.IFF_RUNNING
	ip := n.addr.As4()
	return []networkInterface{
		{
			name:         "lo",
			hardwareType: syscall.ARPHRD_LOOPBACK,
			flags:        up | syscall.IFF_LOOPBACK,
			mtu:          65536,
			addrs:        []netip.Prefix{netip.PrefixFrom(loopback, 8), netip.PrefixFrom(netip.IPv6Loopback(), 128)},
		},
		{
			name:         "eth0",
			hardwareType: syscall.ARPHRD_ETHER,
			hardwareAddr: [6]byte{0x02, 0x42, ip[0], ip[1], ip[2], ip[3]},
			flags:        up, // without broadcast and multicast, so that programs do not try them
			mtu:          1500,
			addrs:        []netip.Prefix{netip.PrefixFrom(n.addr, 8)},
		},
	}
}

// netlinkPort is the address of every netlink socket.
const netlinkPort = 1

// answerNetlink returns the response to an rtnetlink(7) request, as two datagrams: the list, and its end.
func (n *node) answerNetlink(request []byte) ([][]byte, error) {
	var header syscall.NlMsghdr
	size, err := binary.Decode(request, binary.NativeEndian, &header)
	if err != nil || size == len(request) {
		return nil, syscall.EINVAL
	}
	family := request[size]
	isDump := header.Flags&syscall.NLM_F_DUMP != 0
	known := []uint16{syscall.RTM_GETLINK, syscall.RTM_GETADDR, syscall.RTM_GETROUTE}
	if !isDump || !slices.Contains(known, header.Type) {
		const format = "the netlink request %d is not simulated, only the lists of interfaces, addresses and routes"
		return nil, fmt.Errorf(format, header.Type)
	}
	var list []byte
	for i, link := range n.interfaces() {
		index := i + 1
		if header.Type == syscall.RTM_GETLINK {
			list = appendNetlink(list, syscall.RTM_NEWLINK, header.Seq, link.describe(index))
			continue
		}
		for _, addr := range link.addrs {
			if family != syscall.AF_UNSPEC && family != addressFamily(addr.Addr()) {
				continue
			}
			switch {
			case header.Type == syscall.RTM_GETADDR:
				list = appendNetlink(list, syscall.RTM_NEWADDR, header.Seq, describeAddr(index, addr))
			case !addr.Addr().IsLoopback(): // the main table has no route for loopback
				list = appendNetlink(list, syscall.RTM_NEWROUTE, header.Seq, describeRoute(index, addr))
			}
		}
	}
	end := appendNetlink(nil, syscall.NLMSG_DONE, header.Seq, make([]byte, 4))
	if list == nil {
		return [][]byte{end}, nil
	}
	return [][]byte{list, end}, nil
}

// describe returns the body of an RTM_NEWLINK message.
func (link networkInterface) describe(index int) []byte {
	b := appendStruct(nil, syscall.IfInfomsg{Type: link.hardwareType, Index: int32(index), Flags: link.flags})
	b = appendAttribute(b, syscall.IFLA_IFNAME, []byte(link.name+"\x00"))
	b = appendAttribute(b, syscall.IFLA_MTU, appendStruct(nil, link.mtu))
	return appendAttribute(b, syscall.IFLA_ADDRESS, link.hardwareAddr[:])
}

// describeAddr returns the body of an RTM_NEWADDR message.
func describeAddr(index int, addr netip.Prefix) []byte {
	header := syscall.IfAddrmsg{Family: addressFamily(addr.Addr()), Prefixlen: uint8(addr.Bits()), Index: uint32(index)}
	if addr.Addr().IsLoopback() {
		header.Scope = syscall.RT_SCOPE_HOST
	}
	b := appendAttribute(appendStruct(nil, header), syscall.IFA_ADDRESS, addr.Addr().AsSlice())
	if addr.Addr().Is4() {
		b = appendAttribute(b, syscall.IFA_LOCAL, addr.Addr().AsSlice())
	}
	return b
}

// describeRoute returns the body of an RTM_NEWROUTE message for the subnet of an address. There is no default route,
// since all other addresses are unreachable.
func describeRoute(index int, addr netip.Prefix) []byte {
	b := appendStruct(nil, syscall.RtMsg{
		Family:   addressFamily(addr.Addr()),
		Dst_len:  uint8(addr.Bits()),
		Table:    syscall.RT_TABLE_MAIN,
		Protocol: syscall.RTPROT_KERNEL,
		Scope:    syscall.RT_SCOPE_LINK,
		Type:     syscall.RTN_UNICAST,
	})
	b = appendAttribute(b, syscall.RTA_DST, addr.Masked().Addr().AsSlice())
	b = appendAttribute(b, syscall.RTA_PREFSRC, addr.Addr().AsSlice())
	return appendAttribute(b, syscall.RTA_OIF, appendStruct(nil, uint32(index)))
}

func addressFamily(addr netip.Addr) uint8 {
	if addr.Is4() {
		return syscall.AF_INET
	}
	return syscall.AF_INET6
}

func appendNetlink(b []byte, kind uint16, seq uint32, body []byte) []byte {
	size := uint32(syscall.SizeofNlMsghdr + len(body))
	b = appendStruct(b, syscall.NlMsghdr{Len: size, Type: kind, Flags: syscall.NLM_F_MULTI, Seq: seq, Pid: netlinkPort})
	return append(b, body...)
}

func appendAttribute(b []byte, kind uint16, value []byte) []byte {
	b = appendStruct(b, syscall.RtAttr{Len: uint16(syscall.SizeofRtAttr + len(value)), Type: kind})
	b = append(b, value...)
	padding := -len(value) & (syscall.RTA_ALIGNTO - 1)
	return append(b, make([]byte, padding)...)
}

func appendStruct(b []byte, v any) []byte {
	b, _ = binary.Append(b, binary.NativeEndian, v) // v has a fixed size, so there is no error
	return b
}

// requestNetlink queues the response to a request on the socket that sent it.
func (p *process) requestNetlink(s *socket, request []byte) error {
	responses, err := p.node.answerNetlink(request)
	for _, b := range responses {
		p.enqueue(s, &datagram{data: b})
	}
	return err
}
