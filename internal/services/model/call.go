package services

import (
	"time"

	"lightcone/sim"
)

// call is the caller's state for one logical request, across all its attempts.
type call = item[callState]

type callState struct {
	errand
	edge      *edge
	task, fan ref // the task and fan-out that wait for the call; zero if none
	deadline  sim.Local
	tells     bool       // attempts propagate the deadline
	hedges    bool       // timer is a hedge timer; otherwise it is a backoff or, if held, the deadline
	held      bool       // the call is waiting for a free instance
	over      bool       // the call has its result
	only      sim.NodeID // the required instance; Nobody lets the balancer choose
	last      sim.NodeID // the instance tried last
	timer     sim.Timer
	tries     int32         // attempts so far, excluding hedges
	open      int32         // pending attempts
	backOff   time.Duration // the last backoff
	attempts  *refs         // nil unless the edge is tracked
	letter    letterRef     // the message, if this call is a delivery

	stamps callStamps
}

// link is an instance's state for one of its outgoing edges in the call graph, such as its circuit breaker and retry
// budget.
type link struct {
	inFlight int
	budget   int64
	retries  bucket // for RetryLimit
	breaker  breaker
	old      map[uint32]uint64 // for OldValue: the last version of each key
}

func (p *instance) newCall(e *edge, what errand, owner *task) *call {
	c := p.calls.add(callDue)
	s := &c.is
	s.errand, s.edge, s.only, s.deadline, s.tells = what.addressed(e.endpoint), e, sim.Nobody, never, e.Propagate
	if owner != nil {
		s.task, s.deadline, s.tells = owner.ref, owner.is.deadline, e.Propagate || owner.is.deadline != never
		if p.cancels {
			owner.is.calls = &refs{ref: c.ref, rest: owner.is.calls}
		}
	}
	if e.Deadline > 0 {
		s.deadline = min(s.deadline, p.now+sim.Local(e.Deadline))
	}
	p.links[e.link].inFlight++
	p.recorder.called(c, owner)
	return c
}

// start makes the first attempt, if the bulkhead has room.
func (p *instance) start(c *call) {
	if e := c.is.edge; e.Limit > 0 && p.links[e.link].inFlight > e.Limit {
		p.end(c, e.failure(Bulkhead))
		return
	}
	p.try(c)
}

// failure returns the result for an error that the caller detects itself.
func (e *edge) failure(why Outcome) result {
	r := result{outcome: why, blame: uint16(e.to.index)}
	if why == TimedOut || why == Late {
		r.detail = unheard
	}
	return r
}

// try makes an attempt, or holds the call until an instance is free.
func (p *instance) try(c *call) {
	switch o := &p.pools[c.is.edge.pool]; {
	case c.is.only != sim.Nobody:
		p.send(c, c.is.only)
	case o.held != nil:
		p.hold(o, c)
	default:
		p.send(c, o.choose(c, p.env.Rand()))
	}
}

func (p *instance) onCallDue(c *call) {
	s, e := &c.is, c.is.edge
	switch s.timer = 0; {
	case s.hedges && p.orphaned(c):
	case s.hedges && !p.affords(e):
	case p.orphaned(c):
		p.end(c, e.failure(CallFailed))
	case s.held:
		p.end(c, e.failure(Late))
	default:
		p.try(c)
	}
}

// tried retries or ends a call after its last pending attempt has failed. sent is when that attempt was sent.
func (p *instance) tried(c *call, r result, sent sim.Local) {
	s, e := &c.is, c.is.edge
	if e.Retry == nil || p.orphaned(c) {
		p.end(c, r)
		return
	}
	wait, again := e.Retry.Next(int(s.tries)+1, s.backOff, p.env.Rand())
	if e.topic {
		wait = e.Timeout - p.now.Sub(sent)
	}
	switch {
	case !again || p.now+sim.Local(wait) >= s.deadline:
		p.end(c, r)
	case !p.affords(e):
		p.end(c, r)
	default:
		p.stop(&s.timer)
		s.timer, s.backOff, s.hedges, s.held = p.env.After(wait, c.tag), wait, false, false
	}
}

// affords reports whether the retry budget and the rate limit allow a retry or a hedge. If so, it takes a token.
func (p *instance) affords(e *edge) bool {
	l := &p.links[e.link]
	if e.Budget.Allows(l.budget) && l.retries.take(e.RetryLimit, p.now) {
		return true
	}
	p.recorder.edge(e).Denied++
	return false
}

// end ends a call. Unless they are canceled, attempts that are still in flight continue, but their work is wasted.
func (p *instance) end(c *call, r result) {
	s, e := &c.is, c.is.edge
	l := &p.links[e.link]
	l.inFlight--
	s.over = true
	if e.Cancel {
		p.cancelAttempts(s)
	}
	if e.Budget.Max > 0 && r.outcome.Good() {
		l.budget = e.Budget.Success(l.budget)
	}
	p.stop(&s.timer)
	p.recorder.edge(e).Ended[r.outcome]++
	switch {
	case s.task.serial != 0:
		p.gather(s, r)
	case p.index == TheUsers:
		p.told(s, r)
	default:
		p.recorder.wrote(s.errand, r.version)
		if e.topic {
			p.delivered(s, r)
		}
	}
	p.calls.remove(c)
}
