package kernel

import (
	"time"

	"lightcone/sim"
)

// The results of poller requests, as package internal/poll defines them.
const (
	pollOK = iota
	pollClosing
	pollTimeout
	pollNotPollable
)

// direction is the state of Go's network poller for reading or for writing one socket.
type direction struct {
	waiter   uintptr // the goroutine that waits until the socket is ready, or 0
	ready    bool    // the socket became ready while no goroutine was waiting
	closing  bool
	limited  bool // there is a deadline
	deadline sim.Local
	alarm    *alarm // rings at the deadline, while a goroutine waits
}

// poll serves a request of the network poller, and reports whether the goroutine can continue at once.
func (p *process) poll(g uintptr, trap string) bool {
	args := Patched.Args(g)
	fd, mode := int(args[1]), args[2]
	s, ok := p.fds[fd].(*socket)
	if !ok {
		if trap != "poll open" { // package os also tries this on files
			p.foreignFD(g)
		}
		Patched.Answer(g, pollNotPollable, 0)
		return true
	}
	result := uintptr(pollOK)
	for _, d := range []*direction{&s.reading, &s.writing} {
		if mode == 'r' && d != &s.reading || mode == 'w' && d != &s.writing {
			continue
		}
		switch trap {
		case "poll evict":
			d.closing = true
			p.release(d, pollClosing)
		case "poll deadline":
			timeout := time.Duration(args[3])
			d.limited, d.deadline = timeout != 0, p.env.Now()+sim.Local(min(timeout, 1<<62))
			p.armDeadline(d)
		case "poll reset":
			d.ready, result = false, p.pollError(d)
		case "poll wait":
			if result = p.pollError(d); result == pollOK && !d.ready {
				d.waiter = g
				p.armDeadline(d)
				return false
			}
			d.ready = false
		}
	}
	Patched.Answer(g, result, 0)
	return true
}

func (p *process) pollError(d *direction) uintptr {
	switch {
	case d.closing:
		return pollClosing
	case d.limited && d.deadline <= p.env.Now():
		return pollTimeout
	}
	return pollOK
}

// armDeadline makes the waiting goroutine, if any, time out at the deadline.
func (p *process) armDeadline(d *direction) {
	p.alarms.stop(d.alarm)
	switch {
	case d.waiter == 0 || !d.limited:
	case d.deadline <= p.env.Now():
		p.release(d, pollTimeout)
	default:
		d.alarm = p.after(d.deadline.Sub(p.env.Now()), func() { p.release(d, pollTimeout) })
	}
}

// wake signals that a socket is ready.
func (p *process) wake(d *direction) {
	d.ready = d.waiter == 0
	p.release(d, pollOK)
}

// release ends the wait of the waiting goroutine, if any.
func (p *process) release(d *direction, result uintptr) {
	if d.waiter != 0 {
		p.alarms.stop(d.alarm)
		Patched.Answer(d.waiter, result, 0)
		Patched.Ready(d.waiter)
		d.waiter = 0
	}
}

// foreignFD ends the run because a goroutine used a file descriptor that its process did not open.
func (p *process) foreignFD(g uintptr) {
	p.fail(g, Unsupported, "use of a file or connection that was opened by another node, before a crash or outside the "+
		"simulation, for example through a package variable; open it in the node's main function")
}
