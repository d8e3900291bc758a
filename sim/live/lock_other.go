//go:build !(darwin || dragonfly || freebsd || linux || netbsd || openbsd)

package live

import (
	"errors"
	"os"
)

func lockDir(string) (*os.File, error) {
	return nil, errors.New("a node needs Linux, macOS or BSD, to lock and sync its directory")
}
