//go:build linux

package conformance

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// lab opens the sockets of one probe, and closes them at its end.
type lab struct{ closers []func() }

func onSockets(name string, run func(l *lab) string) probe {
	return probe{name: name, run: func(string) string {
		var l lab
		defer func() {
			for _, c := range l.closers {
				c()
			}
		}()
		return run(&l)
	}}
}

// onIPv6 returns a probe that is skipped on a machine without IPv6.
func onIPv6(name string, run func(l *lab) string) probe {
	return onSockets(name, func(l *lab) string {
		listener, err := net.Listen("tcp6", "[::1]:0")
		if err != nil {
			return skip
		}
		listener.Close()
		return run(l)
	})
}

func onTCP(name string, run func(a, b *net.TCPConn) string) probe {
	return onSockets(name, func(l *lab) string {
		a, b := l.pair("tcp", anyPort)
		return run(a.(*net.TCPConn), b.(*net.TCPConn))
	})
}

// onUDP returns a probe in which a is connected to b.
func onUDP(name string, run func(a, b *net.UDPConn) string) probe {
	return onSockets(name, func(l *lab) string {
		b := l.listenPacket("udp", anyPort)
		return run(l.dial("udp", b.LocalAddr().String()).(*net.UDPConn), b.(*net.UDPConn))
	})
}

// onPair returns a probe with the blocking descriptors of a socketpair.
func onPair(name string, kind int, run func(a, b int) string) probe {
	return onSockets(name, func(l *lab) string {
		fds := must(unix.Socketpair(unix.AF_UNIX, kind, 0))
		return run(l.own(fds[0]), l.own(fds[1]))
	})
}

func onPipe(name string, run func(r, w *os.File) string) probe {
	return onSockets(name, func(l *lab) string {
		r, w, err := os.Pipe()
		must0(err)
		return run(keep(l, r), keep(l, w))
	})
}

const (
	anyPort = "127.0.0.1:0"
	// patience bounds the waits that are expected to end, and moment is a wait that is expected to time out.
	patience = time.Minute
	moment   = 10 * time.Millisecond
)

// keep closes c at the end of the probe, and keeps it from blocking forever.
func keep[T io.Closer](l *lab, c T) T {
	if d, ok := any(c).(interface{ SetDeadline(time.Time) error }); ok {
		d.SetDeadline(time.Now().Add(patience))
	}
	l.closers = append(l.closers, func() { c.Close() })
	return c
}

// own closes a descriptor at the end of the probe. The probe may close its socket earlier with hangUp.
func (l *lab) own(fd int) int {
	l.closers = append(l.closers, func() { unix.Close(fd) })
	return fd
}

// hangUp closes what a descriptor refers to, but keeps its number from being reused.
func hangUp(fd int) error {
	null := must(unix.Open("/dev/null", unix.O_RDONLY, 0))
	defer unix.Close(null)
	return unix.Dup3(null, fd, 0)
}

func (l *lab) socket(domain, kind int) int { return l.own(must(unix.Socket(domain, kind, 0))) }

func (l *lab) listen(network, address string) net.Listener {
	return keep(l, must(net.Listen(network, address)))
}

func (l *lab) listenPacket(network, address string) net.PacketConn {
	return keep(l, must(net.ListenPacket(network, address)))
}

func (l *lab) dial(network, address string) net.Conn {
	return keep(l, must(net.Dial(network, address)))
}

func (l *lab) accept(listener net.Listener) net.Conn { return keep(l, must(listener.Accept())) }

func (l *lab) pair(network, address string) (client, server net.Conn) {
	listener := l.listen(network, address)
	return l.dial(network, listener.Addr().String()), l.accept(listener)
}

// tryListen returns only the error of listening with options of the socket level.
func (l *lab) tryListen(network, address string, options ...int) error {
	_, err := l.listenWith(network, address, options...)
	return err
}

// listenWith returns the address of a new TCP listener or UDP socket with options of the socket level.
func (l *lab) listenWith(network, address string, options ...int) (net.Addr, error) {
	config := net.ListenConfig{Control: func(_, _ string, raw syscall.RawConn) error {
		return raw.Control(func(fd uintptr) {
			for _, o := range options {
				must0(unix.SetsockoptInt(int(fd), unix.SOL_SOCKET, o, 1))
			}
		})
	}}
	if network == "udp" {
		c, err := config.ListenPacket(background, network, address)
		if err != nil {
			return nil, err
		}
		return keep(l, c).LocalAddr(), nil
	}
	listener, err := config.Listen(background, network, address)
	if err != nil {
		return nil, err
	}
	return keep(l, listener).Addr(), nil
}

