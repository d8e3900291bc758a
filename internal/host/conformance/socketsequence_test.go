//go:build linux

package conformance

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

func TestRandomSocketCalls(t *testing.T) {
	var probes []probe
	for seed := range uint64(sequences) {
		probes = append(probes,
			onSockets(fmt.Sprint("Unix sequence ", seed), func(l *lab) string {
				return unixSequence(l, rand.New(rand.NewPCG(seed, 1)))
			}),
			onSockets(fmt.Sprint("TCP sequence ", seed), func(l *lab) string {
				return tcpSequence(l, rand.New(rand.NewPCG(seed, 2)))
			}),
			onSockets(fmt.Sprint("UDP sequence ", seed), func(l *lab) string {
				return udpSequence(l, rand.New(rand.NewPCG(seed, 3)))
			}))
	}
	compare(t, probes)
}

func randomText(r *rand.Rand) string {
	return strings.Repeat(string(rune('a'+r.IntN(26))), pick(r, 0, 1, 3, 10))
}

func randomReceive(r *rand.Rand, fd int) string {
	flags := pick(r, 0, 0, 0, unix.MSG_PEEK, unix.MSG_WAITALL)
	return show("recvmsg", flags, receive(fd, flags|unix.MSG_DONTWAIT, pick(r, 1, 2, 8), pick(r, 0, 4)))
}

// unixSequence makes random calls on a few Unix sockets of one type. Linux completes each call before it returns.
func unixSequence(l *lab, r *rand.Rand) string {
	kind := pick(r, unix.SOCK_STREAM, unix.SOCK_DGRAM, unix.SOCK_SEQPACKET) | unix.SOCK_NONBLOCK
	var fds [4]int
	for i := range fds {
		fds[i] = l.socket(unix.AF_UNIX, kind)
	}
	replace := func(slot, fd int) {
		hangUp(fds[slot])
		fds[slot] = fd
	}
	lines := []string{show("type", kind)}
	for range 80 {
		slot := r.IntN(len(fds))
		fd := fds[slot]
		other := r.IntN(len(fds))
		address := &unix.SockaddrUnix{Name: pick(r, "a", "b")}
		var line string
		switch r.IntN(16) {
		case 0:
			replace(slot, l.socket(unix.AF_UNIX, kind))
			line = "new socket"
		case 1:
			pair := must(unix.Socketpair(unix.AF_UNIX, kind, 0))
			replace(slot, l.own(pair[0]))
			replace(other, l.own(pair[1]))
			line = show("socketpair", other)
		case 2:
			line = show("unlink", address.Name, unix.Unlink(address.Name))
		case 3, 4:
			line = show("bind and listen", address.Name, unix.Bind(fd, address), unix.Listen(fd, 1))
		case 5, 6:
			line = show("connect", address.Name, unix.Connect(fd, address))
		case 7:
			accepted, _, err := unix.Accept4(fd, unix.SOCK_NONBLOCK)
			if err == nil {
				replace(other, l.own(accepted))
			}
			line = show("accept", other, err)
		case 8:
			how := r.IntN(3)
			line = show("shutdown", how, unix.Shutdown(fd, how), errOf(unix.Getpeername(fd)))
		case 9:
			replace(other, l.own(must(unix.Dup(fd))))
			line = show("dup", other)
		case 10, 11, 12:
			// It depends on the version of Linux whether closing with an unread empty packet resets the peer.
			line = show("write", send(fd, "."+randomText(r)))
		default:
			line = randomReceive(r, fd)
		}
		lines = append(lines, show(slot, line))
	}
	return strings.Join(lines, "\n")
}

// tcpSequence makes random calls on the ends of a connection. A busy Linux may deliver a segment after the call that
// sent it has returned, so the sequence waits for the effect of each call.
func tcpSequence(l *lab, r *rand.Rand) string {
	var fds [2]int
	fds[0], fds[1] = l.blockingPair()
	var closed [2]bool
	for _, fd := range fds {
		unix.SetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_NODELAY, 1)
	}
	// settled reports whether an end has nothing in flight. Linux would delay acknowledgments, unless asked again each time.
	settled := func(end int) bool {
		unix.SetsockoptInt(fds[1-end], unix.IPPROTO_TCP, unix.TCP_QUICKACK, 1)
		if closed[end] {
			return true
		}
		info := must(unix.GetsockoptTCPInfo(fds[end], unix.IPPROTO_TCP, unix.TCP_INFO))
		return info.State == tcpClosed || info.Unacked == 0
	}
	var lines []string
	for range 20 {
		end := r.IntN(2)
		if closed[end] {
			end = 1 - end
		}
		fd := fds[end]
		var line string
		switch n := r.IntN(16); {
		case n == 0 && !closed[1-end]:
			resets := r.IntN(2) == 0 || must(unix.IoctlGetInt(fd, unix.TIOCINQ)) > 0
			if resets {
				unix.SetsockoptLinger(fd, unix.SOL_SOCKET, unix.SO_LINGER, &unix.Linger{Onoff: 1})
			}
			closed[end] = true
			line = show("close", resets, hangUp(fd), await(func() bool {
				state := tcpState(fds[1-end])
				return state == tcpClosed || state == tcpCloseWait && !resets
			}))
		case n == 1:
			how := r.IntN(3)
			line = show("shutdown", how, unix.Shutdown(fd, how))
		case n == 2:
			line = show("status", socketOption(fd, unix.SO_ERROR), errOf(unix.Getpeername(fd)), tcpState(fd))
		case n < 9:
			line = show("write", send(fd, randomText(r)))
		default:
			line = randomReceive(r, fd)
		}
		lines = append(lines, show(end, line, await(func() bool { return settled(0) && settled(1) })))
	}
	return strings.Join(lines, "\n")
}

// udpSequence sends one datagram at a time between a few sockets, and reads it in random ways.
func udpSequence(l *lab, r *rand.Rand) string {
	var fds [3]int
	var addresses [3]unix.Sockaddr
	for i := range fds {
		fds[i], addresses[i] = l.bound(unix.SOCK_DGRAM)
		unix.SetsockoptTimeval(fds[i], unix.SOL_SOCKET, unix.SO_RCVTIMEO, &unix.Timeval{Sec: 20})
	}
	peers := [3]int{-1, -1, -1}
	var lines []string
	for range 20 {
		from := r.IntN(len(fds))
		to := r.IntN(len(fds))
		if r.IntN(6) == 0 {
			peers[from] = to
			lines = append(lines, show(from, "connect", to, unix.Connect(fds[from], addresses[to])))
			continue
		}
		accepted := peers[to] < 0 || peers[to] == from
		if !accepted && peers[from] != to {
			continue // nothing would show that the datagram has been dropped
		}
		line := show(from, "sendto", to, unix.Sendto(fds[from], []byte(randomText(r)), 0, addresses[to]))
		if accepted {
			line = show(line, receive(fds[to], unix.MSG_PEEK|pick(r, 0, unix.MSG_TRUNC), pick(r, 1, 4)),
				receive(fds[to], pick(r, 0, unix.MSG_TRUNC), pick(r, 1, 2), pick(r, 0, 20)))
		} else {
			line = show(line, receive(fds[from], 0, 1))
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "\n")
}
