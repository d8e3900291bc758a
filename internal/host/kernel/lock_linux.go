//go:build amd64 || arm64

package kernel

import (
	"io"
	"math"
	"slices"
	"syscall"

	"lightcone/internal/host/simfs"
)

// The commands of fcntl for open file description locks.
const (
	getOpenFileLock   = 36
	setOpenFileLock   = 37
	awaitOpenFileLock = 38
)

// lockRequest is a goroutine that waits for a file lock.
type lockRequest struct {
	g   uintptr
	try func() error
}

// lock calls try, which takes or releases a file lock. If the lock is not available and wait is set, the goroutine blocks
// until it is.
func (p *process) lock(c *call, wait bool, try func() error) error {
	err := try()
	p.grantLocks() // even a failed conversion releases a lock
	if err == syscall.EWOULDBLOCK && wait {
		p.waiting = append(p.waiting, lockRequest{c.g, try})
		c.blocked = true
	}
	return err
}

// grantLocks wakes the goroutines whose file locks have become available.
func (p *process) grantLocks() {
	before := len(p.waiting)
	p.waiting = slices.DeleteFunc(p.waiting, func(r lockRequest) bool {
		err := r.try()
		if err == syscall.EWOULDBLOCK {
			return false
		}
		if errno, failed := err.(syscall.Errno); failed {
			Patched.Answer(r.g, ^uintptr(0), uintptr(errno))
		} else {
			Patched.Answer(r.g, 0, 0)
		}
		Patched.Ready(r.g)
		return true
	})
	if len(p.waiting) < before { // a granted request may have weakened a lock that an earlier one waits for
		p.grantLocks()
	}
}

// recordLock serves the commands of fcntl that take a struct flock.
func (p *process) recordLock(c *call, f *simfs.File) error {
	command := c.arg[1]
	request := load[syscall.Flock_t](c.arg[2])
	l, err := lockOf(request, f)
	if err != nil {
		return err
	}
	l.OfProcess = command < getOpenFileLock
	asks := command == syscall.F_GETLK || command == getOpenFileLock
	switch {
	case !l.OfProcess && request.Pid != 0, asks && request.Type == syscall.F_UNLCK:
		return syscall.EINVAL
	case asks:
		store(c.arg[2], p.describeConflict(f, l, request))
		return nil
	}
	return p.lock(c, command == syscall.F_SETLKW || command == awaitOpenFileLock, func() error {
		if request.Type == syscall.F_UNLCK {
			f.UnlockRecord(l)
			return nil
		}
		return f.LockRecord(l)
	})
}

// lockOf returns the range and the mode of a request.
func lockOf(request syscall.Flock_t, f *simfs.File) (l simfs.RecordLock, err error) {
	l.Exclusive = request.Type == syscall.F_WRLCK
	l.Start = request.Start
	switch request.Whence {
	case io.SeekStart:
	case io.SeekCurrent:
		position, _ := f.Seek(0, io.SeekCurrent) // the file is open
		l.Start += position
	case io.SeekEnd:
		l.Start += f.Stat().Size
	default:
		return l, syscall.EINVAL
	}
	switch {
	case request.Len == 0:
		l.End = math.MaxInt64
	case request.Len > 0:
		l.End = l.Start + min(request.Len, math.MaxInt64-max(l.Start, 0))
	default:
		l.End = l.Start
		l.Start += request.Len
	}
	if l.Start < 0 || request.Type < syscall.F_RDLCK || request.Type > syscall.F_UNLCK {
		return l, syscall.EINVAL
	}
	return l, nil
}

// describeConflict returns the result of F_GETLK.
func (p *process) describeConflict(f *simfs.File, l simfs.RecordLock, request syscall.Flock_t) syscall.Flock_t {
	held, blocked := f.Conflict(l)
	if !blocked {
		request.Type = syscall.F_UNLCK
		return request
	}
	result := syscall.Flock_t{Type: syscall.F_RDLCK, Start: held.Start, Pid: -1}
	if held.Exclusive {
		result.Type = syscall.F_WRLCK
	}
	if held.End != math.MaxInt64 {
		result.Len = held.End - held.Start
	}
	if held.OfProcess {
		result.Pid = int32(p.pid)
	}
	return result
}
