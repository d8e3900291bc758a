//go:build linux

package conformance

import (
	"net"
	"unsafe"

	"golang.org/x/sys/unix"
)

// mmsghdr is a struct mmsghdr.
type mmsghdr struct {
	unix.Msghdr
	size uint32
}

// batch calls sendmmsg or recvmmsg with one buffer for each message. It shows the messages that were transferred.
func batch(call uintptr, fd, flags int, timeout *unix.Timespec, buffers [][]byte) string {
	headers := make([]mmsghdr, len(buffers))
	for i, b := range buffers {
		headers[i].Iov = &unix.Iovec{Base: unsafe.SliceData(b)}
		headers[i].Iov.SetLen(len(b))
		headers[i].SetIovlen(1)
	}
	n, _, errno := unix.Syscall6(call, uintptr(fd), uintptr(unsafe.Pointer(&headers[0])), uintptr(len(headers)),
		uintptr(flags), uintptr(unsafe.Pointer(timeout)), 0)
	if errno != 0 {
		return show(errno)
	}
	results := []any{n}
	for i, h := range headers[:n] {
		results = append(results, buffers[i][:h.size], h.Flags)
	}
	return show(results...)
}

func sendBatch(fd int, texts ...string) string {
	var buffers [][]byte
	for _, text := range texts {
		buffers = append(buffers, []byte(text))
	}
	return batch(unix.SYS_SENDMMSG, fd, 0, nil, buffers)
}

// receiveBatch receives at most n messages, and one byte of each.
func receiveBatch(fd, flags, n int) string {
	return batch(unix.SYS_RECVMMSG, fd, flags, nil, oneByteBuffers(n))
}

var batchProbes = []probe{
	onUDP("a batch of UDP datagrams", func(a, b *net.UDPConn) string {
		fd := rawFD(b)
		return show(receiveBatch(fd, 0, 2), sendBatch(rawFD(a), "x"), awaitUnread(fd, 1), receiveBatch(fd, 0, 2))
	}),
	onUDP("a batch stops at a bad datagram", func(a, _ *net.UDPConn) string {
		huge := string(make([]byte, 70_000))
		return show(sendBatch(rawFD(a), "x", huge, "y"), sendBatch(rawFD(a), huge, "y"))
	}),
	onUDP("the most datagrams in a batch", func(a, _ *net.UDPConn) string {
		return batch(unix.SYS_SENDMMSG, rawFD(a), 0, nil, oneByteBuffers(1025))[:5]
	}),
	onPair("a batch keeps its boundaries", unix.SOCK_DGRAM, func(a, b int) string {
		return show(sendBatch(a, "x", "", "long", "y"), receiveBatch(b, 0, 3), receiveBatch(b, unix.MSG_WAITFORONE, 3))
	}),
	onPair("a batch on a stream", unix.SOCK_STREAM, func(a, b int) string {
		return show(sendBatch(a, "ab", "c"), receiveBatch(b, unix.MSG_DONTWAIT, 5))
	}),
	onPair("recvmmsg waits for all messages", unix.SOCK_DGRAM, func(a, b int) string {
		send(a, "x")
		var received string
		waited := waitsUntil(func() error {
			received = receiveBatch(b, 0, 2)
			return nil
		}, func() { send(a, "y") })
		return show(waited, received)
	}),
	onPair("recvmmsg with a timeout", unix.SOCK_DGRAM, func(a, b int) string {
		return show(sendBatch(a, "x", "y"), batch(unix.SYS_RECVMMSG, b, 0, &unix.Timespec{}, oneByteBuffers(2)))
	}).except("`recvmmsg` with a timeout"),
}