func (l *lab) tryDial(network, address string) error {
	c, err := net.Dial(network, address)
	if err == nil {
		keep(l, c)
	}
	return err
}

// bound returns a blocking socket that is bound to a free port on loopback, and its address.
func (l *lab) bound(kind int) (int, unix.Sockaddr) {
	fd := l.socket(unix.AF_INET, kind)
	must0(unix.Bind(fd, &unix.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}))
	return fd, must(unix.Getsockname(fd))
}

// blockingPair returns the blocking descriptors of a TCP connection.
func (l *lab) blockingPair() (client, server int) {
	listener, address := l.bound(unix.SOCK_STREAM)
	must0(unix.Listen(listener, 1))
	client = l.socket(unix.AF_INET, unix.SOCK_STREAM)
	must0(restarted(func() error { return unix.Connect(client, address) }))
	server, _, err := unix.Accept(listener)
	must0(err)
	return client, l.own(server)
}

// restarted repeats a call that a signal of the Go runtime has interrupted.
func restarted(call func() error) error {
	for {
		if err := call(); err != unix.EINTR {
			return err
		}
	}
}

// refusingUDPPort returns an address that refuses datagrams. A connected socket holds the port, so that no other
// program takes it.
func (l *lab) refusingUDPPort() string {
	return l.dial("udp", l.listenPacket("udp", anyPort).LocalAddr().String()).LocalAddr().String()
}

// withPort combines a host with the port of an address.
func withPort(host string, a net.Addr) string {
	_, port, _ := net.SplitHostPort(a.String())
	return net.JoinHostPort(host, port)
}

func hostOf(a net.Addr) string {
	host, _, _ := net.SplitHostPort(a.String())
	return host
}

// rawFD returns a connection's own descriptor, which is valid until the connection is closed.
func rawFD(c any) (fd int) {
	must0(must(c.(syscall.Conn).SyscallConn()).Control(func(raw uintptr) { fd = int(raw) }))
	return fd
}

func put(w io.Writer, text string) string { return outcome(w.Write([]byte(text))) }

// get reads once, at most n bytes.
func get(r io.Reader, n int) string {
	b := make([]byte, n)
	n, err := r.Read(b)
	return outcome(string(b[:n]), err)
}

// outcome is like show, but leaves the addresses out of an error.
func outcome(result any, err error) string {
	if e, ok := errors.AsType[*net.OpError](err); ok {
		err = e.Err
	}
	return show(result, err)
}

func send(fd int, text string) string { return show(unix.Write(fd, []byte(text))) }

// receive calls recvmsg with buffers of the given sizes.
func receive(fd, flags int, sizes ...int) string {
	var buffers [][]byte
	for _, size := range sizes {
		buffers = append(buffers, make([]byte, size))
	}
	var n, resultFlags int
	err := restarted(func() (err error) {
		n, _, resultFlags, _, err = unix.RecvmsgBuffers(fd, buffers, nil, flags)
		return err
	})
	if err != nil {
		return show(err)
	}
	return fmt.Sprintf("%d %q flags %#x", n, buffers, resultFlags)
}

// await waits until a condition holds, and reports whether it did in time.
func await(condition func() bool) bool {
	for start := time.Now(); !condition(); time.Sleep(time.Millisecond) {
		if time.Since(start) > patience {
			return false
		}
	}
	return true
}

func awaitUnread(fd, n int) bool {
	return await(func() bool { return must(unix.IoctlGetInt(fd, unix.TIOCINQ)) == n })
}

// The states of TCP_INFO that the probes wait for.
const (
	tcpClosed    = 7
	tcpCloseWait = 8
)

func tcpState(fd int) uint8 {
	return must(unix.GetsockoptTCPInfo(fd, unix.IPPROTO_TCP, unix.TCP_INFO)).State
}

func awaitState(fd int, state uint8) bool { return await(func() bool { return tcpState(fd) == state }) }

// fill writes until a write times out, and returns how much was written.
func fill(c interface {
	io.Writer
	SetWriteDeadline(time.Time) error
}) int {
	total := 0
	for chunk := make([]byte, 32<<10); ; {
		c.SetWriteDeadline(time.Now().Add(5 * moment))
		n, err := c.Write(chunk)
		total += n
		if err != nil && total > 0 {
			c.SetWriteDeadline(time.Now().Add(patience))
			return total
		}
	}
}

// echoLoop exchanges bytes with an echo server until some time has passed.
func echoLoop(client, server io.ReadWriter) string {
	go io.Copy(server, server)
	for start := time.Now(); time.Since(start) < 2*moment; {
		put(client, "x")
		if got := get(client, 1); got != "x <nil>" {
			return got
		}
	}
	return "ended"
}
