//go:build amd64 || arm64

package kernel

import (
	"runtime"
	"syscall"
	"time"
)

// Recent system calls, which have the same numbers on all architectures.
const (
	sysIOUringSetup = 425
	sysPidfdOpen    = 434
	sysOpenat2      = 437
)

// systemCall serves a system call about the machine, or about the settings of the process.
func (p *process) systemCall(c *call) (int, error) {
	switch a := c.arg; c.number {
	case syscall.SYS_UNAME:
		p.storeUname(a[0])
	case syscall.SYS_SYSINFO:
		uptime := int64(time.Duration(p.m.view.Now()) / time.Second)
		store(a[0], syscall.Sysinfo_t{Uptime: uptime, Totalram: memorySize, Freeram: memorySize / 2, Procs: 1, Unit: 1})
	case syscall.SYS_GETRLIMIT:
		return 0, p.limit(int(a[0]), 0, a[1])
	case syscall.SYS_SETRLIMIT:
		return 0, p.limit(int(a[0]), a[1], 0)
	case syscall.SYS_PRLIMIT64:
		return 0, p.limit(int(a[1]), a[2], a[3])
	case syscall.SYS_GETRUSAGE:
		store(a[1], syscall.Rusage{}) // computation takes no time
	case syscall.SYS_UMASK:
		old := 0o777 &^ p.masked(0o777)
		p.umask = new(uint32(a[0]) & 0o777)
		return int(old), nil
	case syscall.SYS_GETPRIORITY:
		return 20 - p.nice, nil
	case syscall.SYS_SETPRIORITY:
		p.nice = min(max(int(int32(a[2])), -20), 19)
	case syscall.SYS_SCHED_GETAFFINITY:
		return storeBytes(a[2], a[1], []byte{1<<processors - 1, 0, 0, 0, 0, 0, 0, 0}), nil
	case syscall.SYS_SCHED_SETAFFINITY, syscall.SYS_IOPRIO_SET:
	case syscall.SYS_PRCTL:
		if a[0] != syscall.PR_SET_NAME && a[0] != syscall.PR_SET_DUMPABLE && a[0] != syscall.PR_SET_PDEATHSIG {
			return 0, syscall.EINVAL // as from a kernel without that option
		}
	case sysPidfdOpen, sysOpenat2, sysIOUringSetup:
		return 0, syscall.ENOSYS // as on an older kernel; programs fall back to other calls
	case syscall.SYS_KILL, syscall.SYS_TKILL:
		return 0, p.signal(c.g, int(int32(a[0])), a[1])
	case syscall.SYS_RT_SIGACTION:
		return 0, p.resetSignal(a[0], a[1], a[2])
	case syscall.SYS_TGKILL:
		return 0, p.signal(c.g, int(int32(a[1])), a[2])
	default:
		return 0, errUnknown
	}
	return 0, nil
}

func (p *process) storeUname(addr uintptr) {
	const size = 65 // of each field of a struct utsname
	machine := map[string]string{"amd64": "x86_64", "arm64": "aarch64"}[runtime.GOARCH]
	for i, text := range []string{"Linux", p.node.program.Name, "6.1.0", "#1 SMP", machine, "(none)"} {
		var field [size]byte
		copy(field[:size-1], text)
		store(addr+uintptr(i*size), field)
	}
}

const defaultUmask = 0o022

// masked applies the umask to the permissions of a new file.
func (p *process) masked(perm uint32) uint32 {
	if p.umask == nil {
		return perm &^ defaultUmask
	}
	return perm &^ *p.umask
}

// limit is prlimit(2) for the process itself. Either address may be 0. Limits are stored, but not enforced.
func (p *process) limit(resource int, next, previous uintptr) error {
	const resources, unlimited = 16, ^uint64(0)
	if resource < 0 || resource >= resources {
		return syscall.EINVAL
	}
	current, changed := p.limits[resource]
	if !changed {
		current = syscall.Rlimit{Cur: unlimited, Max: unlimited}
		if resource == syscall.RLIMIT_NOFILE {
			current = syscall.Rlimit{Cur: 1 << 20, Max: 1 << 20}
		}
	}
	if next != 0 {
		l := load[syscall.Rlimit](next)
		if l.Cur > l.Max {
			return syscall.EINVAL
		}
		if p.limits == nil {
			p.limits = map[int]syscall.Rlimit{}
		}
		p.limits[resource] = l
	}
	if previous != 0 {
		store(previous, current)
	}
	return nil
}
