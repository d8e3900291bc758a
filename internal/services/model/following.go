package services

import (
	"lightcone/sim"
	"lightcone/sim/measure"
)

// Backlogged reports whether a backlog of the users' operations has grown throughout the run, as defined by
// measure.Backlogged.
func (r *Record) Backlogged() bool {
	flow := make([]measure.Flow, len(r.Periods)+1)
	for i := range r.Periods {
		p := &r.Periods[i]
		flow[i+1] = measure.Flow{At: p.To, Arrived: flow[i].Arrived + p.Users.Asked, Ended: flow[i].Ended + p.Users.Ended.All()}
	}
	return r.Waiting.N >= measure.MinBacklog && measure.Backlogged(flow)
}

// Follow fills in Record.Followed. Call it once, after [Books.Record], with a fork of the world. run must continue the fork, and
// return false if the outcomes are not to be used. Its argument counts the users' operations in flight: those from before
// the end, and all of them.
func (b *Books) Follow(fork sim.View, run func(pending func() (followed, all int)) bool) {
	f := &following{view: fork, users: b.model.users.nodes, entries: b.measured, byAccess: b.byAccess}
	for _, id := range f.users {
		if p, up := fork.Process(id).(*instance); up {
			p.user.following = f
			for c := range p.calls.all() {
				c.is.stamps.followed = true
			}
		}
	}
	if !run(f.pending) {
		return
	}
	for _, id := range f.users {
		if p, up := fork.Process(id).(*instance); up {
			f.recordAges(p)
		}
	}
	for i := range f.entries {
		f.entries[i].Latency.Merge(&f.entries[i].Good) // until now Latency held only the errors
	}
	b.record.Followed = f.entries
	b.record.ByAccess = f.byAccess.finished()
}

// following collects the outcomes of the operations that were in flight at the end of a run.
type following struct {
	view     sim.View // of the fork
	users    []sim.NodeID
	entries  []EntryCounts
	byAccess accessCounts
}

// pending counts the users' operations in flight.
func (f *following) pending() (followed, all int) {
	for _, id := range f.users {
		p, up := f.view.Process(id).(*instance)
		if !up {
			continue
		}
		for c := range p.calls.all() {
			all++
			if c.is.stamps.followed {
				followed++
			}
		}
	}
	return followed, all
}

// told records the end of a followed operation.
func (f *following) told(c *callState, r result) {
	took := f.view.Now().Sub(c.stamps.began)
	f.entries[c.edge.index].count(r, took)
	f.byAccess.of(c.flags).count(r, took)
}

// recordAges records the ages of a user's followed operations that have not ended.
func (f *following) recordAges(p *instance) {
	for c := range p.calls.all() {
		if c.is.stamps.followed {
			age := f.view.Now().Sub(c.is.stamps.began)
			f.entries[c.is.edge.index].Waiting.Add(age)
			f.byAccess.of(c.is.flags).Waiting.Add(age)
		}
	}
}
