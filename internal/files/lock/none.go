//go:build !(darwin || dragonfly || freebsd || illumos || linux || netbsd || openbsd)

package lock

import "os"

// This platform has no locks that end with their process.

func Exclusive(*os.File) error    { return ErrUnsupported }
func TryExclusive(*os.File) error { return ErrUnsupported }
func Shared(*os.File) error       { return ErrUnsupported }
