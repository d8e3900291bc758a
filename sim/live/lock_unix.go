//go:build darwin || dragonfly || freebsd || linux || netbsd || openbsd

package live

import (
	"errors"
	"fmt"
	"os"
	"syscall"
)

// lockDir opens a directory, and keeps other nodes out of it until it is closed.
func lockDir(path string) (*os.File, error) {
	dir, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	switch err := syscall.Flock(int(dir.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); {
	case errors.Is(err, syscall.EWOULDBLOCK):
		return dir, fmt.Errorf("%s is in use by a running node; give each node its own directory", path)
	case err != nil:
		return dir, fmt.Errorf("locking %s: %w", path, err)
	}
	return dir, nil
}
