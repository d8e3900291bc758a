package services

import (
	"cmp"

	"lightcone/sim"
)

// fanState tracks the calls of one fan-out (Call.Times, Call.Count or Call.Each) until enough have succeeded or too many
// have failed.
type fanState struct {
	need, spare int
	degraded    bool // a response was degraded, or the result will lack a shard

	what         errand // for Call.Parallel: the request from which each call's own is derived
	begun, total int
}

// width returns the number of calls that a request makes on an edge without Each. Like the choice of edges, it is
// derived from the token, so a retried request makes the same calls.
func (e *edge) width(token uint64) int {
	if e.Count == nil {
		return e.Times
	}
	r := sim.NewRand(mixed(token, e.salt))
	return callCount(e.Count.Sample(&r))
}

// callCount rounds a sample to a number of calls.
func callCount(sample float64) int {
	if !(sample > 0) {
		return 0
	}
	return int(min(sample, MaxInstances) + 0.5)
}

// nth returns call i of the n that a request makes, each for a different key.
func (e errand) nth(i, n int) errand {
	e.key, e.token = e.key*uint32(n)+uint32(i), mixed(e.token, uint64(i))
	return e
}

// fanOut starts the calls of a fan-out and returns their number. With Call.Parallel it returns 0, since only
// continueFan knows how many calls are made.
func (p *instance) fanOut(e *edge, what errand, owner *task) int {
	o := &p.pools[e.pool]
	members, n := o.Members, e.width(what.token)
	if e.Each {
		if len(members) < e.Need {
			members = o.Group
		}
		n = len(members)
	}
	var fan ref
	if owner != nil && n == 0 {
		owner.is.pending--
	} else if owner != nil {
		f, need := p.fans.add(callDue), min(cmp.Or(e.Need, n), n)
		f.is, fan = fanState{need: need, spare: n - need, degraded: e.lacksShard(need, len(o.Group)), what: what, total: n}, f.ref
	}
	if e.Parallel > 0 {
		for range min(e.Parallel, n) {
			p.continueFan(e, fan, owner, nil)
		}
		return 0
	}
	for i := range n {
		if e.Cancel && owner != nil && p.fans.find(fan) == nil {
			break // calls that failed at once have decided the fan-out
		}
		own, only := what.nth(i, n), sim.Nobody
		if e.Each {
			own.key, own.token, only = what.key, mixed(what.token, uint64(members[i])), members[i]
		}
		c := p.newCall(e, own, owner)
		c.is.fan, c.is.only = fan, only
		p.start(c)
	}
	return n
}

// continueFan starts the next call of a fan-out with Call.Parallel, if there is one. owner is nil if the task has ended.
// after is the attempt whose end made room for the call.
func (p *instance) continueFan(e *edge, fan ref, owner *task, after *trip) {
	switch f := p.fans.find(fan); {
	case f == nil:
	case owner == nil:
		p.fans.remove(f)
	case f.is.begun < f.is.total:
		c := p.newCall(e, f.is.what.nth(f.is.begun, f.is.total), owner)
		c.is.fan, c.is.stamps.trip = fan, after
		f.is.begun++
		owner.is.merge += e.Merge
		p.start(c)
	}
}

// lacksShard reports whether a fan-out that got the given number of responses, from a group of the given size, is
// missing a shard. With Need, the instances are treated as replicas, so a quorum gives a full response, unless they are
// known to partition the keys or the work.
func (e *edge) lacksShard(answers, size int) bool {
	return e.Each && answers < size && (e.Need == 0 || e.to.Store || e.to.Split)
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
