//go:build amd64 || arm64

package kernel

import (
	"errors"
	"fmt"
	"runtime/debug"
	"syscall"
	"unsafe"

	"lightcone/internal/host"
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
	modernize(&c)
	p.spendOnCall(1)
	var result int
	var err error
	if p.failpoints.armed.Effect == noEffect {
		result, err = p.dispatchGuarded(&c)
	} else {
		result, err = p.dispatchArmed(&c)
	}
	errno, ok := err.(syscall.Errno)
	if err == errUnknown {
		p.fail(g, host.Unsupported, fmt.Sprintf("the system call %s is not simulated", callName(c.number)))
	} else if err != nil && !ok {
		p.fail(g, host.Unsupported, err.Error())
	}
	if err != nil {
		result = -1
	}
	Patched.Answer(g, uintptr(result), uintptr(errno))
	return !c.blocked
}

// dispatchGuarded is dispatch, but fails with EFAULT if a buffer of the call faults, as a mapping does beyond the end of
// its file.
func (p *process) dispatchGuarded(c *call) (result int, err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		switch v := recover().(type) {
		case nil:
		case interface{ Addr() uintptr }:
			err = syscall.EFAULT
		default:
			panic(v)
		}
	}()
	return p.dispatch(c)
}

func (p *process) dispatch(c *call) (int, error) {
	if flags := c.unknownFlags(); flags != 0 {
		return 0, fmt.Errorf("the flag %#x of the system call %s is not simulated", flags, callName(c.number))
	}
	switch c.number {
	case syscall.SYS_READ, syscall.SYS_WRITE, syscall.SYS_WRITEV, syscall.SYS_CLOSE, syscall.SYS_FCNTL, syscall.SYS_IOCTL,
		syscall.SYS_PREAD64, syscall.SYS_PWRITE64, syscall.SYS_LSEEK, syscall.SYS_FSTAT, syscall.SYS_FSYNC, syscall.SYS_FDATASYNC,
		syscall.SYS_FTRUNCATE, syscall.SYS_FALLOCATE, syscall.SYS_FCHMOD, syscall.SYS_FCHOWN, syscall.SYS_FCHDIR, syscall.SYS_FLOCK,
		syscall.SYS_GETDENTS64, syscall.SYS_FADVISE64, syscall.SYS_SYNC_FILE_RANGE, syscall.SYS_READAHEAD, sysSyncfs,
		syscall.SYS_READV, syscall.SYS_PREADV, syscall.SYS_PWRITEV, syscall.SYS_DUP, syscall.SYS_DUP3, syscall.SYS_FSTATFS,
		syscall.SYS_FGETXATTR, syscall.SYS_FSETXATTR, syscall.SYS_FLISTXATTR, syscall.SYS_FREMOVEXATTR,
		syscall.SYS_INOTIFY_ADD_WATCH, syscall.SYS_INOTIFY_RM_WATCH,
		syscall.SYS_BIND, syscall.SYS_LISTEN, syscall.SYS_CONNECT, syscall.SYS_ACCEPT4, syscall.SYS_SHUTDOWN,
		syscall.SYS_GETSOCKNAME, syscall.SYS_GETPEERNAME, syscall.SYS_SETSOCKOPT, syscall.SYS_GETSOCKOPT,
		syscall.SYS_SENDTO, syscall.SYS_RECVFROM, syscall.SYS_SENDMSG, syscall.SYS_RECVMSG, sysSendmmsg, syscall.SYS_RECVMMSG:
		return p.descriptorCall(c)
	case syscall.SYS_SOCKET:
		return p.openSocket(int(c.arg[0]), int(c.arg[1]), int(c.arg[2]))
	case syscall.SYS_SOCKETPAIR:
		return 0, p.socketpair(int(c.arg[0]), int(c.arg[1]), int(c.arg[2]), c.arg[3])
	case syscall.SYS_SENDFILE, syscall.SYS_SPLICE, sysCopyFileRange:
		return 0, syscall.EINVAL // Go falls back to read and write
	case syscall.SYS_INOTIFY_INIT1:
		return p.openInotify(int(c.arg[0]))
	case syscall.SYS_PIPE2:
		return 0, p.pipe(c.arg[0], int(c.arg[1]))
	case syscall.SYS_MMAP, syscall.SYS_MUNMAP, syscall.SYS_MREMAP, syscall.SYS_MSYNC, syscall.SYS_MPROTECT, syscall.SYS_MADVISE,
		syscall.SYS_MINCORE, syscall.SYS_MLOCK, syscall.SYS_MUNLOCK, syscall.SYS_MLOCKALL, syscall.SYS_MUNLOCKALL:
		return p.memoryCall(c)
	}
	if result, err := p.systemCall(c); err != errUnknown {
		return result, err
	}
	if result, err := p.processCall(c); err != errUnknown {
		return result, err
	}
	p.spendOnCall(wakesPerPathCall - 1)
	return p.pathCall(c)
}

// system is the part of a process's state that only its system calls use. Its zero value is that of a new process.
type system struct {
	inherited map[int]bool // the descriptors without FD_CLOEXEC
	copies    map[any]int  // how many further descriptors an open file has
	waiting   []lockRequest
	umask     *uint32 // nil means defaultUmask
	limits    map[int]syscall.Rlimit
	nice      int
	draws     uint64 // from /dev/urandom
}

// iovec is a struct iovec, with the address as a number.
type iovec struct{ base, size uintptr }

// maxBuffers is the most buffers that one call takes (IOV_MAX).
const maxBuffers = 1024

// tooManyBuffers reports whether a call is one of readv(2) and its relatives, and exceeds maxBuffers.
func (c *call) tooManyBuffers() bool {
	switch c.number {
	case syscall.SYS_READV, syscall.SYS_WRITEV, syscall.SYS_PREADV, syscall.SYS_PWRITEV:
		return c.arg[2] > maxBuffers
	}
	return false
}

// buffers reads a list of buffers.
func buffers(list, count uintptr) []iovec {
	all := make([]iovec, count)
	for i := range all {
		all[i] = load[iovec](list + uintptr(i)*unsafe.Sizeof(iovec{}))
	}
	return all
}

// gather returns the first limit bytes of a list of buffers.
func gather(list, count uintptr, limit int) []byte {
	var b []byte
	for _, v := range buffers(list, count) {
		b = append(b, loadBytes(v.base, min(v.size, uintptr(limit-len(b))))...)
	}
	return b
}
