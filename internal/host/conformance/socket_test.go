//go:build linux

package conformance

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"slices"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

var background = context.Background()

var socketProbes = slices.Concat(tcpProbes, addressProbes, udpProbes, blockingProbes, copyProbes, optionProbes,
	unixProbes, pipeProbes, batchProbes)

var tcpProbes = []probe{
	onSockets("connect to a closed port", func(l *lab) string {
		_, address := l.bound(unix.SOCK_STREAM)
		return show(l.tryDial("tcp", fmt.Sprint("127.0.0.1:", address.(*unix.SockaddrInet4).Port)))
	}),
	onTCP("TCP half close", func(a, b *net.TCPConn) string {
		return show(put(a, "hi"), a.CloseWrite(), get(b, 9), get(b, 9), put(b, "back"), get(a, 9), put(a, "late"))
	}),
	onTCP("TCP CloseRead", func(a, b *net.TCPConn) string {
		return show(a.CloseRead(), get(a, 9), put(b, "still"), awaitUnread(rawFD(a), 5), get(a, 9), put(a, "x"), get(b, 9))
	}),
	onTCP("TCP write to a closed peer", func(a, b *net.TCPConn) string {
		return show(b.Close(), get(a, 1), put(a, "x"), awaitState(rawFD(a), tcpClosed), put(a, "x"), put(a, "x"), get(a, 1))
	}),
	onTCP("TCP close with unread data resets once", func(a, b *net.TCPConn) string {
		return show(put(a, "x"), awaitUnread(rawFD(b), 1), b.Close(), get(a, 1), get(a, 1), put(a, "x"))
	}),
	onTCP("TCP reset reported to a writer", func(a, b *net.TCPConn) string {
		return show(b.SetLinger(0), b.Close(), awaitState(rawFD(a), tcpClosed), put(a, "x"), put(a, "x"), get(a, 1))
	}),
	onTCP("TCP data before a reset", func(a, b *net.TCPConn) string {
		return show(put(b, "data"), awaitUnread(rawFD(a), 4), b.SetLinger(0), b.Close(), awaitState(rawFD(a), tcpClosed),
			get(a, 9), get(a, 9), get(a, 9))
	}),
	onTCP("TCP shutdown after a reset", func(a, b *net.TCPConn) string {
		b.SetLinger(0)
		return show(b.Close(), awaitState(rawFD(a), tcpClosed), a.CloseWrite(), errOf(unix.Getpeername(rawFD(a))))
	}),
	onTCP("TCP lingering close", func(a, b *net.TCPConn) string {
		return show(a.SetLinger(5), put(a, "bye"), a.Close(), get(b, 9), get(b, 9))
	}),
	onTCP("TCP peek", func(a, b *net.TCPConn) string {
		fd := rawFD(b)
		return show(receive(fd, unix.MSG_PEEK, 1), put(a, "hello"), awaitUnread(fd, 5), receive(fd, unix.MSG_PEEK, 2), get(b, 9))
	}),
	onTCP("TCP liveness check of a connection pool", func(a, b *net.TCPConn) string {
		fd := rawFD(a)
		const flags = unix.MSG_PEEK | unix.MSG_DONTWAIT
		return show(receive(fd, flags, 1), b.Close(), awaitState(fd, tcpCloseWait), receive(fd, flags, 1))
	}),
	onTCP("TCP MSG_TRUNC discards", func(a, b *net.TCPConn) string {
		return show(put(a, "hello"), awaitUnread(rawFD(b), 5), receive(rawFD(b), unix.MSG_TRUNC, 2), get(b, 9))
	}),
	onTCP("TCP readv and recvmsg", func(a, b *net.TCPConn) string {
		parts := [][]byte{make([]byte, 2), nil, make([]byte, 3)}
		return show(put(a, "hello world"), awaitUnread(rawFD(b), 11), show(unix.Readv(rawFD(b), parts)), parts,
			receive(rawFD(b), 0, 1, 2, 9))
	}),
	onTCP("TCP writev", func(a, b *net.TCPConn) string {
		parts := net.Buffers{[]byte("a"), nil, []byte("bc")}
		return show(outcome(parts.WriteTo(a)), a.Close(), show(io.ReadAll(b)))
	}),
	onTCP("TCP empty transfers", func(a, b *net.TCPConn) string {
		return show(send(rawFD(a), ""), show(unix.Read(rawFD(b), nil)), receive(rawFD(b), 0, 1))
	}),
	onTCP("TCP deadlines", func(a, b *net.TCPConn) string {
		a.SetReadDeadline(time.Now().Add(moment))
		return show(get(a, 1), put(b, "x"), get(a, 1), a.SetReadDeadline(time.Time{}), get(a, 1))
	}),
	onTCP("TCP close wakes a reader", func(a, _ *net.TCPConn) string {
		return waitsUntil(func() error { return errors.Unwrap(errOf(a.Read(make([]byte, 1)))) }, func() { a.Close() })
	}),
	onTCP("TCP full buffers lose nothing", func(a, b *net.TCPConn) string {
		n := fill(a)
		a.Close()
		return show(must(io.Copy(io.Discard, b)) == int64(n))
	}),
	onTCP("TCP echo loop", func(a, b *net.TCPConn) string { return echoLoop(a, b) }),
	onTCP("TCP copy from a file", func(a, b *net.TCPConn) string {
		create("f", "content").Close()
		f := open("f", os.O_RDONLY)
		defer f.Close()
		return show(outcome(io.Copy(a, f)), a.Close(), show(io.ReadAll(b)))
	}),
	onTCP("file calls on a socket", func(a, _ *net.TCPConn) string {
		fd := rawFD(a)
		var st unix.Stat_t
		return show(unix.Fstat(fd, &st), st.Mode, errOf(unix.Seek(fd, 0, 0)), unix.Fsync(fd), errOf(unix.Pread(fd, []byte{0}, 0)))
	}),
	onFile("socket calls on a file", func(f *os.File) string {
		return show(errOf(net.FileConn(f)), errOf(net.FileListener(f)), unix.Listen(fd(f), 1), unix.Shutdown(fd(f), 0))
	}),
	onSockets("closing a listener resets its backlog", func(l *lab) string {
		listener := l.listen("tcp", anyPort)
		c := l.dial("tcp", listener.Addr().String())
		await(func() bool {
			return must(unix.GetsockoptTCPInfo(rawFD(listener), unix.IPPROTO_TCP, unix.TCP_INFO)).Unacked == 1
		})
		return show(listener.Close(), get(c, 1))
	}),
	onSockets("Go's backlog holds hundreds of connections", func(l *lab) string {
		if limit, _ := os.ReadFile("/proc/sys/net/core/somaxconn"); len(limit) == len("128\n") {
			return skip
		}
		address := l.listen("tcp", anyPort).Addr().String()
		for range 200 {
			keep(l, must(net.DialTimeout("tcp", address, patience)))
		}
		return "connected"
	}),
	onSockets("a full backlog ignores connections", func(l *lab) string {
		listener := l.listen("tcp", anyPort)
		must0(unix.Listen(rawFD(listener), 1))
		address := listener.Addr().String()
		return show(l.tryDial("tcp", address), l.tryDial("tcp", address), os.IsTimeout(errOf(net.DialTimeout("tcp", address, moment))))
	}),
	onSockets("HTTP on loopback", func(l *lab) string {
		listener := l.listen("tcp", anyPort)
		go http.Serve(listener, http.NotFoundHandler())
		client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
		return show(io.ReadAll(must(client.Get("http://" + listener.Addr().String())).Body))
	}),
}

