//go:build amd64 || arm64

package kernel

import (
	"runtime"
	"syscall"
	"time"

	"lightcone/sim"
)

// This file serves the system calls for IDs, clocks and random bytes.

// The numbers of the calls that package syscall lacks on one architecture or both. A call that does not exist gets a
// number that no program uses.
var sysGetrandom, sysTime, sysGetpgrp = func() (getrandom, time, getpgrp uintptr) {
	if runtime.GOARCH == "amd64" {
		return 318, 201, 111
	}
	return 278, ^uintptr(0), ^uintptr(0)
}()

// parentPID is the ID of the parent of every process. The parent never exits.
const parentPID = 1

// processCall serves a system call about the process or its clocks. It returns errUnknown for any other call.
func (p *process) processCall(c *call) (int, error) {
	switch a := c.arg; c.number {
	case syscall.SYS_GETPID, syscall.SYS_GETTID, sysGetpgrp:
		return p.pid, nil
	case syscall.SYS_GETPGID, syscall.SYS_GETSID:
		if a[0] != 0 && int(a[0]) != p.pid {
			return 0, syscall.ESRCH
		}
		return p.pid, nil
	case syscall.SYS_GETPPID:
		return parentPID, nil
	case syscall.SYS_GETUID, syscall.SYS_GETEUID, syscall.SYS_GETGID, syscall.SYS_GETEGID:
		return p.m.user(), nil
	case syscall.SYS_GETRESUID, syscall.SYS_GETRESGID:
		return storeID(p.m.user(), a[:3])
	case syscall.SYS_GETGROUPS:
		if a[0] == 0 {
			return 1, nil
		}
		_, err := storeID(p.m.user(), a[1:2])
		return 1, err
	case sysGetrandom:
		return p.getrandom(a[0], a[1])
	}
	return p.clockCall(c)
}

func storeID(id int, addresses []uintptr) (int, error) {
	for _, addr := range addresses {
		if addr == 0 {
			return 0, syscall.EFAULT
		}
		store(addr, uint32(id))
	}
	return 0, nil
}

func (p *process) getrandom(addr, size uintptr) (int, error) {
	const limit = 1<<25 - 1 // Linux returns no more in one call
	if addr == 0 && size > 0 {
		return 0, syscall.EFAULT
	}
	size = min(size, limit)
	return storeBytes(addr, size, randomBytes(&p.entropy, int(size))), nil
}

// The clocks of clock_gettime(2).
const (
	clockRealtime = iota
	clockMonotonic
	clockProcessCPU
	clockThreadCPU
	clockMonotonicRaw
	clockRealtimeCoarse
	clockMonotonicCoarse
	clockBoottime
	clockRealtimeAlarm
	clockBoottimeAlarm
	_
	clockTAI
)

// readClock returns the time on a clock, in nanoseconds.
func (p *process) readClock(id uintptr) (int64, error) {
	monotonic, wall := Patched.Clocks(p.id)
	switch id {
	case clockRealtime, clockRealtimeCoarse, clockRealtimeAlarm, clockTAI:
		return wall, nil
	case clockMonotonic, clockMonotonicRaw, clockMonotonicCoarse, clockBoottime, clockBoottimeAlarm:
		return monotonic, nil
	case clockProcessCPU, clockThreadCPU: // computation takes no time
		return 0, nil
	}
	return 0, syscall.EINVAL
}

func (p *process) clockCall(c *call) (int, error) {
	_, wall := Patched.Clocks(p.id)
	switch a := c.arg; c.number {
	case syscall.SYS_CLOCK_GETTIME:
		now, err := p.readClock(a[0])
		if err != nil {
			return 0, err
		}
		if a[1] == 0 {
			return 0, syscall.EFAULT
		}
		store(a[1], syscall.NsecToTimespec(now))
	case syscall.SYS_CLOCK_GETRES:
		if _, err := p.readClock(a[0]); err != nil {
			return 0, err
		}
		if a[1] != 0 {
			store(a[1], syscall.Timespec{Nsec: 1})
		}
	case syscall.SYS_GETTIMEOFDAY:
		if a[0] != 0 {
			store(a[0], syscall.Timeval{Sec: wall / 1e9, Usec: wall % 1e9 / 1e3})
		}
	case sysTime:
		if a[0] != 0 {
			store(a[0], wall/1e9)
		}
		return int(wall / 1e9), nil
	case syscall.SYS_NANOSLEEP:
		return 0, p.sleep(c, a[0], 0)
	case syscall.SYS_CLOCK_NANOSLEEP:
		const absolute = 1 // TIMER_ABSTIME
		now, err := p.readClock(a[0])
		if err != nil {
			return 0, err
		}
		if a[1]&absolute == 0 {
			now = 0
		}
		return 0, p.sleep(c, a[2], now)
	case syscall.SYS_SCHED_YIELD:
		c.blocked = true
		p.yield(c.g)
	default:
		return 0, errUnknown
	}
	return 0, nil
}

// sleep blocks a call for the time in the struct timespec at addr, less the time that has already elapsed.
func (p *process) sleep(c *call, addr uintptr, elapsed int64) error {
	const longest = int64(sim.Never) / 2e9 // seconds; keeps the alarm's time from overflowing
	if addr == 0 {
		return syscall.EFAULT
	}
	t := load[syscall.Timespec](addr)
	if t.Sec < 0 || t.Nsec < 0 || t.Nsec >= 1e9 {
		return syscall.EINVAL
	}
	t.Sec = min(t.Sec, longest)
	if d := time.Duration(t.Nano() - elapsed); d > 0 {
		g := c.g
		c.blocked = true
		p.after(p.sinceEvent(d), func() { Patched.Ready(g) })
	}
	return nil
}
