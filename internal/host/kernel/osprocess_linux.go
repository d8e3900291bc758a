//go:build amd64 || arm64

package kernel

import (
	"cmp"
	"io"
	"runtime"
	"syscall"
	"time"
	"unsafe"

	"lightcone/internal/host"
	"lightcone/internal/host/launch"
)

// This file connects real child processes to their parent, which watches them while it waits.

// mailboxFD is the child's descriptor of the mailbox.
const mailboxFD = 3

// deathCheckInterval is the real time after which a waiting parent checks whether its child is still alive.
const deathCheckInterval = 10 * time.Millisecond

// watchEvery is the number of events between two looks at a child that replies quickly, but may grow.
const watchEvery = 4096

// osProcess is a child process.
type osProcess struct {
	*launch.Process
	mailbox *mailboxEnd
	wire    *wire

	events   int64
	watchdog host.Watchdog
	watchAt  time.Duration // the realTime of the next look at the child; 0 until this event has been slow
	overuse  *host.Failure // the limit that the child has exceeded, or nil
}

func startProcess(c *Command, spinLimit time.Duration) (*osProcess, error) {
	file, err := newMailboxFile()
	if err != nil {
		return nil, err
	}
	p := &osProcess{watchdog: host.Watchdog{Spin: spinLimit}}
	if p.mailbox, err = openMailbox(file.Fd(), parentsTurn, childsTurn); err != nil {
		file.Close()
		return nil, err
	}
	if p.Process, err = launch.Start(c.Real, nil, file); err != nil {
		p.mailbox.close()
		return nil, err
	}
	p.mailbox.wait = p.awaitChild
	p.wire = newWire(p.mailbox)
	return p, nil
}

// exchange sends a request and waits for the reply. After an error, postMortem says what has happened.
func (p *osProcess) exchange(q *request, r *reply) error {
	if p.events++; p.events%watchEvery == 0 && !p.withinLimits() {
		return p.overuse
	}
	p.watchAt = 0
	if err := p.wire.sendRequest(q); err != nil {
		return err
	}
	return p.wire.receiveReply(r)
}

// awaitChild sleeps for a while, and reports false if the child has died or exceeded a limit.
func (p *osProcess) awaitChild() bool {
	timeout := syscall.NsecToTimespec(int64(deathCheckInterval))
	if errno := p.mailbox.sleep(&timeout); errno == 0 || errno == syscall.EAGAIN {
		return true
	}
	runtime.Gosched() // a signal may have asked for the P
	if p.HasEnded() {
		return false
	}
	now := realTime()
	if now < p.watchAt {
		return true
	}
	isFirst := p.watchAt == 0
	p.watchAt = now + host.WatchInterval
	return isFirst || p.withinLimits()
}

// realTime reads the monotonic clock of the machine. Package time may give the host the simulated one.
func realTime() time.Duration {
	const monotonic = 1
	var now syscall.Timespec
	syscall.RawSyscall(syscall.SYS_CLOCK_GETTIME, monotonic, uintptr(unsafe.Pointer(&now)), 0)
	return time.Duration(now.Nano())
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

// awaitExit gives a dying child some time to print its stacks.
func (p *osProcess) awaitExit() {
	pause := syscall.NsecToTimespec(int64(deathCheckInterval))
	for end := realTime() + host.ExitLimit; !p.HasEnded() && realTime() < end; {
		syscall.Nanosleep(&pause, nil)
	}
}

func (p *osProcess) close() launch.Exit {
	defer p.mailbox.close() // that also ends a child that an emulator has started in another process
	p.Kill()
	return p.Wait()
}

// connectToParent returns the child's end of the mailbox.
func connectToParent() (io.ReadWriter, error) {
	end, err := openMailbox(mailboxFD, childsTurn, parentsTurn)
	if err != nil {
		return nil, err
	}
	// launch.Attributes asks for the same, but an emulator may have forked since.
	syscall.RawSyscall(syscall.SYS_PRCTL, syscall.PR_SET_PDEATHSIG, uintptr(syscall.SIGKILL), 0)
	end.wait = func() bool {
		end.sleep(nil)
		return true // Linux kills the child if its parent dies
	}
	return end, nil
}
