//go:build amd64 || arm64

package kernel

import (
	"errors"
	"slices"
	"syscall"
	"time"

	"lightcone/internal/host/simfs"
)

// socketCall is a system call on a socket, which may take several attempts.
type socketCall struct {
	call
	socket   *socket
	done     int  // the bytes that earlier attempts have transferred
	messages int  // the messages that earlier attempts of sendmmsg or recvmmsg have transferred
	started  bool // an earlier attempt has started to connect
	expired  bool // SO_RCVTIMEO or SO_SNDTIMEO has passed
	local    bool // the call has sent something to its own node
}

// These results mean that a call on a blocking socket must wait, for at most SO_RCVTIMEO or SO_SNDTIMEO.
var (
	errAwaitInput  = errors.New("waiting for input")
	errAwaitOutput = errors.New("waiting for output")
)

func mustWait(err error) bool { return err == errAwaitInput || err == errAwaitOutput }

// mayWait reports whether the call waits if it cannot finish now.
func (c *socketCall) mayWait(flags int) bool {
	return !c.socket.nonblocking && !c.expired && flags&syscall.MSG_DONTWAIT == 0
}

// onSocket serves a system call on a socket or a pipe.
func (p *process) onSocket(c *call, s *socket) (int, error) {
	attempt := socketCall{call: *c, socket: s}
	result, err := p.attempt(&attempt)
	switch {
	case err == errAwaitInput:
		p.block(attempt, s.options.receiveTimeout)
	case err == errAwaitOutput:
		p.block(attempt, s.options.sendTimeout)
	default:
		c.blocked = attempt.local && p.chargeLocalSend(c.g)
		return result, err
	}
	c.blocked = true
	return 0, nil
}

// block suspends a call until a later attempt finishes it.
func (p *process) block(c socketCall, timeout time.Duration) {
	var expiry *alarm
	blocked := &blockedCall{socket: c.socket}
	blocked.try = func() {
		result, err := p.attempt(&c)
		if mustWait(err) {
			return
		}
		errno, _ := err.(syscall.Errno) // the first attempt has ruled out what is not simulated
		if err != nil {
			result = -1
		}
		Patched.Answer(c.g, uintptr(result), uintptr(errno))
		Patched.Ready(c.g)
		p.alarms.stop(expiry)
		p.blockedCalls = slices.DeleteFunc(p.blockedCalls, func(b *blockedCall) bool { return b == blocked })
		if c.socket.closed {
			p.closeSocket(c.socket)
		}
	}
	if timeout > 0 {
		expiry = p.after(p.sinceEvent(timeout), func() {
			c.expired = true
			blocked.try()
		})
	}
	p.blockedCalls = append(p.blockedCalls, blocked)
}

// A process that talks only to itself must let time pass, or a loop that runs until a deadline would never end. So a
// batch of such sends at one instant takes localBatchTime. Sends that are fewer cost no time and no event.
const (
	localBatch     = 64
	localBatchTime = time.Millisecond
)

// chargeLocalSend counts a send from the node to itself, and reports whether it has delayed the goroutine.
func (p *process) chargeLocalSend(g uintptr) bool {
	if now := p.env.Now(); now != p.localAt {
		p.localAt = now
		p.localSends = 0
	}
	p.localSends++
	if p.localSends%localBatch != 0 {
		return false
	}
	p.after(localBatchTime, func() { Patched.Ready(g) })
	return true
}

// attempt makes a call, and delivers the packets that it sends to its own node. Those may let a waiting call finish.
func (p *process) attempt(c *socketCall) (int, error) {
	for {
		result, err := p.dispatchSocket(c)
		if len(p.loop) == 0 {
			return result, err
		}
		c.local = true
		p.deliverLocally()
		if !mustWait(err) {
			return result, err
		}
	}
}

