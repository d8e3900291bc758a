package services

import (
	"cmp"
	"fmt"
	"slices"

	"lightcone/internal/text/faultwords"
	"lightcone/sim"
)

// maxMarks is the maximum number of timeline events of each kind, such as breaker openings, that a record keeps.
const maxMarks = 1000

func (b *Books) mark(kind MarkKind, service int, text string) {
	b.keep(Mark{Time: b.view.Now(), Kind: kind, Service: service, Text: text})
}

func (b *Books) keep(m Mark) {
	kind := m.Kind
	if m.Spare {
		kind = markKinds
	} else if kind <= FaultEnds {
		b.faultChanged(m)
	}
	b.marks[kind]++
	if b.marks[kind] <= maxMarks {
		b.record.Marks = append(b.record.Marks, m)
	} else if kind <= FaultEnds {
		b.lastFault = []Mark{m}
	}
}

// maxTraffic is the maximum length of Record.AtFaults.
const maxTraffic = 64

// faultChanged records the beginning or the end of a fault.
func (b *Books) faultChanged(m Mark) {
	r := &b.record
	if m.Kind == FaultBegins {
		r.Faults, r.Unhealed = r.Faults+1, r.Unhealed+1
	} else {
		r.Unhealed = max(0, r.Unhealed-1)
	}
	if n := len(r.AtFaults); n == maxTraffic || n > 0 && r.AtFaults[n-1].Time == m.Time {
		return
	}
	t := Traffic{m.Time, make([]int, len(r.Edges)), make([]int, len(r.Edges))}
	add := func(edges []EdgeCounts) {
		for e := range edges {
			t.Calls[e] += edges[e].Calls
			t.Attempts[e] += edges[e].Attempts
		}
	}
	for i := range r.Periods {
		add(r.Periods[i].Edges)
	}
	add(b.period.Edges)
	r.AtFaults = append(r.AtFaults, t)
}

// activateFaults adds a spare instance's active faults to the timeline when its scaling group starts to use the
// instance.
func (d *recorder) activateFaults() {
	for b := d.stats; d.warm && d.dormant > 0; d.dormant-- {
		b.mark(FaultBegins, d.place.Service, b.model.Name(d.id)+" is added while it is faulty")
		if d.process == nil {
			b.record.Faults-- // the instance has never run
		}
	}
}

// allMarks returns the marks in time order, including those for surges.
func (b *Books) allMarks() []Mark {
	marks := slices.Concat(b.record.Marks, b.lastFault)
	for _, s := range b.model.system.Users.Surges {
		text := fmt.Sprintf("traffic surges to %v times the normal rate", s.Factor)
		marks = append(marks, Mark{Time: sim.Time(s.At), Kind: FaultBegins, Service: TheUsers, Text: text},
			Mark{Time: sim.Time(s.At + s.For), Kind: FaultEnds, Service: TheUsers, Text: "the surge ends"})
	}
	slices.SortStableFunc(marks, func(a, b Mark) int { return cmp.Compare(a.Time, b.Time) })
	return slices.DeleteFunc(marks, func(m Mark) bool { return m.Time > b.now })
}

func (b *Books) markFault(e *sim.Event) {
	d, who := &recorder{place: Place{Service: TheUsers}}, "the network"
	if e.Node >= 0 {
		d, who = &b.recorders[e.Node], b.model.Name(e.Node)
	}
	mark := func(kind MarkKind, text string) {
		spare := kind == FaultBegins && d.counts != nil && !d.warm || kind == FaultEnds && d.dormant > 0
		if spare && kind == FaultBegins {
			d.dormant++
		} else if spare {
			d.dormant--
		}
		b.keep(Mark{Time: b.view.Now(), Kind: kind, Service: d.place.Service, Text: text, Spare: spare, Slows: slows(e.Action())})
	}
	switch e.Kind {
	case sim.Crashed:
		mark(FaultBegins, who+" crashes")
		if d.paused {
			d.paused = false
			mark(FaultEnds, "the stall of "+who+" ends in a crash")
		}
	case sim.Recovered:
		mark(FaultEnds, who+" recovers")
	case sim.Paused:
		d.paused = true
		mark(FaultBegins, who+" stalls")
	case sim.Resumed:
		d.paused = false
		mark(FaultEnds, who+" resumes")
	case sim.CutMade:
		mark(FaultBegins, "the network is partitioned")
	case sim.CutHealed:
		mark(FaultEnds, "the partition heals")
	case sim.Custom:
		if e.Impairment.Ends() {
			mark(FaultEnds, who+" returns to normal")
			return
		}
		text := b.worded(e, who)
		mark(FaultBegins, text)
		if !e.Impairment.Starts() { // such as a clock step
			mark(FaultEnds, text)
		}
	}
}

// worded returns the text of a fault's event, with service names in place of node IDs.
func (b *Books) worded(e *sim.Event, who string) string {
	switch a := e.Action().(type) {
	case sim.Slow:
		return fmt.Sprintf("%s becomes %v times slower", who, a.Factor)
	case sim.FailRequests:
		if a.P < 1 {
			return fmt.Sprintf("%s starts to return errors for %.4g %% of requests", who, float64(100*a.P))
		}
		return who + " starts to return errors"
	}
	if b.Describe != nil {
		return b.Describe(e)
	}
	return faultwords.Teller{Names: b.model.Name}.Event(e)
}

// slows reports whether an action slows a node or its disk.
func slows(a sim.Action) bool {
	switch a.(type) {
	case sim.Slow, sim.SlowDisk:
		return true
	}
	return false
}

// switched records that a breaker has opened or closed.
func (d *recorder) switched(e *edge, opened bool) {
	if d == nil {
		return
	}
	kind, verb := BreakerCloses, " closes"
	if opened {
		kind, verb = BreakerOpens, " opens"
		d.edge(e).Opened++
	}
	d.stats.mark(kind, e.to.index, d.stats.model.Name(d.id)+verb+" its breaker to "+e.To)
}

func (d *recorder) checked(id sim.NodeID, healthy bool) {
	switch {
	case d == nil:
	case healthy:
		d.stats.mark(PutBack, d.of.index, d.stats.model.Name(id)+" is put back in service")
	default:
		if d.stats.record.Unhealed == 0 {
			d.stats.period.Services[d.of.index].Ejected++
		}
		d.stats.mark(TakenOut, d.of.index, d.stats.model.Name(id)+" is taken out of service")
	}
}

// outlier records that outlier detection has ejected an instance, or would have if its limit had allowed that.
func (d *recorder) outlier(of *service, id sim.NodeID, ejected bool) {
	switch {
	case d == nil:
	case ejected:
		d.stats.period.Services[of.index].Outliers++
		d.stats.mark(TakenOut, of.index, d.stats.model.Name(d.id)+" ejects "+d.stats.model.Name(id))
	default:
		d.stats.period.Services[of.index].Spared++
	}
}

func (d *recorder) restored(of *service, id sim.NodeID, checked bool) {
	if d == nil {
		return
	}
	text := d.stats.model.Name(d.id) + " uses " + d.stats.model.Name(id) + " again"
	if checked {
		text += " because it passed a health check"
	}
	d.stats.mark(PutBack, of.index, text)
}

func (d *recorder) scaled(from, to int) {
	if d != nil {
		d.stats.turnTo(d.stats.view.Now())
		d.stats.period.Services[d.of.index].Resized++
		d.stats.mark(Scaled, d.of.index, fmt.Sprintf("%s scales from %d to %d", d.of.Name, from, to))
	}
}
