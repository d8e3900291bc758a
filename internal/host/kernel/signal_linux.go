//go:build amd64 || arm64

package kernel

import (
	"errors"
	"fmt"
	"syscall"

	"lightcone/internal/host"
)

// lastSignal is the highest number of a signal.
const lastSignal = 64

// resetSignal is the one use of rt_sigaction(2) that is simulated: restoring a signal's default action. etcd does that after
// its SIGTERM handler, so that it can end itself with the same signal.
func (p *process) resetSignal(number, action, old uintptr) error {
	const sigDfl = 0
	if action == 0 || old != 0 || load[uintptr](action) != sigDfl {
		return errUnknown
	}
	if s := syscall.Signal(number); number == 0 || number > lastSignal || s == syscall.SIGKILL || s == syscall.SIGSTOP {
		return syscall.EINVAL
	}
	p.defaultSignals |= 1 << (number - 1)
	return nil
}

// signal is kill(2). Programs also use it to ask whether the process in a PID file is still running.
func (p *process) signal(g uintptr, pid int, number uintptr) error {
	deliver := p.m.cfg.Signal
	s := syscall.Signal(number)
	switch {
	case pid == parentPID && number == 0:
		return nil
	case pid == parentPID:
		return errors.New("sending a signal to the parent process is not simulated")
	case pid > 0 && pid != p.pid:
		return syscall.ESRCH
	case number == 0:
		return nil
	case deliver == nil:
		return errors.New("sending a signal is not simulated")
	case number > lastSignal:
		return syscall.EINVAL
	case pid != 0 && pid != p.pid && pid != -p.pid:
		return syscall.ESRCH
	case p.defaultSignals&(1<<(number-1)) != 0:
	case s != syscall.SIGKILL && s != syscall.SIGSTOP && deliver(g, uint32(number)):
		return nil
	}
	if s == syscall.SIGSTOP || s == syscall.SIGTSTP || s == syscall.SIGTTIN || s == syscall.SIGTTOU {
		return errors.New("stopping the process with a signal is not simulated")
	}
	switch s { // what a Go program does by default; see package os/signal
	case syscall.SIGKILL, syscall.SIGHUP, syscall.SIGINT, syscall.SIGTERM, syscall.SIGQUIT, syscall.SIGILL, syscall.SIGTRAP,
		syscall.SIGABRT, syscall.SIGSTKFLT, syscall.SIGSYS, syscall.SIGBUS, syscall.SIGFPE, syscall.SIGSEGV:
		text := fmt.Sprintf("the process was killed by signal %d (%v), which it sent to itself", number, s)
		if p.m.parent != nil {
			p.exit(g, ending{Status: killedBySignal + int(number), Reason: text})
		} else {
			p.fail(g, host.Killed, text)
		}
	}
	return nil
}
