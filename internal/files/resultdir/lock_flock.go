//go:build darwin || dragonfly || freebsd || illumos || linux || netbsd || openbsd

package resultdir

import (
	"os"
	"syscall"
)

// lock waits until no other process inspects or replaces results in the folder parent. It locks that folder itself, so no
// file is left behind. If the folder is missing or its file system has no such locks, the caller goes on without one.
func lock(parent string) (unlock func()) {
	f, err := os.Open(parent)
	if err != nil {
		return func() {}
	}
	for syscall.Flock(int(f.Fd()), syscall.LOCK_EX) == syscall.EINTR {
	}
	return func() { _ = f.Close() }
}
