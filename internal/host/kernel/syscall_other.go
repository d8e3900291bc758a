//go:build !linux || !(amd64 || arm64)

package kernel

import (
	"errors"
	"io"
	"time"

	"lightcone/internal/host"
)

func (p *process) syscall(uintptr) bool { panic("kernel: system calls are simulated only on Linux") }

func (*process) isSimple(uintptr, string) bool { return false }

type (
	system       struct{}
	addressSpace struct{}
)

func (*process) unmapFiles() {}

func (*process) closeSockets() {}

type osProcess struct{}

func startProcess(*Command, time.Duration) (*osProcess, error) {
	return nil, errors.New("programs run as nodes only on Linux")
}

func (*osProcess) exchange(*request, *reply) error     { return errors.ErrUnsupported }
func (*osProcess) postMortem() (*host.Failure, string) { return nil, "" }
func (*osProcess) close()                              {}

func connectToParent() (io.ReadWriter, error) { return nil, errors.ErrUnsupported }

type placement struct{}

func (*placement) next() int            { return 0 }
func (*placement) borrowThread() func() { return func() {} }
func pinTo(int)                         {}
func (*placement) release()             {}
