package services

import (
	"slices"
	"time"

	"lightcone/sim"
)

// callStamps holds the data that the statistics keep for a call.
type callStamps struct {
	began sim.Time  // when the operation began or, for a delivery, when its message arrived
	floor *versions // for a read: the versions written before it began
	visit *visit    // the visit that waits for the call
	span  *Span     // the parent of the attempts' spans
	trip  *trip     // the trip that most recently began or ended

	attempts int  // so far, including hedges
	followed bool // a user's operation that was in flight at the end of the run; see Books.Follow
}

// edge returns the counters of an edge.
func (d *recorder) edge(e *edge) *EdgeCounts {
	if d == nil {
		return new(EdgeCounts)
	}
	return &d.stats.period.Edges[e.index]
}

func (d *recorder) called(c *call, owner *task) {
	if d == nil {
		return
	}
	d.edge(c.is.edge).Calls++
	if owner != nil {
		c.is.stamps.visit, c.is.stamps.span = owner.is.stamps.visit, owner.is.stamps.span
	} else if c.is.flags&isCopy == 0 {
		c.is.stamps.span = d.active
	}
}

// sent records an attempt. It must be called before the call counts the attempt.
func (d *recorder) sent(c *callState, a *attempt) {
	if d == nil {
		return
	}
	counts := d.edge(c.edge)
	counts.Attempts++
	c.stamps.attempts++
	counts.MostAttempts = max(counts.MostAttempts, c.stamps.attempts)
	if c.open > 0 {
		counts.Hedges++
	} else if c.tries > 0 {
		counts.Retries++
	}
	if c.stamps.visit != nil {
		d.departed(c, a)
	}
	if c.stamps.span != nil {
		d.beginAttemptSpan(c, a)
	}
}

// withdrawn records that an attempt was canceled.
func (d *recorder) withdrawn(a *attemptState) {
	d.edge(a.edge).Withdrawn++
	d.returned(a, nil, result{outcome: canceled, detail: unheard})
}

// reserved records how long a caller that uses the Free balancer considered one of an instance's workers busy. Each
// instance of each calling service may occupy all workers, so the time is divided among that service's instances, and
// only the busiest calling service counts.
func (d *recorder) reserved(at sim.NodeID, lasted time.Duration) {
	if d == nil {
		return
	}
	callee := &d.stats.recorders[at]
	if callee.reservedBy == nil {
		callee.reservedBy = make([]float64, len(callee.of.callers))
	}
	own := &callee.reservedBy[slices.Index(callee.of.callers, d.of)]
	*own += float64(lasted) / float64(len(d.of.nodes))
	callee.load.Reserved = max(callee.load.Reserved, *own)
}

// unwanted records a response that nobody is waiting for.
func (d *recorder) unwanted(from sim.NodeID, r result) {
	if d != nil && r.outcome.Good() {
		d.stats.recorders[from].counts.Vain++
	}
}

func (d *recorder) asked(c *callState) {
	if d == nil {
		return
	}
	b := d.stats
	b.period.Users.Asked++
	if len(b.record.Entries) > 1 {
		b.record.Entries[c.edge.index].Asked++
	}
	if b.Spans != nil {
		c.stamps.span = b.newTrace()
	}
	c.stamps.began = b.now
	if len(b.written) > 0 {
		c.stamps.floor = b.written[c.key]
	}
	if b.Paths {
		c.stamps.visit = d.newVisit(issuing)
	}
}

func (d *recorder) told(c *callState, r result) {
	if d == nil {
		return
	}
	b := d.stats
	users, took := &b.period.Users, b.now.Sub(c.stamps.began)
	users.count(r, took)
	if c.stamps.began >= b.measuredFrom {
		b.measured[c.edge.index].count(r, took)
		b.byAccess.of(c.flags).count(r, took)
	}
	if b.Operations != nil {
		b.Operations(Operation{Entry: c.edge.index, From: c.stamps.began, To: b.now, Outcome: r.outcome})
	}
	if len(b.record.Entries) > 1 {
		b.record.Entries[c.edge.index].count(r, took)
	}
	switch {
	case !r.outcome.Good():
		b.period.Services[r.blame].Blamed++
	case r.version == 0:
	case c.flags&isWrite == 0:
		users.Reads++
		if c.stamps.floor.beyond(r.version &^ secondHand) {
			users.Stale++
		}
	default:
		d.wrote(c.errand, r.version)
	}
	if b.Paths {
		b.rank(c, r.outcome)
	}
}

// count adds an operation that has ended. A successful one is added to Good, which is merged into Latency later.
func (c *UserCounts) count(r result, took time.Duration) {
	c.Ended[r.outcome]++
	if r.detail == limited {
		c.Limited++
	}
	if r.outcome.Good() {
		c.Good.Add(took)
	} else {
		c.Latency.Add(took)
	}
	if r.detail == unheard {
		c.GaveUp++
		if c.GaveUp == 1 || took < c.Patience {
			c.Patience = took
		}
	}
}

// wrote records the version in a response that is not forwarded to another caller. If the response is to a write, later
// reads should see that version.
func (d *recorder) wrote(what errand, version uint64) {
	if d != nil && version != 0 && what.flags&(isWrite|isCopy) == isWrite {
		d.stats.written[what.key] = d.stats.written[what.key].with(version)
	}
}

// versions is an immutable list of the latest version of one key at each store.
type versions struct {
	last uint64
	rest *versions
}

func (v *versions) with(version uint64) *versions {
	switch {
	case v == nil:
		return &versions{last: version}
	case v.last>>versionBits == version>>versionBits:
		return &versions{max(v.last, version), v.rest}
	}
	return &versions{v.last, v.rest.with(version)}
}

// beyond reports whether the list has a later version from the same store.
func (v *versions) beyond(version uint64) bool {
	return v != nil && (v.last>>versionBits == version>>versionBits && v.last > version || v.rest.beyond(version))
}
