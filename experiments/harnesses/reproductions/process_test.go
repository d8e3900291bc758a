//go:build linux

package reproductions

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

// A process is a server that can be stopped, and started again with the same arguments.
type process struct {
	name   string
	binary string
	args   []string
	starts int

	// These fields describe the latest start.
	cmd     *exec.Cmd
	logFile string
	done    chan struct{} // closed when the server has exited
}

// start runs the server until it is stopped or the test ends.
func (p *process) start(t *testing.T) {
	t.Helper()
	p.starts++
	p.logFile = filepath.Join(t.ArtifactDir(), fmt.Sprintf("%s.%d.log", p.name, p.starts))
	output, err := os.Create(p.logFile)
	check(t, err)
	defer output.Close()

	p.cmd = exec.Command(p.binary, p.args...)
	p.cmd.Stdout = output
	p.cmd.Stderr = output
	// Cleanups do not run if the test binary times out or is killed.
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	check(t, p.cmd.Start())

	p.done = make(chan struct{})
	go func() {
		_ = p.cmd.Wait() // an exit by a signal is expected
		close(p.done)
	}()
	t.Cleanup(func() { p.stop(t, syscall.SIGKILL) })
}

// stop sends a signal, and waits until the server has exited.
func (p *process) stop(t *testing.T, signal syscall.Signal) {
	t.Helper()
	_ = p.cmd.Process.Signal(signal) // the server may have exited already
	select {
	case <-p.done:
	case <-time.After(patience):
		t.Fatalf("%s did not exit within %v", p.name, patience)
	}
}

func (p *process) exited() bool {
	select {
	case <-p.done:
		return true
	default:
		return false
	}
}

// log returns the server's output since its latest start.
func (p *process) log(t *testing.T) string {
	t.Helper()
	output, err := os.ReadFile(p.logFile)
	check(t, err)
	return string(output)
}

func (p *process) logged(t *testing.T, text string) bool {
	t.Helper()
	return strings.Contains(p.log(t), text)
}

// Ports stay below Linux's ephemeral range, so that no outgoing connection takes the port of a stopped server.
const firstEphemeralPort = 32768

// nextPort depends on the process ID to keep concurrent test binaries apart.
var nextPort = 10000 + os.Getpid()%100*100

// freeAddress returns an unused address on 127.0.0.1.
func freeAddress(t *testing.T) string {
	t.Helper()
	for nextPort < firstEphemeralPort {
		address := fmt.Sprintf("127.0.0.1:%d", nextPort)
		nextPort++
		if listener, err := net.Listen("tcp", address); err == nil {
			check(t, listener.Close())
			return address
		}
	}
	t.Fatal("no free port on 127.0.0.1")
	return ""
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// fileSize returns 0 for a missing file.
func fileSize(path string) int64 {
	file, err := os.Stat(path)
	if err != nil {
		return 0
	}
	return file.Size()
}