var addressProbes = []probe{
	onSockets("one port on two loopback addresses", func(l *lab) string {
		first := l.listen("tcp", "127.0.0.3:0")
		second := l.listen("tcp", withPort("127.0.0.2", first.Addr()))
		c := l.dial("tcp", second.Addr().String())
		return show(hostOf(c.LocalAddr()), hostOf(l.accept(second).LocalAddr()), l.tryDial("tcp", withPort("127.0.0.4", first.Addr())))
	}),
	onSockets("an address in use", func(l *lab) string {
		a := l.listen("tcp", anyPort).Addr()
		return show(l.tryListen("tcp", a.String()), l.tryListen("tcp4", withPort("0.0.0.0", a)), l.tryListen("tcp", withPort("", a)))
	}),
	onSockets("listening again while a connection is open", func(l *lab) string {
		listener := l.listen("tcp", "127.0.0.5:0")
		l.dial("tcp", listener.Addr().String())
		l.accept(listener)
		return show(listener.Close(), l.tryListen("tcp", listener.Addr().String()))
	}),
	onSockets("binding again without SO_REUSEADDR", func(l *lab) string {
		listener := l.listen("tcp", anyPort)
		address := must(unix.Getsockname(rawFD(listener)))
		l.dial("tcp", listener.Addr().String())
		l.accept(listener)
		return show(listener.Close(), unix.Bind(l.socket(unix.AF_INET, unix.SOCK_STREAM), address))
	}).except("There is no TIME_WAIT"),
	onSockets("an address of another machine", func(l *lab) string { return show(l.tryListen("tcp", "192.0.2.99:0")) }),
	onSockets("TCP SO_REUSEPORT", func(l *lab) string {
		a := must(l.listenWith("tcp", anyPort, unix.SO_REUSEPORT)).String()
		return show(l.tryListen("tcp", a, unix.SO_REUSEPORT), l.tryListen("tcp", a))
	}),
	onSockets("SO_REUSEPORT spreads connections", func(l *lab) string {
		var listeners [2]int
		var address unix.Sockaddr = &unix.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}
		for i := range listeners {
			fd := l.socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_NONBLOCK)
			must0(errors.Join(unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_REUSEPORT, 1), unix.Bind(fd, address), unix.Listen(fd, 99)))
			address = must(unix.Getsockname(fd))
			listeners[i] = fd
		}
		for range 40 {
			l.dial("tcp", fmt.Sprint("127.0.0.1:", address.(*unix.SockaddrInet4).Port))
		}
		return show(l.tryAccept(listeners[0]), l.tryAccept(listeners[1]))
	}),
	onSockets("UDP SO_REUSEADDR", func(l *lab) string {
		a := must(l.listenWith("udp", anyPort, unix.SO_REUSEADDR)).String()
		return show(l.tryListen("udp", a, unix.SO_REUSEADDR), l.tryListen("udp", a), l.tryListen("udp", a, unix.SO_REUSEPORT))
	}),
	onSockets("SO_REUSEADDR allows two binds and one listener", func(l *lab) string {
		a := l.socket(unix.AF_INET, unix.SOCK_STREAM)
		b := l.socket(unix.AF_INET, unix.SOCK_STREAM)
		unix.SetsockoptInt(a, unix.SOL_SOCKET, unix.SO_REUSEADDR, 1)
		unix.SetsockoptInt(b, unix.SOL_SOCKET, unix.SO_REUSEADDR, 1)
		must0(unix.Bind(a, &unix.SockaddrInet4{Addr: [4]byte{127, 0, 0, 6}}))
		return show(unix.Bind(b, must(unix.Getsockname(a))), unix.Listen(a, 1), unix.Listen(b, 1))
	}),
	onSockets("dialing from a chosen address", func(l *lab) string {
		listener := l.listen("tcp", anyPort)
		dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 9)}}
		c := keep(l, must(dialer.Dial("tcp", listener.Addr().String())))
		return show(hostOf(c.LocalAddr()), l.accept(listener).RemoteAddr().String() == c.LocalAddr().String())
	}),
	onSockets("dialing the unspecified address", func(l *lab) string {
		return hostOf(l.dial("tcp", withPort("0.0.0.0", l.listen("tcp", anyPort).Addr())).RemoteAddr())
	}),
	onIPv6("IPv6 loopback", func(l *lab) string {
		a, b := l.pair("tcp", "[::1]:0")
		return show(hostOf(a.LocalAddr()), hostOf(b.RemoteAddr()), put(a, "x"), get(b, 1))
	}),
	onIPv6("a dual-stack listener", func(l *lab) string {
		listener := l.listen("tcp", ":0")
		result := hostOf(listener.Addr())
		for _, host := range []string{"127.0.0.1", "::1", "::"} {
			l.dial("tcp", withPort(host, listener.Addr()))
			peer := l.accept(listener).RemoteAddr().(*net.TCPAddr)
			result += show("", peer.IP, len(peer.IP))
		}
		return show(result, l.tryListen("tcp4", withPort("127.0.0.1", listener.Addr())))
	}),
	onIPv6("an IPv6-only listener", func(l *lab) string {
		a := l.listen("tcp6", "[::]:0").Addr()
		return show(l.tryDial("tcp", withPort("127.0.0.7", a)), l.tryListen("tcp4", withPort("127.0.0.7", a)),
			l.tryListen("tcp", withPort("::1", a)))
	}),
	onIPv6("dual-stack UDP", func(l *lab) string {
		server := l.listenPacket("udp", ":0").(*net.UDPConn)
		client := l.dial("udp", withPort("127.0.0.1", server.LocalAddr()))
		put(client, "x")
		_, from, err := server.ReadFromUDPAddrPort(make([]byte, 1))
		return show(from.Addr(), err, outcome(server.WriteToUDPAddrPort([]byte("y"), from)), get(client, 1))
	}),
	onIPv6("IPV6_V6ONLY after bind", func(l *lab) string {
		fd := rawFD(l.listen("tcp", "[::1]:0"))
		return show(unix.SetsockoptInt(fd, unix.IPPROTO_IPV6, unix.IPV6_V6ONLY, 1))
	}),
	onSockets("the loopback interface", func(*lab) string {
		lo := must(net.InterfaceByName("lo"))
		return show(lo.Index, lo.MTU, lo.Flags, lo.HardwareAddr, must(lo.Addrs())[0], errOf(net.InterfaceByName("none")))
	}),
	onSockets("looking up localhost", func(*lab) string {
		return show(slices.Contains(must(net.LookupHost("localhost")), "127.0.0.1"), show(net.LookupPort("tcp", "https")))
	}),
	onSockets("a name server that is not running", func(l *lab) string {
		server := l.refusingUDPPort()
		resolver := net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
			return net.Dial("udp", server)
		}}
		_, err := resolver.LookupTXT(background, "nobody.invalid.")
		return show(err != nil, os.IsTimeout(err))
	}),
}

