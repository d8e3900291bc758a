//go:build !linux && !darwin

package build

import "os"

const (
	shared = iota
	exclusive
	exclusiveIfFree
)

func lock(*os.File, int) bool { return false }
