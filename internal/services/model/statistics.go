package services

import (
	"cmp"
	"slices"
	"time"

	"lightcone/sim"
)

// Books collects the statistics of one world and produces its Record. Each process gets its own recorder when it starts
// and reports its activity there. Processes never read the statistics, so a run is the same with or without Books.
type Books struct {
	// Paths enables recording of the critical paths of the slowest operations, at the cost of allocations for every
	// request.
	Paths bool
	// Spans, if not nil, is called with each span when it ends. It must be set before the world starts.
	Spans func(Span)
	// Operations, if not nil, is called with each user operation when it ends, and by Record with those still in flight.
	Operations func(Operation)
	// Describe, if not nil, returns the text of the Mark for a fault of the kind sim.Custom, other than a slowdown or errors. The
	// default is an English sentence.
	Describe func(*sim.Event) string

	model     *Model
	view      sim.View
	record    Record
	recorders []recorder // by node

	now    sim.Time
	period Period // the current period; To is when it will end
	length time.Duration

	// Periods count an operation when it ends. Adding those that end after the run would count slow operations at both
	// ends of the measurement, so Follow starts from the operations that began within it.
	measuredFrom sim.Time
	measured     []EntryCounts
	byAccess     accessCounts // of the same operations

	waiting, holding []int                // by service: queued requests, and stored messages
	written          map[uint32]*versions // by key: the latest versions acknowledged to a writer
	effects          map[uint64]*recorder // by token: where the write last took effect
	violations       map[string]Check     // by check: the first violation
	marks            [markKinds + 1]int   // counts by kind; the last element counts marks of spare instances
	spans            uint64               // the last span ID issued
	lastFault        []Mark               // the last fault, if it is beyond the limit on marks
}

// maxPeriods bounds the number of periods. When it is reached, the period length is doubled.
const maxPeriods = 320

// Books starts collecting statistics for a world that has not started yet. until is when the run will end, or 0 if that
// is unknown.
func (m *Model) Books(w *sim.World, until sim.Time) *Books {
	n := len(m.services)
	b := &Books{model: m, view: w.View(), recorders: make([]recorder, len(m.places)+len(m.users.nodes)), length: periodLength(time.Duration(until)),
		record:  Record{System: &m.system, Stays: make([]Histogram, n), Ages: make([]Histogram, n), Entries: make([]EntryCounts, len(m.users.edges))},
		waiting: make([]int, n), holding: make([]int, n), written: map[uint32]*versions{}, effects: map[uint64]*recorder{}, violations: map[string]Check{}}
	b.measured = make([]EntryCounts, len(m.users.edges))
	b.period = Period{To: sim.Time(b.length), Services: make([]Counts, n), Edges: make([]EdgeCounts, len(m.edges))}
	for _, e := range m.edges {
		b.record.Edges = append(b.record.Edges, Edge{e.from.index, e.to.index, &e.Call, e.fromEndpoint})
	}
	for id := range sim.NodeID(len(b.recorders)) {
		s, at := m.at(id)
		warm := at.Instance < s.Instances
		b.recorders[id] = recorder{stats: b, id: id, of: s, place: at, warm: warm, inService: warm}
		if at.Service != TheUsers && at.Instance != Warden {
			b.recorders[id].counts = &b.period.Services[at.Service]
		}
	}
	w.Observe(b)
	return b
}

// periodLength returns the shortest round duration that divides a run into at most 250 periods.
func periodLength(run time.Duration) time.Duration {
	for unit := time.Microsecond; ; unit *= 10 {
		for _, n := range []time.Duration{1, 2, 5} {
			if n*unit >= run/250 {
				return n * unit
			}
		}
	}
}

// turnTo closes the periods that end before now.
func (b *Books) turnTo(now sim.Time) {
	b.now = now
	if now > b.period.To {
		b.catchUp()
	}
}

func (b *Books) catchUp() {
	now := b.now
	for b.period.To < now {
		b.turn(b.period.To)
	}
	b.now = now
}

// turn closes the current period at the given time.
func (b *Books) turn(at sim.Time) {
	b.now = at
	for i := range b.recorders {
		b.recorders[i].integrate()
	}
	p, r := &b.period, &b.record
	p.Users.Latency.Merge(&p.Users.Good) // until now Latency held only the errors
	r.Periods = append(r.Periods, Period{p.From, at, p.Users, slices.Clone(p.Services), slices.Clone(p.Edges)})
	if len(r.Periods) >= maxPeriods {
		b.length *= 2
		warmUp := b.joined(r.Periods[:r.First])
		r.Periods, r.First = append(warmUp, b.joined(r.Periods[r.First:])...), len(warmUp)
	}
	p.From, p.To, p.Users = at, at.Add(b.length-time.Duration(at)%b.length), UserCounts{}
	clear(p.Edges)
	for i := range p.Services {
		p.Services[i] = Counts{Longest: b.waiting[i], Deepest: b.holding[i]}
	}
}