func (l *lab) tryAccept(listener int) error {
	fd, _, err := unix.Accept(listener)
	if err == nil {
		l.own(fd)
	}
	return err
}

var udpProbes = []probe{
	onSockets("connected UDP to a closed port", func(l *lab) string {
		c := l.dial("udp", l.refusingUDPPort())
		return show(put(c, "x"), get(c, 1), receive(rawFD(c), 0, 1))
	}),
	onSockets("a refusal reported to a UDP writer", func(l *lab) string {
		c := l.dial("udp", l.refusingUDPPort())
		var err error
		await(func() bool {
			_, err = c.Write([]byte("x"))
			return err != nil
		})
		return show(err)
	}),
	onSockets("unconnected UDP to a closed port", func(l *lab) string {
		c := l.listenPacket("udp", anyPort).(*net.UDPConn)
		to := must(net.ResolveUDPAddr("udp", l.refusingUDPPort()))
		return show(outcome(c.WriteTo([]byte("x"), to)), c.SetReadDeadline(time.Now().Add(moment)), get(c, 1), put(c, "x"))
	}),
	onSockets("disconnecting UDP frees the local address", func(l *lab) string {
		_, peer := l.bound(unix.SOCK_DGRAM)
		fd := l.socket(unix.AF_INET, unix.SOCK_DGRAM)
		must0(unix.Connect(fd, peer))
		var none unix.RawSockaddr
		_, _, errno := unix.Syscall(unix.SYS_CONNECT, uintptr(fd), uintptr(unsafe.Pointer(&none)), unsafe.Sizeof(none))
		return show(errno, must(unix.Getsockname(fd)).(*unix.SockaddrInet4).Addr)
	}),
	onSockets("a bound socket connects to the unspecified address", func(l *lab) string {
		fd := l.socket(unix.AF_INET, unix.SOCK_DGRAM)
		must0(unix.Bind(fd, &unix.SockaddrInet4{Addr: [4]byte{127, 0, 0, 2}}))
		must0(unix.Connect(fd, &unix.SockaddrInet4{Port: must(unix.Getsockname(fd)).(*unix.SockaddrInet4).Port}))
		return show(must(unix.Getpeername(fd)).(*unix.SockaddrInet4).Addr)
	}),
	onUDP("UDP keeps boundaries", func(a, b *net.UDPConn) string {
		return show(put(a, "hello"), get(b, 2), put(a, ""), get(b, 9), put(a, "x"), get(b, 9))
	}),
	onUDP("UDP peek and truncation", func(a, b *net.UDPConn) string {
		fd := rawFD(b)
		return show(put(a, "hello"), awaitUnread(fd, 5), receive(fd, unix.MSG_PEEK|unix.MSG_TRUNC, 1),
			receive(fd, unix.MSG_PEEK, 2, 9), receive(fd, 0, 1, 1), receive(fd, 0, 9))
	}),
	onUDP("the largest datagram", func(a, b *net.UDPConn) string {
		return show(errOf(a.Write(make([]byte, 65508))), errOf(a.Write(make([]byte, 65507))), outcome(b.Read(make([]byte, 1<<16))))
	}),
	onUDP("a small UDP buffer drops", func(a, b *net.UDPConn) string {
		b.SetReadBuffer(4096)
		for range 50 {
			a.Write(make([]byte, 1000))
		}
		n := 0
		for err := errOf(b.Read([]byte{0})); err == nil; err = errOf(b.Read([]byte{0})) {
			b.SetReadDeadline(time.Now().Add(moment))
			n++
		}
		return show(n > 0, n < 20)
	}),
	onUDP("UDP shutdown", func(a, b *net.UDPConn) string {
		return show(unix.Shutdown(rawFD(b), unix.SHUT_RD), unix.Shutdown(rawFD(a), unix.SHUT_WR), put(a, "x"))
	}),
	onUDP("UDP control messages", func(a, b *net.UDPConn) string {
		unix.SetsockoptInt(rawFD(b), unix.IPPROTO_IP, unix.IP_PKTINFO, 1)
		unix.SetsockoptInt(rawFD(b), unix.IPPROTO_IP, unix.IP_RECVTOS, 1)
		unix.SetsockoptInt(rawFD(a), unix.IPPROTO_IP, unix.IP_TOS, 0x10)
		put(a, "x")
		control := make([]byte, 128)
		_, n, flags, _, err := b.ReadMsgUDP([]byte{0}, control)
		return show(must(unix.ParseSocketControlMessage(control[:n])), flags, err)
	}),
	onSockets("UDP with a chosen source", func(l *lab) string {
		a := l.listenPacket("udp4", "0.0.0.0:0").(*net.UDPConn)
		b := l.listenPacket("udp", anyPort)
		source := unix.PktInfo4(&unix.Inet4Pktinfo{Spec_dst: [4]byte{127, 0, 0, 8}})
		a.WriteMsgUDP([]byte("x"), source, b.LocalAddr().(*net.UDPAddr))
		_, from, err := b.ReadFrom([]byte{0})
		return show(hostOf(from), err)
	}),
}

