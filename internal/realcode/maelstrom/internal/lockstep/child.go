package lockstep

import (
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"lightcone/internal/host"
	"lightcone/internal/host/launch"
	"lightcone/internal/host/launch/group"
)

// child is a group of real processes, with pipes to its standard input, output and error.
type child struct {
	group        *group.Group
	in, out, log *os.File
	stderr       tail           // of what was read from log
	copying      sync.WaitGroup // from log to stderr
	closed       bool
	state        *os.ProcessState // set by Close
}

func startChild(argv, env []string, dir string) (*child, error) {
	c := &child{}
	if err := c.start(launch.Command{Argv: argv, Env: append(os.Environ(), env...), Dir: dir}); err != nil {
		c.closePipes()
		return nil, err
	}
	c.copying.Go(func() { _, _ = io.Copy(&c.stderr, c.log) })
	return c, nil
}

func (c *child) start(command launch.Command) (err error) {
	var stdin, stdout, stderr *os.File
	if stdin, c.in, err = os.Pipe(); err != nil {
		return err
	}
	defer stdin.Close()
	if c.out, stdout, err = os.Pipe(); err != nil {
		return err
	}
	defer stdout.Close()
	if c.log, stderr, err = os.Pipe(); err != nil {
		return err
	}
	defer stderr.Close()
	c.group, err = group.Start(command, stdin, stdout, stderr)
	return err
}

func (c *child) closePipes() {
	c.in.Close()
	c.out.Close()
	c.log.Close()
}

// Close implements Node.
func (c *child) Close() []byte {
	if !c.closed {
		c.closed = true
		c.state = c.group.Close()
		_ = c.log.SetDeadline(time.Now().Add(time.Second)) // a process that left the group may hold standard error open
		c.copying.Wait()
		c.closePipes()
	}
	return c.stderr.bytes()
}

// awaitExit gives the child time to exit, since a process closes its files before its exit status is known.
func (c *child) awaitExit() {
	const pause = 20 * time.Millisecond
	for range host.ExitLimit / pause {
		time.Sleep(pause)
		if !c.group.Usage().Busy {
			return
		}
	}
}

// exited returns the failure of a child that has closed its standard output.
func (c *child) exited() *host.Failure {
	const notExecutable, notFound = 126, 127 // see group.Start
	c.awaitExit()
	c.Close()
	switch code := c.state.ExitCode(); code {
	case 0:
		return &host.Failure{Kind: host.Exit, Symptom: "exited with status 0", Detail: "A node must keep reading standard input until it is closed."}
	case -1:
		return &host.Failure{Symptom: fmt.Sprintf("closed its standard output or was killed (%v)", c.state)}
	case notExecutable, notFound:
		return &host.Failure{
			Kind:    host.Exit,
			Symptom: fmt.Sprintf("exited with status %d", code),
			Detail:  "The program, the interpreter in its #! line, or a command that it runs probably cannot be started.",
		}
	default:
		return &host.Failure{Kind: host.Exit, Symptom: fmt.Sprintf("exited with status %d", code), Detail: "It probably crashed."}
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
