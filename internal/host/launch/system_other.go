//go:build !linux || !(amd64 || arm64)

package launch

import (
	"errors"
	"os"
	"syscall"

	"lightcone/internal/host"
)

// Attributes returns the defaults, since only Linux can tie a process to its parent.
func Attributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{} }

// Interrupt interrupts a process.
func Interrupt(p *os.Process) error { return p.Signal(os.Interrupt) }

// MemoryFile returns a new file in memory.
func MemoryFile(string) (*os.File, error) {
	return nil, errors.New("the simulated kernel runs only on Linux")
}

// GroupUsage returns nothing, so a watchdog takes the group to be blocked.
func GroupUsage(int) host.Usage { return host.Usage{} }

// OwnUsage returns nothing, since the simulated kernel runs only on Linux.
func OwnUsage() host.Usage { return host.Usage{} }