var blockingProbes = []probe{
	onSockets("status flags of sockets", func(l *lab) string {
		a := l.socket(unix.AF_INET, unix.SOCK_STREAM)
		b := l.socket(unix.AF_INET, unix.SOCK_DGRAM|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC)
		return show(flagsOf(a), flagsOf(b), unix.SetNonblock(a, true), flagsOf(a), unix.SetNonblock(b, false), flagsOf(b))
	}),
	onSockets("a blocking read waits", func(l *lab) string {
		a, b := l.blockingPair()
		return waitsUntil(func() error { return errOf(unix.Read(a, []byte{0})) }, func() { send(b, "x") })
	}),
	onSockets("a blocking accept waits", func(l *lab) string {
		fd, address := l.bound(unix.SOCK_STREAM)
		unix.Listen(fd, 1)
		client := l.socket(unix.AF_INET, unix.SOCK_STREAM)
		return waitsUntil(func() error { return l.tryAccept(fd) }, func() { unix.Connect(client, address) })
	}),
	onSockets("shutdown ends a blocking accept", func(l *lab) string {
		fd, _ := l.bound(unix.SOCK_STREAM)
		unix.Listen(fd, 1)
		return waitsUntil(func() error { return l.tryAccept(fd) }, func() { unix.Shutdown(fd, unix.SHUT_RDWR) })
	}),
	onSockets("a blocking write of more than the buffers hold", func(l *lab) string {
		a, b := l.blockingPair()
		go func() {
			for rest := make([]byte, 8<<20); len(rest) > 0; { // a signal may cut a write short
				rest = rest[must(unix.Write(a, rest)):]
			}
			unix.Shutdown(a, unix.SHUT_WR)
		}()
		return show(io.Copy(io.Discard, keep(l, os.NewFile(uintptr(must(unix.Dup(b))), "b"))))
	}),
	onSockets("MSG_WAITALL", func(l *lab) string {
		a, b := l.blockingPair()
		return show(send(a, "ab"), send(a, "cd"), receive(b, unix.MSG_WAITALL, 3), hangUp(a), receive(b, unix.MSG_WAITALL, 3))
	}),
	onSockets("SO_RCVTIMEO", func(l *lab) string {
		a, _ := l.blockingPair()
		timeout := unix.Timeval{Usec: 20_000}
		return show(unix.SetsockoptTimeval(a, unix.SOL_SOCKET, unix.SO_RCVTIMEO, &timeout), receive(a, 0, 1),
			show(unix.GetsockoptTimeval(a, unix.SOL_SOCKET, unix.SO_RCVTIMEO)), receive(a, unix.MSG_DONTWAIT, 1))
	}),
	onSockets("a blocking connect is refused, and can be repeated", func(l *lab) string {
		server, address := l.bound(unix.SOCK_STREAM)
		fd := l.socket(unix.AF_INET, unix.SOCK_STREAM)
		return show(unix.Connect(fd, address), unix.Listen(server, 1), unix.Connect(fd, address), unix.Connect(fd, address))
	}),
	onSockets("a nonblocking connect", func(l *lab) string {
		_, address := l.bound(unix.SOCK_STREAM)
		fd := l.socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_NONBLOCK)
		return show(unix.Connect(fd, address), awaitState(fd, tcpClosed),
			socketOption(fd, unix.SO_ERROR), socketOption(fd, unix.SO_ERROR))
	}),
	onSockets("calls on an unconnected socket", func(l *lab) string {
		fd := l.socket(unix.AF_INET, unix.SOCK_STREAM)
		return show(receive(fd, 0, 1), send(fd, "x"), errOf(unix.Getpeername(fd)), l.tryAccept(fd), unix.Shutdown(fd, unix.SHUT_RD),
			must(unix.Getsockname(fd)))
	}),
	onSockets("calls in the wrong order", func(l *lab) string {
		tcp, address := l.bound(unix.SOCK_STREAM)
		udp, _ := l.bound(unix.SOCK_DGRAM)
		return show(unix.Bind(tcp, address), unix.Listen(udp, 1), l.tryAccept(udp), unix.Listen(tcp, 1), unix.Connect(tcp, address),
			receive(tcp, 0, 1), unix.Shutdown(tcp, 7), unix.Bind(l.socket(unix.AF_INET, unix.SOCK_STREAM), &unix.SockaddrInet6{}))
	}),
	onSockets("sockets that do not exist", func(*lab) string {
		return show(errOf(unix.Socket(99, unix.SOCK_STREAM, 0)), errOf(unix.Socket(unix.AF_INET, unix.SOCK_STREAM, unix.IPPROTO_UDP)),
			errOf(unix.Socketpair(unix.AF_INET, unix.SOCK_STREAM, 0)))
	}),
}

