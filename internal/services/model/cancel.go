package services

import (
	"maps"

	"lightcone/sim"
)

// Cancellation follows gRPC. A caller tells the callee about each attempt that it no longer waits for. The callee drops
// the request if it is still queued, and cancels the request's own calls in turn. Processing that has begun runs to its
// end unless the service is Interruptible.

// canceled is how a request ends when its caller cancels it. It is neither a success nor an error, so no Tally counts it.
const canceled = outcomes

// refs is an immutable list of the calls of a task or the attempts of a call, including those that have ended.
type refs struct {
	ref
	to   sim.NodeID // for an attempt: the instance
	rest *refs
}

// includes reports whether one of the attempts went to an instance.
func (l *refs) includes(id sim.NodeID) bool { return l != nil && (l.to == id || l.rest.includes(id)) }

// without returns the list without the attempts that went to an instance.
func (l *refs) without(id sim.NodeID) *refs {
	switch {
	case l == nil:
		return nil
	case l.to == id:
		return l.rest.without(id)
	}
	if rest := l.rest.without(id); rest != l.rest {
		return &refs{l.ref, l.to, rest}
	}
	return l
}

// track adds an attempt to a call's list. Attempts that have ended matter only to Avoid, and only once per instance, so
// unlimited retries do not make the list grow.
func (c *callState) track(attempt ref, to sim.NodeID, hedge bool) {
	switch {
	case hedge:
	case c.edge.Avoid:
		c.attempts = c.attempts.without(to)
	default:
		c.attempts = nil
	}
	c.attempts = &refs{attempt, to, c.attempts}
}

// abandon cancels those calls of a task that are still in flight and that which selects.
func (p *instance) abandon(calls *refs, which func(*callState) bool) {
	for ; calls != nil; calls = calls.rest {
		if c := p.calls.find(calls.ref); c != nil && !c.is.over && which(&c.is) {
			p.cancelCall(c)
		}
	}
}

func cancelable(c *callState) bool { return c.edge.Cancel }

func (p *instance) cancelCall(c *call) {
	s, e := &c.is, c.is.edge
	p.cancelAttempts(s)
	p.links[e.link].inFlight--
	p.stop(&s.timer)
	p.recorder.edge(e).Canceled++
	if f := p.fans.find(s.fan); f != nil {
		p.fans.remove(f)
	}
	p.calls.remove(c)
}

// cancelAttempts cancels the pending attempts of a call. They count neither as successes nor as failures.
func (p *instance) cancelAttempts(c *callState) {
	for l, e := c.attempts, c.edge; l != nil && c.open > 0; l = l.rest {
		a := p.attempts.find(l.ref)
		if a == nil || a.is.concluded {
			continue
		}
		c.open--
		p.env.SendWords(a.is.to, cancelWords(a.ref))
		p.stop(&a.is.timer)
		p.links[e.link].breaker.withdraw(a.is.epoch)
		p.recorder.withdrawn(&a.is)
		if o := &p.pools[e.pool]; o.held != nil {
			a.is.concluded, a.is.overdue = true, true // the worker stays reserved until the callee responds
			o.overdue++
		} else {
			*o.count(a.is.to)--
			p.attempts.remove(a)
		}
	}
}

// cancellations finds the task that a cancellation refers to. An instance creates it when the first one arrives.
type cancellations struct {
	tasks map[sender]ref
	// unmatched holds the latest cancellations that found no task. A connection delivers a request before its
	// cancellation, but the simulated network may not.
	unmatched [64]sender
	next      int
}

func (c *cancellations) clone() *cancellations {
	if own(&c) != nil {
		c.tasks = maps.Clone(c.tasks)
	}
	return c
}

// admit registers a new task, and reports false if its cancellation has already arrived.
func (c *cancellations) admit(t *task) bool {
	from := sender{t.is.caller, t.is.attempt}
	c.tasks[from] = t.ref
	for _, early := range &c.unmatched {
		if early == from {
			return false
		}
	}
	return true
}

func (p *instance) onCancel(from sender) {
	if p.canceled == nil {
		p.canceled = &cancellations{tasks: map[sender]ref{}}
		for t := range p.tasks.all() {
			p.canceled.admit(t)
		}
	}
	switch c, t := p.canceled, p.tasks.find(p.canceled.tasks[from]); {
	case t == nil:
		c.unmatched[c.next], c.next = from, (c.next+1)%len(c.unmatched)
	case t.is.phase == queued:
		p.queue.remove(&p.Queue, t.serial)
		p.drop(t)
	case t.is.phase.work() > 0 && !p.Interruptible:
		t.is.abandoned = true
	case p.sharesFetch(t):
	default:
		p.drop(t)
	}
}

// drop ends a task that its caller has canceled.
func (p *instance) drop(t *task) {
	p.abandon(t.is.calls, func(*callState) bool { return true })
	t.is.result = result{outcome: Late, blame: uint16(p.index)}
	p.answer(t, canceled)
}
