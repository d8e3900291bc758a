//go:build linux || darwin

package build

import (
	"os"
	"syscall"
)

// The ways to lock a file.
const (
	shared          = syscall.LOCK_SH
	exclusive       = syscall.LOCK_EX
	exclusiveIfFree = syscall.LOCK_EX | syscall.LOCK_NB
)

// lock locks a file until it is closed, and reports whether it has.
func lock(f *os.File, how int) bool {
	for {
		if err := syscall.Flock(int(f.Fd()), how); err != syscall.EINTR {
			return err == nil
		}
	}
}
