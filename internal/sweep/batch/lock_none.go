//go:build !(darwin || dragonfly || freebsd || illumos || linux || netbsd || openbsd)

package batch

import (
	"errors"
	"os"
)

var errHeld = errors.New("held by another process")

// lockFile does nothing, since this platform has no locks that are released when their process exits.
func lockFile(*os.File) error { return nil }