func flagsOf(fd int) string {
	const known = unix.O_ACCMODE | unix.O_NONBLOCK
	return show(must(unix.FcntlInt(uintptr(fd), unix.F_GETFL, 0))&known, must(unix.FcntlInt(uintptr(fd), unix.F_GETFD, 0)))
}

var copyProbes = []probe{
	onSockets("a listener handed over through a file", func(l *lab) string {
		old := l.listen("tcp", anyPort).(*net.TCPListener)
		f := must(old.File())
		listener := keep(l, must(net.FileListener(f)))
		return show(f.Close(), old.Close(), put(l.dial("tcp", listener.Addr().String()), "x"), get(l.accept(listener), 1))
	}),
	onSockets("copies of a connection have their own deadlines", func(l *lab) string {
		a, b := l.pair("tcp", anyPort)
		other := keep(l, must(net.FileConn(keep(l, must(a.(*net.TCPConn).File())))))
		return show(a.SetDeadline(time.Now()), get(a, 1), waitsUntil(func() error { return errOf(other.Read([]byte{0})) }, func() {
			a.Close()
			put(b, "x")
		}))
	}),
	onTCP("a connection ends with its last descriptor", func(a, b *net.TCPConn) string {
		f := must(a.File())
		return show(a.Close(), put(f, "x"), get(b, 1), receive(rawFD(b), 0, 1), f.Close(), get(b, 1))
	}),
	onSockets("a packet connection from a file", func(l *lab) string {
		c := keep(l, must(net.FilePacketConn(keep(l, must(l.listenPacket("udp", anyPort).(*net.UDPConn).File())))))
		return show(put(l.dial("udp", c.LocalAddr().String()), "x"), get(c.(*net.UDPConn), 1))
	}),
	onSockets("a listener from a raw socket", func(l *lab) string {
		fd, _ := l.bound(unix.SOCK_STREAM)
		unix.Listen(fd, 8)
		listener := keep(l, must(net.FileListener(keep(l, os.NewFile(uintptr(must(unix.Dup(fd))), "listener")))))
		return show(put(l.dial("tcp", listener.Addr().String()), "x"), get(l.accept(listener), 1), flagsOf(fd))
	}),
}

