package services

import (
	"slices"

	"lightcone/sim"
)

// visit is the timeline of one request at one instance, like a span in a distributed trace. Visits and the call
// attempts between them (trips) form a tree for each user operation, which is released when the operation ends.
type visit struct {
	place    Place
	stages   []stage
	until    sim.Time // Never while the task lasts
	answered bool
}

// stage is a phase of a visit.
type stage struct {
	from  sim.Time
	phase phase
	trips []*trip // the step's trips; once the step is over, only the trip that ended it
}

// trip is the timeline of an attempt.
type trip struct {
	to          Place
	from, until sim.Time
	heard       bool   // the attempt did not time out
	visit       *visit // nil if the request has not arrived
	before      *trip  // the previous trip of the same call
}

// slowest is the number of slowest operations whose critical paths are kept.
const slowest = 5

func (d *recorder) newVisit(first phase) *visit {
	return &visit{place: d.place, stages: append(make([]stage, 0, 3), stage{from: d.stats.now, phase: first}), until: sim.Never}
}

func (v *visit) present() *stage { return &v.stages[len(v.stages)-1] }

// visited adds a request to the trace tree of the user operation that is waiting for it, if there is one.
func (d *recorder) visited(t *task) {
	if a := d.attemptOf(t); a != nil && a.is.trip != nil && a.is.trip.visit == nil {
		t.is.stamps.visit = d.newVisit(queued)
		a.is.trip.visit = t.is.stamps.visit
	}
}

// attemptOf returns the caller's side of a request, or nil if the caller is no longer waiting.
func (d *recorder) attemptOf(t *task) *attempt {
	if t.is.caller == sim.Nobody || d.stats.recorders[t.is.caller].process == nil {
		return nil
	}
	return d.stats.recorders[t.is.caller].process.attempts.find(t.is.attempt)
}

func (d *recorder) departed(c *callState, a *attempt) {
	t, s := &trip{to: d.stats.recorders[a.is.to].place, from: d.stats.now, until: sim.Never, before: c.stamps.trip}, c.stamps.visit.present()
	a.is.trip, c.stamps.trip, s.trips = t, t, append(s.trips, t)
}

// returned records the end of an attempt, whose call may already be over.
func (d *recorder) returned(a *attemptState, c *call, r result) {
	if d == nil {
		return
	}
	if a.span != nil && !a.overdue {
		d.endSpan(a.span, r.outcome)
	}
	if a.trip == nil {
		return
	}
	a.trip.until, a.trip.heard = d.stats.now, r.detail != unheard
	if c != nil {
		c.is.stamps.trip = a.trip
	}
}

// decided records the call that ended a step.
func (d *recorder) decided(c *callState) {
	if d != nil && c.stamps.visit != nil {
		c.stamps.visit.present().trips = []*trip{c.stamps.trip}
	}
}

// rank keeps the critical path of an operation that has just ended, if the operation is among the slowest.
func (b *Books) rank(c *callState, how Outcome) {
	list := b.record.Slowest
	i := len(list)
	for i > 0 && list[i-1].To-list[i-1].From < b.now-c.stamps.began {
		i--
	}
	if i == slowest {
		return
	}
	p := Path{From: c.stamps.began, To: c.stamps.began, Outcome: how}
	p.call(c.stamps.visit.place, c.stamps.trip, b.now)
	b.record.Slowest = slices.Insert(list[:min(len(list), slowest-1)], i, p)
}

// extend lengthens the critical path to the time until, if that is after its end, and attributes the added time to the
// given place and activity.
func (p *Path) extend(until sim.Time, at Place, doing Doing) {
	if until <= p.To {
		return
	}
	if n := len(p.Legs) - 1; n >= 0 && p.Legs[n].Place == at && p.Legs[n].Doing == doing {
		p.Legs[n].To = until
	} else {
		p.Legs = append(p.Legs, Leg{p.To, until, at, doing})
	}
	p.To = until
}

// call extends the critical path through a call, up to the time until. last is the call's final attempt.
func (p *Path) call(caller Place, last *trip, until sim.Time) {
	if last != nil {
		p.call(caller, last.before, min(last.from, until))
		end, rest := min(last.until, until), Unanswered
		if v := last.visit; v != nil {
			p.extend(min(v.stages[0].from, end), last.to, Travelling)
			p.visit(v, min(v.until, end))
			if v.answered && last.heard {
				rest = Travelling
			}
		}
		p.extend(end, last.to, rest)
	}
	p.extend(until, caller, Pausing)
}

// visit extends the critical path through a request's time at one instance, up to the time until.
func (p *Path) visit(v *visit, until sim.Time) {
	for i, s := range v.stages {
		end := until
		if i+1 < len(v.stages) {
			end = min(end, v.stages[i+1].from)
		}
		switch s.phase {
		case queued:
			p.extend(end, v.place, Queueing)
		case working, merging:
			p.extend(end, v.place, Working)
		default:
			p.call(v.place, s.longest(), end)
		}
	}
}

// longest returns the call attempt in this stage that ends last, or nil if there is none.
func (s *stage) longest() (last *trip) {
	for _, t := range s.trips {
		if last == nil || t.until > last.until {
			last = t
		}
	}
	return last
}