// joined merges periods into periods of the current length.
func (b *Books) joined(short []Period) (long []Period) {
	first := 0
	for i := range short {
		if time.Duration(short[i].To)%b.length == 0 || i == len(short)-1 {
			long, first = append(long, Sum(short[first:i+1])), i+1
		}
	}
	return long
}

// Begin ends the warm-up, which includes the current nanosecond.
func (b *Books) Begin() {
	b.turnTo(b.view.Now() + 1)
	b.turn(b.now)
	r := &b.record
	r.First, r.Slowest = len(r.Periods), nil
	clear(r.Stays)
	clear(r.Ages)
	clear(r.Entries)
	b.measuredFrom = b.now
	clear(b.measured)
	b.byAccess = accessCounts{}
	for i := range b.recorders {
		b.recorders[i].load, b.recorders[i].reservedBy = Load{}, nil
	}
}

// Record finishes the statistics and returns them.
func (b *Books) Record() *Record {
	b.turnTo(max(b.view.Now(), b.now))
	b.turn(b.now)
	r := &b.record
	r.ByAccess = b.byAccess.finished()
	b.countPending()
	b.finishEntries()
	r.Unfinished = nil
	for _, s := range b.model.services {
		r.Unfinished = append(r.Unfinished, b.unfinished(s))
	}
	r.Marks, r.Checks = b.allMarks(), b.checks()
	r.Loads, r.Probes = make([][]Load, len(b.model.services)), nil
	for i := range b.recorders {
		if d := &b.recorders[i]; d.counts != nil {
			r.Loads[d.place.Service], r.Probes = append(r.Loads[d.place.Service], d.load), append(r.Probes, d.probes()...)
		}
	}
	return r
}

// countPending records the ages of the operations that are in flight.
func (b *Books) countPending() {
	r, call := &b.record, &b.model.system.Users.Call
	patience := min(cmp.Or(call.Timeout, call.Deadline), cmp.Or(call.Deadline, call.Timeout))
	for _, id := range b.model.users.nodes {
		if p := b.recorders[id].process; p != nil {
			for c := range p.calls.all() {
				lasted, entry := b.now.Sub(c.is.stamps.began), &r.Entries[c.is.edge.index]
				kind := r.ByAccess[accessOf(c.is.flags)]
				r.Waiting.Add(lasted)
				kind.Waiting.Add(lasted)
				entry.Waiting.Add(lasted)
				if b.Operations != nil {
					b.Operations(Operation{Entry: c.is.edge.index, From: c.is.stamps.began, To: b.now, Pending: true})
				}
				if patience > 0 && lasted >= patience {
					r.Overdue++
					entry.Overdue++
					kind.Overdue++
				}
			}
		}
	}
}

// finishEntries completes Record.Entries. A single entry is not counted during the run, since it has the users' totals.
func (b *Books) finishEntries() {
	r := &b.record
	for i := range r.Entries {
		r.Entries[i].Latency.Merge(&r.Entries[i].Good) // until now Latency held only the errors
	}
	for i := r.First; len(r.Entries) == 1 && i < len(r.Periods); i++ {
		r.Entries[0].add(&r.Periods[i].Users)
	}
}

// probes returns the oldest attempt without a timeout on each edge whose breaker is half-open and admits no further
// probes.
func (d *recorder) probes() (list []Probe) {
	if d.process == nil {
		return nil
	}
	for i, e := range d.of.edges {
		b := &d.process.links[i].breaker
		if b.state != halfOpen || b.probes < e.Breaker.Probes {
			continue
		}
		var age time.Duration
		for a := range d.process.attempts.all() {
			if a.is.edge == e && a.is.epoch == b.epoch && a.is.timer == 0 {
				age = max(age, d.stats.view.Local(d.id).Sub(a.is.sent))
			}
		}
		if age > 0 {
			list = append(list, Probe{e.index, age})
		}
	}
	return list
}

// Wants selects node starts and faults.
func (b *Books) Wants(k sim.Kind) bool { return k == sim.Init || k >= sim.Crashed }

// Observe attaches a recorder to each process that starts, and records faults.
func (b *Books) Observe(e *sim.Event) {
	b.turnTo(e.Time)
	switch e.Kind {
	case sim.Init:
		d := &b.recorders[e.Node]
		d.integrate()
		switch p := b.view.Process(e.Node).(type) {
		case *instance:
			p.recorder, d.process = d, p
		case *controller:
			p.recorder = d
		}
		return
	case sim.Crashed:
		b.recorders[e.Node].crashed()
	}
	b.markFault(e)
}
