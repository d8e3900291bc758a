//go:build amd64 || arm64

package kernel

import (
	"cmp"
	"io"
	"os"
	"runtime"
	"syscall"
	"time"
	"unsafe"

	"lightcone/internal/host"
	"lightcone/internal/host/launch"
)

// This file connects real child processes to their parent, which watches them while it waits.

// The child's ends of its two pipes. A socket would wake its reader for nothing whenever the other side reads.
const (
	requestFD = 3
	replyFD   = 4
)

// watchEvery is the number of events between two looks at a child that replies quickly, but may grow.
const watchEvery = 4096

// osProcess is a child process.
type osProcess struct {
	*launch.Process
	requests int // the parent's ends of the pipes
	replies  int
	wire     *wire

	events   int64
	watchdog host.Watchdog
	overuse  *host.Failure // the limit that the child has exceeded, or nil
}

func startProcess(c *Command, spinLimit time.Duration) (*osProcess, error) {
	down := []int{-1, -1}
	up := []int{-1, -1}
	if err := syscall.Pipe2(down, syscall.O_CLOEXEC); err != nil {
		return nil, err
	}
	p := &osProcess{requests: down[1], replies: -1, watchdog: host.Watchdog{Spin: spinLimit}}
	p.wire = newWire(p)
	requests := os.NewFile(uintptr(down[0]), "requests")
	defer requests.Close()
	err := syscall.Pipe2(up, syscall.O_CLOEXEC)
	if err == nil {
		p.replies = up[0]
		p.Process, err = launch.Start(c.Real, nil, requests, os.NewFile(uintptr(up[1]), "replies"))
	}
	if err != nil {
		p.closePipes()
		return nil, err
	}
	return p, nil
}

// exchange sends a request and waits for the reply. After an error, postMortem says what has happened.
func (p *osProcess) exchange(q *request, r *reply) error {
	if p.events++; p.events%watchEvery == 0 && !p.withinLimits() {
		return p.overuse
	}
	if err := p.wire.sendRequest(q); err != nil {
		return err
	}
	return p.wire.receiveReply(r)
}

// Write implements io.Writer.
func (p *osProcess) Write(b []byte) (int, error) {
	for done := 0; done < len(b); {
		n, errno := transfer(syscall.SYS_WRITE, p.requests, b[done:])
		if errno != 0 {
			return done, errno
		}
		done += n
	}
	return len(b), nil
}

// Read implements io.Reader. It watches the child while it waits.
func (p *osProcess) Read(b []byte) (int, error) {
	for !p.awaitReply() {
		if !p.withinLimits() {
			return 0, io.EOF
		}
	}
	switch n, errno := transfer(syscall.SYS_READ, p.replies, b); {
	case errno != 0:
		return 0, errno
	case n == 0:
		return 0, io.EOF
	default:
		return n, nil
	}
}

// awaitReply reports whether the child has written something, or closed its pipe, within host.WatchInterval.
//
// It keeps its P, as if it did the child's work. An ordinary system call would have the runtime's monitor thread take
// the P away, and wake every 20 µs for the rest of the run. The signal that preempts goroutines interrupts ppoll too.
func (p *osProcess) awaitReply() bool {
	const readable = 1 // POLLIN
	watched := struct {
		fd              int32
		events, revents int16
	}{fd: int32(p.replies), events: readable}
	left := syscall.NsecToTimespec(int64(host.WatchInterval)) // Linux counts it down
	for {
		n, _, errno := syscall.RawSyscall6(syscall.SYS_PPOLL, uintptr(unsafe.Pointer(&watched)), 1, uintptr(unsafe.Pointer(&left)), 0, 0, 0)
		if errno != syscall.EINTR {
			return n != 0
		}
		runtime.Gosched()
	}
}

func (p *osProcess) withinLimits() bool {
	p.overuse = p.watchdog.Check(p.events, p.Usage())
	return p.overuse == nil
}

// postMortem closes a child that has died or exceeded a limit. It returns what happened, and what the runtime printed.
func (p *osProcess) postMortem() (f *host.Failure, output string) {
	if p.overuse != nil {
		p.Signal(syscall.SIGABRT) // the runtime prints its stacks, unless the program handles the signal
	}
	p.awaitExit()
	exit := p.close()
	return cmp.Or(p.overuse, exit.Failure()), exit.Output
}

// awaitExit gives a dying child some time to close its pipe.
func (p *osProcess) awaitExit() {
	rest := make([]byte, 64<<10)
	for waited := time.Duration(0); waited < host.ExitLimit; {
		if !p.awaitReply() {
			waited += host.WatchInterval
		} else if n, _ := transfer(syscall.SYS_READ, p.replies, rest); n == 0 {
			return
		}
	}
}

func (p *osProcess) close() launch.Exit {
	defer p.closePipes()
	p.Kill()
	return p.Wait()
}

func (p *osProcess) closePipes() {
	syscall.Close(p.requests)
	syscall.Close(p.replies)
}

// parentPipes is the child's end of the pipes. It exits if the parent is gone.
type parentPipes struct{}

// Read implements io.Reader.
func (parentPipes) Read(b []byte) (int, error) {
	n, _ := transfer(syscall.SYS_READ, requestFD, b)
	if n == 0 {
		syscall.Exit(1)
	}
	return n, nil
}

// Write implements io.Writer.
func (parentPipes) Write(b []byte) (int, error) {
	for done := 0; done < len(b); {
		n, errno := transfer(syscall.SYS_WRITE, replyFD, b[done:])
		if errno != 0 {
			syscall.Exit(1)
		}
		done += n
	}
	return len(b), nil
}

// transfer reads or writes some bytes. It bypasses the scheduler, since the other side is waiting for them or has
// nothing else to do.
func transfer(call uintptr, fd int, b []byte) (int, syscall.Errno) {
	for {
		n, _, errno := syscall.RawSyscall(call, uintptr(fd), uintptr(unsafe.Pointer(&b[0])), uintptr(len(b)))
		if errno == 0 {
			return int(n), 0
		}
		if errno != syscall.EINTR {
			return 0, errno
		}
	}
}
