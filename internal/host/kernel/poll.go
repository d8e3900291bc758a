package kernel

import (
	"slices"
	"time"

	"lightcone/internal/host"
	"lightcone/sim"
)

// The results of poller requests, as package internal/poll defines them.
const (
	pollOK = iota
	pollClosing
	pollTimeout
	pollNotPollable
)

// watcher is the state of Go's network poller for one descriptor.
type watcher struct {
	socket           *socket
	reading, writing direction
}

// direction is a watcher's state for reading or for writing.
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
	if trap == "poll open" {
		Patched.Answer(g, p.watch(fd), 0)
		return true
	}
	w := p.watchers[fd]
	if w == nil {
		p.foreignFD(g)
		Patched.Answer(g, pollNotPollable, 0)
		return true
	}
	result := uintptr(pollOK)
	for _, d := range []*direction{&w.reading, &w.writing} {
		if mode == 'r' && d != &w.reading || mode == 'w' && d != &w.writing {
			continue
		}
		switch trap {
		case "poll evict":
			d.closing = true
			p.release(d, pollClosing)
		case "poll deadline":
			timeout := time.Duration(args[3])
			d.limited, d.deadline = timeout != 0, p.env.Now()+sim.Local(p.sinceEvent(timeout))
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

// watch adds a descriptor to the poller. Package os also tries that with files.
func (p *process) watch(fd int) uintptr {
	s, ok := p.fds[fd].(*socket)
	if !ok {
		return pollNotPollable
	}
	w := &watcher{socket: s}
	// Package net starts to watch after it has called connect, which may have finished by then.
	w.writing.ready = s.stream != nil && (!s.stream.connecting || s.stream.err != nil)
	if p.watchers == nil {
		p.watchers = map[int]*watcher{}
	}
	p.watchers[fd] = w
	s.watchers = append(s.watchers, w)
	return pollOK
}

// unwatch removes a closed descriptor from the poller. If it was closed behind the back of its os.File or net.Conn, the
// watcher stays for their requests, but is never ready.
func (p *process) unwatch(fd int) {
	w := p.watchers[fd]
	if w == nil {
		return
	}
	w.socket.watchers = slices.DeleteFunc(w.socket.watchers, func(other *watcher) bool { return other == w })
	if w.reading.closing {
		delete(p.watchers, fd)
	}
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

// wakeReaders signals that reading from a socket, or accepting, may no longer block.
func (p *process) wakeReaders(s *socket) {
	for _, w := range s.watchers {
		p.wake(&w.reading)
	}
	p.retryBlockedCalls()
}

// wakeWriters signals that writing to a socket, or connecting, may no longer block.
func (p *process) wakeWriters(s *socket) {
	for _, w := range s.watchers {
		p.wake(&w.writing)
	}
	p.retryBlockedCalls()
}

// blockedCall is a system call that waits on a blocking socket.
type blockedCall struct {
	socket *socket
	try    func() // makes the call again, and removes it from the blocked calls if it finishes
}

// retryBlockedCalls makes all blocked calls again, once the current change to the sockets is complete. Few programs
// have any, so there is no wait queue for each socket.
func (p *process) retryBlockedCalls() {
	if len(p.blockedCalls) == 0 || p.retry.pending() {
		return
	}
	p.retry = p.after(0, func() {
		for _, c := range slices.Clone(p.blockedCalls) {
			c.try()
		}
	})
}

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
	p.fail(g, host.Unsupported, "use of a file or connection that was opened by another node, before a crash or outside the "+
		"simulation, for example through a package variable; open it in the node's main function")
}
