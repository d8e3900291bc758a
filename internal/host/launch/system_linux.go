//go:build amd64 || arm64

package launch

import (
	"bytes"
	"fmt"
	"os"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"time"
	"unsafe"

	"lightcone/internal/host"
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

// Usage returns what a process has used, from /proc/PID/stat; see proc_pid_stat(5).
func (p *Process) Usage() host.Usage {
	const state, userTime, systemTime, resident = 3, 14, 15, 24 // the numbers of fields
	const tick = 10 * time.Millisecond
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", p.Pid))
	fields := strings.Fields(string(text[bytes.LastIndexByte(text, ')')+1:]))
	if len(fields) <= resident-state {
		return host.Usage{Busy: true}
	}
	number := func(field int) int64 {
		n, _ := strconv.ParseInt(fields[field-state], 10, 64)
		return n
	}
	return host.Usage{
		CPU:    time.Duration(number(userTime)+number(systemTime)) * tick,
		Memory: number(resident) * int64(os.Getpagesize()),
		Busy:   fields[0] != "S",
	}
}

// OwnUsage returns the CPU time and the peak memory of this process. It takes no lock that simulated code could hold.
func OwnUsage() host.Usage {
	var u syscall.Rusage
	syscall.Getrusage(syscall.RUSAGE_SELF, &u)
	return host.Usage{CPU: time.Duration(u.Utime.Nano() + u.Stime.Nano()), Memory: u.Maxrss << 10}
}
