//go:build !unix

package group

import (
	"errors"
	"os"

	"lightcone/internal/host"
	"lightcone/internal/host/launch"
)

var errPlatform = errors.New("running a node needs Linux or macOS; on Windows, use WSL")

// TempDir would create a folder for the files of nodes.
func TempDir() (string, error) { return "", errPlatform }

// Shutdown has no groups to kill.
func Shutdown() {}

// Group cannot be started on this platform.
type Group struct{}

// Start returns an error.
func Start(c launch.Command, stdin, stdout, stderr *os.File) (*Group, error) { return nil, errPlatform }

// Close does nothing.
func (*Group) Close() *os.ProcessState { return nil }

// Suspend does nothing.
func (*Group) Suspend(bool) {}

// Usage returns nothing.
func (*Group) Usage() host.Usage { return host.Usage{} }