func (p *process) dispatchSocket(c *socketCall) (int, error) {
	s := c.socket
	a := &c.arg
	switch c.number {
	case syscall.SYS_READ:
		return p.read(c, []iovec{{a[1], a[2]}})
	case syscall.SYS_READV:
		return p.read(c, buffers(a[1], a[2]))
	case syscall.SYS_WRITE:
		return p.sendMessage(c, &message{buffers: []iovec{{a[1], a[2]}}})
	case syscall.SYS_WRITEV:
		return p.sendMessage(c, &message{buffers: buffers(a[1], a[2])})
	case syscall.SYS_FSTAT:
		info := simfs.Info{Mode: syscall.S_IFSOCK | 0o777, Links: 1}
		if s.family == familyPipe {
			info.Mode = syscall.S_IFIFO | 0o600
		}
		p.storeStat(a[1], info)
		return 0, nil
	case syscall.SYS_LSEEK, syscall.SYS_PREAD64, syscall.SYS_PWRITE64, syscall.SYS_PREADV, syscall.SYS_PWRITEV:
		return 0, syscall.ESPIPE
	case syscall.SYS_GETDENTS64, syscall.SYS_FCHDIR:
		return 0, syscall.ENOTDIR
	case syscall.SYS_FCHMOD, syscall.SYS_FCHOWN:
		return 0, nil
	case syscall.SYS_FSYNC, syscall.SYS_FDATASYNC, syscall.SYS_FTRUNCATE:
		return 0, syscall.EINVAL
	}
	if s.family == familyPipe {
		return 0, syscall.ENOTSOCK
	}
	switch c.number {
	case syscall.SYS_RECVFROM:
		return p.receiveMessage(c, &message{buffers: []iovec{{a[1], a[2]}}, flags: int(a[3]), name: a[4], nameSize: a[5]})
	case syscall.SYS_SENDTO:
		return p.sendMessage(c, &message{buffers: []iovec{{a[1], a[2]}}, flags: int(a[3]), name: a[4], nameSize: a[5]})
	case syscall.SYS_RECVMSG:
		return p.recvmsg(c, a[1], int(a[2]))
	case syscall.SYS_SENDMSG:
		return p.sendmsg(c, a[1], int(a[2]))
	case syscall.SYS_RECVMMSG, sysSendmmsg:
		return p.transferBatch(c)
	case syscall.SYS_BIND:
		return 0, p.bind(s, a[1], a[2])
	case syscall.SYS_LISTEN:
		return 0, p.listen(s, uint32(a[1]))
	case syscall.SYS_CONNECT:
		return 0, p.connect(c)
	case syscall.SYS_ACCEPT4:
		return p.accept(c)
	case syscall.SYS_SHUTDOWN:
		return 0, p.shutdown(s, int(a[1]))
	case syscall.SYS_GETSOCKNAME:
		storeSized(a[1], a[2], s.encodeAddress(s.localAddress()))
		return 0, nil
	case syscall.SYS_GETPEERNAME:
		if !s.hasPeer() {
			return 0, syscall.ENOTCONN
		}
		storeSized(a[1], a[2], s.encodeAddress(s.peerAddress()))
		return 0, nil
	case syscall.SYS_SETSOCKOPT:
		return 0, s.setOption(option{int32(a[1]), int32(a[2])}, loadBytes(a[3], min(a[4], maxOptionSize)))
	case syscall.SYS_GETSOCKOPT:
		value, err := p.getOption(s, option{int32(a[1]), int32(a[2])})
		if err == nil {
			store(a[4], uint32(storeBytes(a[3], uintptr(load[uint32](a[4])), value)))
		}
		return 0, err
	}
	return 0, syscall.EINVAL
}

func (s *socket) ioctl(request, arg uintptr) error {
	const (
		setNonblocking = 0x5421 // FIONBIO
		unreadBytes    = syscall.TIOCINQ
		unsentBytes    = syscall.TIOCOUTQ
	)
	switch {
	case request == setNonblocking:
		s.nonblocking = load[int32](arg) != 0
	case request != unreadBytes && (request != unsentBytes || s.family == familyPipe):
		return syscall.ENOTTY
	case s.listening:
		return syscall.EINVAL
	case request == unreadBytes:
		store(arg, int32(s.unread()))
	default:
		store(arg, int32(s.unsent()))
	}
	return nil
}

// unread returns the number of bytes that are ready for reading. For a datagram socket, that is the next datagram.
func (s *socket) unread() int {
	if s.stream != nil {
		return len(s.stream.buffer)
	}
	if s.writeEnd {
		return s.peer.queued
	}
	n := 0
	for _, d := range s.datagrams {
		n += len(d.data)
		if s.kind == typeDatagram {
			break
		}
	}
	return n
}

// unsent returns the number of bytes that the peer has not acknowledged or, for a Unix socket, not read.
func (s *socket) unsent() int {
	if s.peer != nil {
		return s.peer.queued
	}
	n := 0
	if s.stream != nil {
		for _, seg := range s.stream.unacked {
			n += len(seg.data)
		}
	}
	return n
}
