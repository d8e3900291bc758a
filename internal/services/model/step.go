package services

import "time"

// chosen calls f for each edge of the step that a task takes. Random choices are derived from the task's token, so a
// retried request takes the same edges.
func (s *step) chosen(t *task, f func(e *edge, token uint64)) {
	token, other, sample := t.is.token+uint64(t.is.round), Writes, 0.0
	if t.is.flags&isWrite != 0 {
		other = Reads
	}
	for i, e := range s.edges {
		if e.chance < 1 && (i == 0 || !s.oneOf) {
			sample = uniform(token, e.salt)
		}
		if sample >= 0 && sample < e.chance && e.On != other {
			f(e, mixed(token, e.salt))
		}
		if s.oneOf {
			sample -= e.chance
		}
	}
}

// uniform derives a number in [0, 1) from a token.
func uniform(token, salt uint64) float64 {
	return float64(float64(mixed(^token, salt)>>11) / (1 << 53))
}

// issue makes the calls of a step.
func (p *instance) issue(t *task, s *step) {
	p.shift(t, issuing)
	t.is.calls = nil
	s.chosen(t, func(e *edge, token uint64) {
		if !t.is.outcome.Good() {
			return
		}
		what, owner := errand{token: token, key: t.is.key, flags: t.is.flags}, t
		if e.Urgent {
			what.flags |= isUrgent
		}
		if e.NoWait {
			owner = nil
		} else {
			t.is.pending++
		}
		n := 1
		if e.fans {
			n = p.fanOut(e, what, owner)
		} else {
			p.start(p.newCall(e, what, owner))
		}
		t.is.merge += time.Duration(n) * e.Merge
	})
	t.is.phase = calling
}

// gather passes a call's result to the task that is waiting for it.
func (p *instance) gather(c *callState, r result) {
	if c.edge.Fallback != "" && (r.outcome.Good() || p.misses(c)) {
		r = p.fallBack(c, r)
	}
	if c.fan.serial != 0 && !p.decides(c.fan, &r) {
		if c.edge.Parallel > 0 {
			p.continueFan(c.edge, c.fan, p.tasks.find(c.task), c.stamps.trip)
		}
		return
	}
	t := p.tasks.find(c.task)
	if t == nil {
		return
	}
	if fan := c.fan; fan.serial != 0 && c.edge.Cancel {
		p.abandon(t.is.calls, func(other *callState) bool { return other.fan == fan })
	}
	t.is.pending--
	if r.outcome.Good() {
		t.is.outcome = max(t.is.outcome, r.outcome)
		if r.version != 0 {
			p.takeVersion(t, r.version)
		}
	} else {
		t.is.result = r
	}
	if t.is.phase == calling && (t.is.pending == 0 || !r.outcome.Good()) {
		p.recorder.decided(c)
		p.proceed(t)
	}
}

// fallBack returns the call's result, or its fallback if the call failed and has one.
func (p *instance) fallBack(c *callState, r result) result {
	e := c.edge
	if e.Fallback == "" || e.Fallback == OldValue && c.flags&isWrite != 0 {
		return r
	}
	l := &p.links[e.link]
	old, known := l.old[c.key]
	switch {
	case r.outcome == OK && e.Fallback == OldValue:
		if l.old == nil {
			l.old = map[uint32]uint64{}
		}
		l.old[c.key] = r.version
	case !r.outcome.Good() && (known || e.Fallback == Partial):
		p.recorder.edge(e).Fallbacks++
		return result{outcome: Degraded, version: copied(old)}
	}
	return r
}

// orphaned reports whether the task or fan-out that waited for a call has moved on without it.
func (p *instance) orphaned(c *call) bool {
	return c.is.task.serial != 0 && p.tasks.find(c.is.task) == nil || c.is.fan.serial != 0 && p.fans.find(c.is.fan) == nil
}
