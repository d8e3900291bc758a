//go:build amd64 || arm64

package kernel

import (
	"errors"
	"fmt"
	"syscall"
	"unsafe"

	"lightcone/sim/internal/simfs"
)

// call is a system call in progress.
type call struct {
	g       uintptr
	number  uintptr
	arg     [6]uintptr
	blocked bool // the goroutine must wait before it gets the result
}

// errUnknown is the result of a system call that the kernel does not implement.
var errUnknown = errors.New("unknown system call")

// syscall serves a system call, and reports whether the goroutine can continue at once.
func (p *process) syscall(g uintptr) bool {
	args := Patched.Args(g)
	c := call{g: g, number: args[0], arg: [6]uintptr(args[1:])}
	result, err := p.dispatch(&c)
	errno, ok := err.(syscall.Errno)
	if err == errUnknown {
		p.fail(g, Unsupported, fmt.Sprintf("system call %d is not simulated; avoid it in this test", c.number))
	} else if err != nil && !ok {
		p.fail(g, Unsupported, err.Error())
	}
	if err != nil {
		result = -1
	}
	Patched.Answer(g, uintptr(result), uintptr(errno))
	return !c.blocked
}

func (p *process) dispatch(c *call) (int, error) {
	switch c.number {
	case syscall.SYS_READ, syscall.SYS_WRITE, syscall.SYS_WRITEV, syscall.SYS_CLOSE, syscall.SYS_FCNTL, syscall.SYS_IOCTL,
		syscall.SYS_PREAD64, syscall.SYS_PWRITE64, syscall.SYS_LSEEK, syscall.SYS_FSTAT, syscall.SYS_FSYNC, syscall.SYS_FDATASYNC,
		syscall.SYS_FTRUNCATE, syscall.SYS_FALLOCATE, syscall.SYS_FCHMOD, syscall.SYS_FCHOWN, syscall.SYS_FCHDIR, syscall.SYS_FLOCK,
		syscall.SYS_GETDENTS64, syscall.SYS_FADVISE64, syscall.SYS_SYNC_FILE_RANGE,
		syscall.SYS_BIND, syscall.SYS_LISTEN, syscall.SYS_CONNECT, syscall.SYS_ACCEPT4, syscall.SYS_SHUTDOWN,
		syscall.SYS_GETSOCKNAME, syscall.SYS_GETPEERNAME, syscall.SYS_SETSOCKOPT, syscall.SYS_GETSOCKOPT,
		syscall.SYS_SENDTO, syscall.SYS_RECVFROM, syscall.SYS_SENDMSG, syscall.SYS_RECVMSG:
		return p.descriptorCall(c)
	case syscall.SYS_SOCKET:
		return p.socketCall(int(c.arg[0]), int(c.arg[1]))
	case syscall.SYS_UNAME:
		const field = 65 // the size of each field of a struct utsname
		storeBytes(c.arg[0], field, []byte("Linux\x00"))
		storeBytes(c.arg[0]+field, field-1, []byte(p.node.program.Name+"\x00"))
		storeBytes(c.arg[0]+2*field, field, []byte("6.1.0\x00"))
		return 0, nil
	case syscall.SYS_SENDFILE, syscall.SYS_SPLICE, sysCopyFileRange:
		return 0, syscall.EINVAL // Go falls back to read and write
	case syscall.SYS_PIPE2:
		return p.pipe(c.arg[0])
	case syscall.SYS_MMAP:
		return 0, errors.New("mmap cannot be simulated; use a store that reads and writes files in this test")
	}
	return p.pathCall(c)
}

// descriptorCall serves a system call whose first argument is a file descriptor.
func (p *process) descriptorCall(c *call) (int, error) {
	fd := int(int32(c.arg[0]))
	f, open := p.fds[fd]
	switch {
	case fd >= 0 && fd <= syscall.Stderr:
		return p.standardCall(c)
	case fd < 0:
		return 0, syscall.EBADF
	case !open:
		p.foreignFD(c.g)
		return 0, nil
	case c.number == syscall.SYS_IOCTL:
		return 0, syscall.ENOTTY
	case c.number == syscall.SYS_FCNTL:
		return fcntl(c)
	case c.number == syscall.SYS_CLOSE:
		delete(p.fds, fd)
	}
	if s, ok := f.(*socket); ok {
		return p.onSocket(c, s)
	}
	return p.onFile(c, f.(*simfs.File))
}

// standardCall serves standard input, which is empty, and standard output and error, which are the node's log.
func (p *process) standardCall(c *call) (int, error) {
	switch c.number {
	case syscall.SYS_WRITE:
		p.m.cfg.Log(p.node.id, p.m.World.Now(), loadBytes(c.arg[1], c.arg[2]))
		return int(c.arg[2]), nil
	case syscall.SYS_IOCTL:
		return 0, syscall.ENOTTY
	case syscall.SYS_FSTAT:
		storeStat(c.arg[1], simfs.Info{Mode: syscall.S_IFIFO | 0o600, Links: 1})
	}
	return 0, nil
}

// fcntl accepts flags, and record locks, which never conflict because a node has only one process.
func fcntl(c *call) (int, error) {
	const openFileLock, openFileLockWait = 37, 38
	switch c.arg[1] {
	case syscall.F_GETFL:
		return syscall.O_RDWR | syscall.O_NONBLOCK, nil
	case syscall.F_SETFL, syscall.F_GETFD, syscall.F_SETFD, syscall.F_SETLK, syscall.F_SETLKW, openFileLock, openFileLockWait:
		return 0, nil
	}
	return 0, fmt.Errorf("fcntl command %d is not simulated; avoid it in this test", c.arg[1])
}

// iovec is a struct iovec, with the address as a number.
type iovec struct{ base, size uintptr }

// gather returns the first limit bytes of a list of buffers.
func gather(list, count uintptr, limit int) []byte {
	var b []byte
	for i := range count {
		v := load[iovec](list + i*unsafe.Sizeof(iovec{}))
		b = append(b, loadBytes(v.base, min(v.size, uintptr(limit-len(b))))...)
	}
	return b
}
