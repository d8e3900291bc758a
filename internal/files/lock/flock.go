//go:build darwin || dragonfly || freebsd || illumos || linux || netbsd || openbsd

package lock

import (
	"os"
	"syscall"
)

// Exclusive waits for a lock that no other process shares.
func Exclusive(f *os.File) error { return flock(f, syscall.LOCK_EX) }

// TryExclusive is like Exclusive, but returns ErrHeld instead of waiting.
func TryExclusive(f *os.File) error { return flock(f, syscall.LOCK_EX|syscall.LOCK_NB) }

// Shared waits for a lock that keeps other processes from getting an exclusive one.
func Shared(f *os.File) error { return flock(f, syscall.LOCK_SH) }

func flock(f *os.File, how int) error {
	for {
		switch err := syscall.Flock(int(f.Fd()), how); err {
		case syscall.EINTR:
		case syscall.EWOULDBLOCK:
			return ErrHeld
		case syscall.ENOSYS, syscall.ENOTSUP, syscall.ENOLCK:
			return ErrUnsupported
		default:
			return err
		}
	}
}
