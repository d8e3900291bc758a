package services

import (
	"cmp"
	"time"
)

// fanState tracks the parallel calls of one fan-out (Call.Times or Call.Each) until enough have succeeded or too many
// have failed.
type fanState struct {
	need, spare int
	degraded    bool // a response was degraded, or the result will lack a shard
}

// chosen calls f for each edge of the step that a task takes. Random choices are derived from the task's token, so a
// retried request takes the same edges.
func (s *step) chosen(t *task, f func(e *edge, token uint64)) {
	token, other, lot := t.is.token+uint64(t.is.round), Writes, 0.0
	if t.is.flags&isWrite != 0 {
		other = Reads
	}
	for i, e := range s.edges {
		if e.chance < 1 && (i == 0 || !s.oneOf) {
			lot = float64(float64(mixed(^token, e.salt)>>11) / (1 << 53))
		}
		if lot >= 0 && lot < e.chance && e.On != other {
			f(e, mixed(token, e.salt))
		}
		if s.oneOf {
			lot -= e.chance
		}
	}
}

// issue makes the calls of a step.
func (p *instance) issue(t *task, s *step) {
	p.shift(t, issuing)
	s.chosen(t, func(e *edge, token uint64) {
		if !t.is.outcome.Good() {
			return
		}
		what, owner := errand{token, t.is.key, t.is.flags &^ isCopy}, t
		if e.Urgent {
			what.flags |= isUrgent
		}
		if e.NoWait {
			owner = nil
		} else {
			t.is.pending++
		}
		n := 1
		if e.Each || e.Times > 1 {
			n = p.fanOut(e, what, owner)
		} else {
			p.start(p.newCall(e, what, owner))
		}
		t.is.merge += time.Duration(n) * e.Merge
	})
	t.is.phase = calling
}

// fanOut makes the parallel calls of a fan-out (Call.Times or Call.Each) and returns their number.
func (p *instance) fanOut(e *edge, what errand, owner *task) int {
	members, n := p.pools[e.pool].Members, e.Times
	if e.Each {
		if len(members) < e.Need {
			members = e.to.nodes[:p.pools[e.pool].Size]
		}
		n = len(members)
	}
	var fan ref
	if owner != nil {
		f, need := p.fans.add(callDue), min(cmp.Or(e.Need, n), n)
		f.is, fan = fanState{need: need, spare: n - need, degraded: e.lacksShard(need, p.pools[e.pool].Size)}, f.ref
	}
	for i := range n {
		c := p.newCall(e, what, owner)
		c.is.fan = fan
		if e.Each {
			c.is.only, c.is.token = members[i], mixed(what.token, uint64(members[i]))
		} else {
			c.is.key, c.is.token = what.key*uint32(n)+uint32(i), mixed(what.token, uint64(i))
		}
		p.start(c)
	}
	return n
}

// lacksShard reports whether a fan-out that got the given number of responses, from a group of the given size, is
// missing a shard. With Need, the instances are treated as replicas, so a quorum gives a full response, unless they are
// known to partition the keys or the work.
func (e *edge) lacksShard(answers, size int) bool {
	return e.Each && answers < size && (e.Need == 0 || e.to.Store || e.to.Split)
}

// gather passes a call's result to the task that is waiting for it.
func (p *instance) gather(c *callState, r result) {
	if r.outcome.Good() || p.misses(c) {
		r = p.fallBack(c, r)
	}
	if c.fan.serial != 0 && !p.decides(c.fan, &r) {
		return
	}
	t := p.tasks.find(c.task)
	if t == nil {
		return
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

// misses reports whether the failure of call c matters to its caller. It does not if c is part of a fan-out that can
// still get enough responses without it.
func (p *instance) misses(c *callState) bool {
	f := p.fans.find(c.fan)
	return c.fan.serial == 0 || f != nil && f.is.spare == 0
}

// decides reports whether r decides a fan-out and, if so, sets r to the fan-out's overall result.
func (p *instance) decides(fan ref, r *result) bool {
	f := p.fans.find(fan)
	if f == nil {
		return false
	}
	if r.outcome.Good() {
		f.is.need, f.is.degraded = f.is.need-1, f.is.degraded || r.outcome == Degraded
	} else {
		f.is.spare--
	}
	if f.is.need > 0 && f.is.spare >= 0 {
		return false
	}
	r.version = 0
	if f.is.need == 0 && f.is.degraded {
		r.outcome = Degraded
	}
	p.fans.remove(f)
	return true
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
