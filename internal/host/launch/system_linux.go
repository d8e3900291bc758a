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

func memoryFile(name string) (*os.File, error) {
	fd, errno := MemoryFD(name)
	if errno != 0 {
		return nil, os.NewSyscallError("memfd_create", errno)
	}
	return os.NewFile(fd, name), nil
}