func socketOption(fd, name int) string { return show(unix.GetsockoptInt(fd, unix.SOL_SOCKET, name)) }

// intOptions returns the values of some options of one level.
func intOptions(fd, level int, names ...int) string {
	var values []any
	for _, name := range names {
		values = append(values, show(unix.GetsockoptInt(fd, level, name)))
	}
	return show(values...)
}

// onOption returns a probe that sets an option of a TCP socket to each value, and reads it back.
func onOption(name string, level, option int, values ...int) probe {
	return onSockets("setting "+name, func(l *lab) string {
		fd := l.socket(unix.AF_INET, unix.SOCK_STREAM)
		var results []any
		for _, v := range values {
			results = append(results, unix.SetsockoptInt(fd, level, option, v), intOptions(fd, level, option))
		}
		return show(results...)
	})
}

var optionProbes = []probe{
	onOption("SO_KEEPALIVE", unix.SOL_SOCKET, unix.SO_KEEPALIVE, 5, 0),
	onOption("SO_RCVBUF", unix.SOL_SOCKET, unix.SO_RCVBUF, 50_000, 1),
	onOption("SO_SNDBUF", unix.SOL_SOCKET, unix.SO_SNDBUF, 50_000, 1),
	onOption("SO_TYPE", unix.SOL_SOCKET, unix.SO_TYPE, 2),
	onOption("TCP_NODELAY", unix.IPPROTO_TCP, unix.TCP_NODELAY, 2, 0),
	onOption("TCP_KEEPIDLE", unix.IPPROTO_TCP, unix.TCP_KEEPIDLE, 30, 0, 40_000),
	onOption("TCP_KEEPCNT", unix.IPPROTO_TCP, unix.TCP_KEEPCNT, 3, 0, 128),
	onOption("TCP_USER_TIMEOUT", unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, 20_000, -1, 0),
	onOption("IP_TTL", unix.IPPROTO_IP, unix.IP_TTL, 5, 256),
	onOption("an unknown option", unix.SOL_SOCKET, 9999, 1),
	onOption("an IPv6 option on IPv4", unix.IPPROTO_IPV6, unix.IPV6_V6ONLY, 1),
	onOption("SO_RCVLOWAT", unix.SOL_SOCKET, unix.SO_RCVLOWAT, 8).except("Any other option fails with ENOPROTOOPT"),
	onTCP("the options that Go sets", func(a, b *net.TCPConn) string {
		var results []any
		for _, fd := range []int{rawFD(a), rawFD(b)} {
			results = append(results, intOptions(fd, unix.IPPROTO_TCP, unix.TCP_NODELAY, unix.TCP_KEEPIDLE, unix.TCP_KEEPINTVL,
				unix.TCP_KEEPCNT, unix.TCP_USER_TIMEOUT), intOptions(fd, unix.SOL_SOCKET, unix.SO_KEEPALIVE, unix.SO_REUSEADDR,
				unix.SO_TYPE, unix.SO_DOMAIN, unix.SO_ACCEPTCONN, unix.SO_ERROR))
		}
		return show(results...)
	}),
	onTCP("reading SO_LINGER", func(a, _ *net.TCPConn) string {
		linger := func() string { return show(unix.GetsockoptLinger(rawFD(a), unix.SOL_SOCKET, unix.SO_LINGER)) }
		return show(linger(), a.SetLinger(3), linger(), a.SetLinger(-1), linger())
	}),
	onTCP("small buffers hold little", func(a, b *net.TCPConn) string {
		return show(a.SetWriteBuffer(4096), b.SetReadBuffer(4096), fill(a) < 200<<10)
	}),
	onTCP("the round-trip time in TCP_INFO", func(a, _ *net.TCPConn) string {
		return show(must(unix.GetsockoptTCPInfo(rawFD(a), unix.IPPROTO_TCP, unix.TCP_INFO)).Rtt > 0)
	}).except("`TCP_INFO` has no round-trip times"),
	onUDP("a TCP option on UDP", func(a, _ *net.UDPConn) string {
		return show(unix.SetsockoptInt(rawFD(a), unix.IPPROTO_TCP, unix.TCP_NODELAY, 1), intOptions(rawFD(a), unix.IPPROTO_TCP, 1),
			intOptions(rawFD(a), unix.SOL_SOCKET, unix.SO_BROADCAST, unix.SO_PROTOCOL))
	}),
	onSockets("TCP_DEFER_ACCEPT", func(l *lab) string {
		listener := l.listen("tcp", anyPort)
		must0(unix.SetsockoptInt(rawFD(listener), unix.IPPROTO_TCP, unix.TCP_DEFER_ACCEPT, 60))
		c := l.dial("tcp", listener.Addr().String())
		return show(l.tryAccept(rawFD(listener)), put(c, "x"), get(l.accept(listener), 1))
	}),
}
