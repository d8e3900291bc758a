package services

import (
	"time"

	"lightcone/sim"
)

// attempt is the caller's state for one request.
type attempt = item[attemptState]

type attemptState struct {
	edge      *edge
	call      ref
	to        sim.NodeID
	epoch     uint32 // epoch of the breaker that admitted the attempt
	sent      sim.Local
	timer     sim.Timer
	fails     Outcome // the outcome if the timer fires
	concluded bool    // the call has been told the result
	overdue   bool    // with Free: timed out or canceled, but still counted as occupying a worker

	trip *trip
	span *Span
}

// send makes an attempt at an instance. The attempt is a hedge if another one is pending.
func (p *instance) send(c *call, to sim.NodeID) {
	s, e := &c.is, c.is.edge
	l, hedge := &p.links[e.link], s.open > 0
	if why := p.blockedBy(s, l, to); why != OK {
		if e.topic { // no consumer is usable, so the message stays in the queue and uses up no delivery
			s.timer = p.env.After(e.Timeout, c.tag)
		} else if !hedge {
			p.end(c, e.failure(why))
		}
		return
	}
	if e.topic && p.Messages.AtMostOnce {
		p.discard(s.letter)
	}
	a := p.attempts.add(attemptDue)
	a.is.edge, a.is.call, a.is.to, a.is.epoch, a.is.sent, a.is.fails = e, c.ref, to, l.breaker.epoch, p.now, TimedOut
	p.recorder.sent(s, a)
	*p.pools[e.pool].count(to)++
	s.open, s.last = s.open+1, to
	if e.tracked {
		s.track(a.ref, to, hedge)
	}

	wait, told := e.Timeout, time.Duration(0)
	if left := s.deadline.Sub(p.now); s.deadline != never && (wait == 0 || left < wait) {
		wait = left
	}
	if s.tells {
		told = wait
	}
	p.env.SendWords(to, requestWords(a.ref, s.errand, told))
	if p.env.Failed(to) && !e.to.Silent && (wait == 0 || p.model.system.Refusal < wait) {
		wait, a.is.fails = p.model.system.Refusal, Crashed
	}
	if wait > 0 {
		a.is.timer = p.env.After(wait, a.tag)
	}
	if hedge {
		return
	}
	s.tries++
	if e.Hedge > 0 {
		s.timer, s.hedges = p.env.After(e.Hedge, c.tag), true
	}
}

// blockedBy returns the reason why no attempt can be made now, or OK if one can.
func (p *instance) blockedBy(s *callState, l *link, to sim.NodeID) Outcome {
	switch {
	case p.now >= s.deadline:
		return Late
	case to == sim.Nobody, s.edge.Breaker != nil && !l.breaker.admits(s.edge.Breaker, p.now):
		return BreakerOpen
	}
	return OK
}

func (p *instance) onReply(from sim.NodeID, to ref, r result) {
	a := p.attempts.find(to)
	if a == nil || a.is.to != from {
		p.recorder.unwanted(from, r)
		return
	}
	if a.is.edge.posts {
		p.recorder.receipt(from, r)
		r.version = 0
	}
	p.settle(a, r)
}

func (p *instance) onAttemptDue(a *attempt) {
	s := &a.is
	s.timer = 0
	if s.edge.Cancel && s.fails == TimedOut {
		p.env.SendWords(s.to, cancelWords(a.ref))
	}
	if p.pools[s.edge.pool].held != nil && s.fails == TimedOut {
		p.conclude(s, s.edge.failure(TimedOut))
		s.overdue = true
		p.pools[s.edge.pool].overdue++
		return
	}
	p.settle(a, s.edge.failure(s.fails))
}

// onDown fails the attempts that were sent to a crashed instance.
func (p *instance) onDown(id sim.NodeID) {
	for a := range p.attempts.all() {
		if a.is.to == id && a.is.fails != Crashed {
			p.settle(a, a.is.edge.failure(Crashed))
		}
	}
}

// settle ends an attempt with the result r. If the attempt has already timed out, its failure was already reported, but
// the late response is still used.
func (p *instance) settle(a *attempt, r result) {
	s := &a.is
	o := &p.pools[s.edge.pool]
	*o.count(s.to)--
	if o.held != nil && !s.edge.Each {
		p.recorder.reserved(s.to, p.now.Sub(s.sent))
	}
	p.stop(&s.timer)
	c := p.calls.find(s.call)
	if c == nil || p.orphaned(c) {
		p.recorder.unwanted(s.to, r)
	}
	if !s.overdue {
		p.conclude(s, r)
	} else if o.overdue--; c != nil && r.outcome.Good() {
		p.recorder.returned(s, c, r)
		p.end(c, r)
	}
	p.attempts.remove(a)
}

// conclude reports an attempt's result to the breaker, outlier detection, the retry budget and the call.
func (p *instance) conclude(a *attemptState, r result) {
	e, good, c := a.edge, r.outcome.Good(), p.calls.find(a.call)
	a.concluded = true
	p.recorder.edge(e).Tried[r.outcome]++
	p.recorder.returned(a, c, r)
	if e.adapts {
		p.adapt(a, r)
	}
	if l := &p.links[e.link]; !good {
		l.budget = e.Budget.Failure(l.budget)
	}
	if c == nil {
		return
	}
	c.is.open--
	if good {
		p.end(c, r)
	} else if c.is.open == 0 {
		p.tried(c, r, a.sent)
	}
}

// adapt passes an attempt's result to the breaker and to outlier detection.
func (p *instance) adapt(a *attemptState, r result) {
	e, b := a.edge, &p.links[a.edge.link].breaker
	if e.Breaker != nil && b.note(e.Breaker, a.epoch, r.outcome.Good(), p.now) {
		p.recorder.switched(e, b.state == open)
	}
	if e.to.Outliers != nil {
		p.observe(a, r)
	}
}
