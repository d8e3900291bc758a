//go:build amd64 || arm64

package launch

import (
	"os"
	"runtime"
	"syscall"
	"unsafe"
)

// Attributes makes a process die with its parent. Ctrl-C does not reach it, since its death would look like a failure of
// the run.
func Attributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Setpgid: true}
}

// Interrupt sends SIGINT to a process that has the [Attributes], and to its children.
func Interrupt(p *os.Process) error { return syscall.Kill(-p.Pid, syscall.SIGINT) }

// MemoryFD returns the descriptor of a new file in memory; see memfd_create(2).
func MemoryFD(name string) (uintptr, syscall.Errno) {
	const closeOnExec = 1
	call := uintptr(319) // package syscall has no name for it on amd64
	if runtime.GOARCH == "arm64" {
		call = 279
	}
	text := []byte(name + "\x00")
	fd, _, errno := syscall.Syscall(call, uintptr(unsafe.Pointer(&text[0])), closeOnExec, 0)
	return fd, errno
}

// MemoryFile returns a new file in memory.
func MemoryFile(name string) (*os.File, error) {
	fd, errno := MemoryFD(name)
	if errno != 0 {
		return nil, os.NewSyscallError("memfd_create", errno)
	}
	return os.NewFile(fd, name), nil
}

// HasEnded reports whether Wait would return at once.
func (p *Process) HasEnded() bool {
	const byPID = 1
	var info struct { // a siginfo_t
		signal int32
		_      [124]byte
	}
	const options = syscall.WEXITED | syscall.WNOHANG | syscall.WNOWAIT
	_, _, errno := syscall.RawSyscall6(syscall.SYS_WAITID, byPID, uintptr(p.Pid), uintptr(unsafe.Pointer(&info)), options, 0, 0)
	return errno == syscall.ECHILD || info.signal != 0
}
