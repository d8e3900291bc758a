//go:build unix

package retest

import (
	"os"
	"syscall"
)

// replaceProcess keeps the process ID, so signals and the timeout of go test reach the new binary.
func replaceProcess(binary string, args []string) error {
	err := syscall.Exec(binary, append([]string{binary}, args...), environment)
	return &os.PathError{Op: "exec", Path: binary, Err: err}
}
