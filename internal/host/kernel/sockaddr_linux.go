//go:build amd64 || arm64

package kernel

import (
	"encoding/binary"
	"net/netip"
	"strings"
	"syscall"
)

// domains has Linux's number for each address family.
var domains = [...]uint16{
	familyIPv4:    syscall.AF_INET,
	familyIPv6:    syscall.AF_INET6,
	familyUnix:    syscall.AF_UNIX,
	familyNetlink: syscall.AF_NETLINK,
}

// address is a socket address of any family. Its zero value is no address.
type address struct {
	ip   netip.AddrPort
	name string // of a Unix socket
}

// loadAddress reads a struct sockaddr that a program has passed to a call on s.
func (s *socket) loadAddress(addr, size uintptr) (address, error) {
	size = uintptr(uint32(size))
	if size < 2 || size > 128 {
		return address{}, syscall.EINVAL
	}
	b := loadBytes(addr, size)
	domain := binary.NativeEndian.Uint16(b)
	var ip netip.Addr
	switch {
	case s.family == familyNetlink:
		return address{}, nil
	case s.family == familyUnix:
		if domain != syscall.AF_UNIX || size > syscall.SizeofSockaddrUnix {
			return address{}, syscall.EINVAL
		}
		name := string(b[2:])
		if !isAbstract(name) {
			name, _, _ = strings.Cut(name, "\x00")
		}
		return address{name: name}, nil
	case domain == syscall.AF_INET && size >= syscall.SizeofSockaddrInet4 && (s.family == familyIPv4 || s.isUDP()):
		ip = netip.AddrFrom4([4]byte(b[4:]))
	case size < syscall.SizeofSockaddrInet4, s.family == familyIPv6 && size < 24:
		return address{}, syscall.EINVAL
	case domain == syscall.AF_INET6 && s.family == familyIPv6:
		ip = netip.AddrFrom16([16]byte(b[8:])).Unmap()
	default:
		return address{}, syscall.EAFNOSUPPORT
	}
	return address{ip: netip.AddrPortFrom(ip, binary.BigEndian.Uint16(b[2:]))}, nil
}

// encodeAddress returns the struct sockaddr for an address in the socket's family.
func (s *socket) encodeAddress(a address) []byte {
	b := binary.NativeEndian.AppendUint16(make([]byte, 0, syscall.SizeofSockaddrInet6), domains[s.family])
	switch s.family {
	case familyUnix:
		b = append(b, a.name...)
		if a.name != "" && !isAbstract(a.name) {
			b = append(b, 0)
		}
		return b
	case familyNetlink:
		return binary.NativeEndian.AppendUint32(b[:4], uint32(a.ip.Port()))[:syscall.SizeofSockaddrNetlink]
	}
	b = binary.BigEndian.AppendUint16(b, a.ip.Port())
	ip := a.ip.Addr().As16()
	if s.family == familyIPv4 {
		return append(b, ip[12:]...)[:syscall.SizeofSockaddrInet4]
	}
	return append(b[:8], ip[:]...)[:syscall.SizeofSockaddrInet6]
}

// storeSized writes as much of b as fits in a buffer, unless addr is 0. The socklen_t at size holds the buffer's size,
// and receives that of b.
func storeSized(addr, size uintptr, b []byte) {
	if addr != 0 {
		storeBytes(addr, uintptr(load[uint32](size)), b)
		store(size, uint32(len(b)))
	}
}

func (s *socket) localAddress() address {
	if s.family == familyNetlink {
		return address{ip: netip.AddrPortFrom(netip.Addr{}, netlinkPort)}
	}
	return address{s.local, s.name}
}

func (s *socket) peerAddress() address {
	if s.peer != nil {
		return address{name: s.peer.name}
	}
	return address{ip: s.remote}
}

func (s *socket) hasPeer() bool {
	if s.isTCP() {
		return s.stream != nil && s.stream.established()
	}
	return s.peer != nil || s.remote.IsValid()
}
