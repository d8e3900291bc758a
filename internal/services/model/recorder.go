package services

import (
	"fmt"

	"lightcone/sim"
)

// recorder collects the statistics of one node, across restarts. Except for close, the methods that a process calls do
// nothing on a nil receiver.
type recorder struct {
	stats   *Books
	id      sim.NodeID
	of      *service
	place   Place
	process *instance // nil while the node is down
	counts  *Counts   // counts of the current period; nil for users and controllers

	since                           sim.Time // when the following fields were last integrated
	queued, busy, working, messages int
	warm, inService, paused         bool
	load                            Load
	reservedBy                      []float64 // by caller: see reserved
	dormant                         int       // active faults that began while the instance was spare

	active *Span // the span of the task that last changed its phase, which is the one that makes calls

	requests, letters little
	parcels           map[uint64]parcel  // for Messages: by receipt
	unsettled         map[messageID]bool // for Messages: those that were accepted, and whose fate is not counted yet
}

// stamps holds the timestamps that the statistics keep for a task.
type stamps struct {
	came, since    sim.Time // arrival time, and start of the current phase
	waited, worked sim.Time
	visit          *visit
	span           *Span
}

// close records the state at the end of a handler.
func (d *recorder) close(p *instance) {
	if d.busy == p.busy && d.working == p.working && d.queued == p.queue.n && p.box == nil {
		return
	}
	d.integrate()
	d.busy, d.working = p.busy, p.working
	d.setQueued(p.queue.n)
	if p.box != nil {
		all := &d.stats.holding[d.place.Service]
		*all, d.messages = *all+p.box.len()-d.messages, p.box.len()
		d.counts.Deepest = max(d.counts.Deepest, *all)
	}
	if d.busy < p.Workers && d.queued > 0 {
		d.violate(WorkConserved, fmt.Sprintf("only %d of %d workers are busy while %d requests wait", d.busy, p.Workers, d.queued))
	}
}

func (d *recorder) setQueued(n int) {
	all := &d.stats.waiting[d.place.Service]
	*all, d.queued = *all+n-d.queued, n
	d.counts.Longest = max(d.counts.Longest, *all)
}

// integrate advances the time integrals to now.
func (d *recorder) integrate() {
	c, lasted := d.counts, float64(d.stats.now-d.since)
	d.since = d.stats.now
	if c == nil || lasted == 0 {
		return
	}
	queued := float64(lasted * float64(d.queued))
	c.Queued, d.requests.area = c.Queued+queued, d.requests.area+queued
	busy := float64(lasted * float64(d.busy))
	c.Busy, d.load.Busy = c.Busy+busy, d.load.Busy+busy
	c.Working += float64(lasted * float64(d.working))
	if d.messages > 0 {
		held := float64(lasted * float64(d.messages))
		c.Backlog, d.letters.area = c.Backlog+held, d.letters.area+held
	}
	if d.process != nil && (d.warm || d.busy > 0) {
		c.Capacity += float64(lasted * float64(d.of.Workers))
		if d.inService {
			c.InService += lasted
		}
	}
}

// service returns the counters of the node's service.
func (d *recorder) service() *Counts {
	if d == nil {
		return new(Counts)
	}
	return d.counts
}

func (d *recorder) arrived(t *task) {
	if d == nil {
		return
	}
	d.counts.Arrived++
	d.load.Arrived++
	t.is.stamps.came, t.is.stamps.since = d.stats.now, d.stats.now
	if d.stats.Paths {
		d.visited(t)
	}
	if d.stats.Spans != nil && t.is.flags&isCopy == 0 {
		d.beginTaskSpan(t)
	}
}

// shifted records that a task has moved to a new phase.
func (d *recorder) shifted(t *task, to phase) {
	if d == nil {
		return
	}
	d.lap(t)
	if to == working {
		d.load.Started++
	}
	if s := t.is.stamps.span; s != nil {
		d.active = s
	}
	if v := t.is.stamps.visit; v != nil {
		v.stages = append(v.stages, stage{from: d.stats.now, phase: to})
	}
}

func (d *recorder) lap(t *task) {
	t.is.stamps.lap(t.is.phase, d.stats.now)
	if t.is.phase == queued {
		d.requests.stays += float64(t.is.stamps.waited)
	}
}

// lap adds the time since the last change to the phase that the task was in.
func (s *stamps) lap(in phase, now sim.Time) {
	if in == queued {
		s.waited = now - s.since
	} else if in <= merging {
		s.worked += now - s.since
	}
	s.since = now
}

func (d *recorder) answered(t *task, how Outcome) {
	if d == nil {
		return
	}
	c, s, now := d.counts, &t.is.stamps, d.stats.now
	d.lap(t)
	if how != canceled {
		c.Ended[how]++
	} else if c.Canceled++; t.is.phase == queued {
		d.load.Arrived = max(d.load.Arrived-1, 0) // the request will never need a worker
	}
	if s.visit != nil {
		s.visit.until, s.visit.answered = now, how != Crashed
	}
	if s.span != nil && how != Crashed {
		d.endSpan(s.span, how)
	}
	if t.is.phase == queued || how == Crashed {
		return
	}
	c.Served++
	c.Waited += float64(s.waited)
	c.Worked += float64(s.worked)
	c.Called += float64(now - s.came - s.waited - s.worked)
	d.stats.record.Stays[d.place.Service].Add(now.Sub(s.came))
}

// crashed ends all of the process's pending work. A queue's messages keep counting until a restart shows which of them
// are on its disk.
func (d *recorder) crashed() {
	p := d.process
	if p == nil {
		return
	}
	d.integrate()
	for t := range p.tasks.all() {
		d.answered(t, Crashed)
		d.counts.Undone += int(t.is.done - t.is.saved)
	}
	for c := range p.calls.all() {
		e := c.is.edge
		d.edge(e).Ended[Crashed]++
		if p.index == TheUsers {
			d.stats.period.Users.Ended[Crashed]++
			if entries := d.stats.record.Entries; len(entries) > 1 {
				entries[e.index].Ended[Crashed]++
			}
			if c.is.stamps.began >= d.stats.measuredFrom {
				d.stats.measured[e.index].Ended[Crashed]++
				d.stats.byAccess.of(c.is.flags).Ended[Crashed]++
			}
		}
	}
	d.process, d.busy, d.working = nil, 0, 0
	if d.counts != nil {
		d.setQueued(0)
	}
}

// listed records the membership that a controller announces to callers.
func (d *recorder) listed(warm func(sim.NodeID) bool, out []bool) {
	if d == nil {
		return
	}
	d.stats.turnTo(d.stats.view.Now())
	for i, id := range d.of.nodes {
		other := &d.stats.recorders[id]
		other.integrate()
		other.warm, other.inService = warm(id), warm(id) && !out[i]
		other.activateFaults()
	}
}
