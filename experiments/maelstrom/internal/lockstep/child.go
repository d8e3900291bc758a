package lockstep

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"sync"
	"time"

	"lightcone/internal/host"
)

// child is an operating-system process with pipes to its standard input and output.
type child struct {
	cmd     *exec.Cmd
	in, out *os.File
	stderr  tail
	closed  bool
}

func startChild(argv, env []string, dir string) (*child, error) {
	stdin, in, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer stdin.Close()
	out, stdout, err := os.Pipe()
	if err != nil {
		return nil, errors.Join(err, in.Close())
	}
	defer stdout.Close()
	c := &child{cmd: exec.Command(argv[0], argv[1:]...), in: in, out: out}
	c.cmd.Dir, c.cmd.Env = dir, append(os.Environ(), env...)
	c.cmd.Stdin, c.cmd.Stdout, c.cmd.Stderr = stdin, stdout, &c.stderr
	c.cmd.WaitDelay = time.Second // a process that left the group may hold standard error open
	if err := startGroup(c.cmd); err != nil {
		return nil, errors.Join(err, in.Close(), out.Close())
	}
	return c, nil
}

// Close implements Node.
func (c *child) Close() []byte {
	if !c.closed {
		c.closed = true
		killGroup(c.cmd)
		_ = c.cmd.Wait() // exited reads the status
		c.in.Close()
		c.out.Close()
	}
	return c.stderr.bytes()
}

// exited returns the failure of a child that has closed its standard output.
func (c *child) exited() *host.Failure {
	time.Sleep(20 * time.Millisecond) // a process closes its files before its exit status is known
	c.Close()
	switch code := c.cmd.ProcessState.ExitCode(); code {
	case 0:
		return &host.Failure{Symptom: "exited with status 0", Detail: "A node must keep reading standard input until it is closed."}
	case -1:
		return &host.Failure{Symptom: fmt.Sprintf("closed its standard output or was killed (%v)", c.cmd.ProcessState)}
	default:
		return &host.Failure{Symptom: fmt.Sprintf("exited with status %d", code), Detail: "It probably crashed."}
	}
}

// tail is a writer that keeps the last stderrBytes.
type tail struct {
	mu   sync.Mutex
	data []byte
}

func (t *tail) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.data = append(t.data, p...)
	if len(t.data) > 2*stderrBytes {
		t.data = append(t.data[:0], t.data[len(t.data)-stderrBytes:]...)
	}
	return len(p), nil
}

func (t *tail) bytes() []byte {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.data[max(0, len(t.data)-stderrBytes):]
}
