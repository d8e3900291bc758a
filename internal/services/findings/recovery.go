package findings

import (
	"cmp"
	"math"
	"slices"
	"time"

	"lightcone/experiments/result"
	"lightcone/internal/services/model"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// Analyze returns the analysis of a record, which must not change afterward.
func Analyze(record *services.Record) Analysis { return Analysis{read(record).analysis()} }

func (r *run) analysis() *analysis {
	c := r.inWindows()
	c.skipHarmlessFaults()
	return c
}

func (c *analysis) ofRecovery() []result.Measure {
	recovered, load := math.NaN(), math.NaN()
	recovery := declare.Plain(RecoveryName, "s", math.NaN(), 1)
	if len(c.faults) > 0 {
		load = c.amplification()
	}
	if c.hasRecoveryTime() {
		recovered = 0
		interval := c.recoveryInterval()
		if !interval.Open {
			recovered = 1
		}
		recovery = declare.Duration(RecoveryName, "s", interval.Observed())
		if recovered == 1 && c.faultJustBegan() {
			recovered = math.NaN()
			recovery.Above = true
			recovery.Note = "the run ends too soon after a fault begins to tell whether the system recovers; raise the duration"
		}
	}
	return []result.Measure{declare.Count(FaultsName, "faults", c.Faults), declare.Plain(RecoveredName, "of runs", recovered, 1),
		recovery, declare.Plain(AmplificationName, "attempts per call", load, 1)}
}

// faultJustBegan reports whether a fault began so late that its effect need not show yet.
func (c *analysis) faultJustBegan() bool {
	last := c.faults[len(c.faults)-1]
	return last.Kind == services.FaultBegins && over(c.moments, last.Time) >= len(c.moments)-settled
}

// recoveryInterval returns the time from the last fault until recovery. If the run did not recover, the interval is open
// and lasts as long as the system was seen to be unhealthy.
func (c *analysis) recoveryInterval() measure.Interval {
	after, recovered := c.recovery()
	unhealthy := measure.Span{From: c.lastFault(), To: c.lastFault().Add(after)}
	if c.lingers(unhealthy.To) || len(c.stuckBreakers()) > 0 {
		unhealthy.To = c.end()
	}
	return measure.Interval{Span: unhealthy, Open: !recovered}
}

// amplification returns the largest product of attempts per call along a call chain, in the phase of the run where it
// is highest. Phases are delimited by the starts and ends of faults. The last phase ends at recovery, so that the quiet
// remainder of the run does not dilute the result.
func (c *analysis) amplification() (most float64) {
	phase := c.sum(nil)
	for _, counts := range c.phases() {
		calls := 0
		for e := range counts {
			phase.Edges[e].Calls += counts[e].Calls
			phase.Edges[e].Attempts += counts[e].Attempts
			calls = max(calls, phase.Edges[e].Calls)
		}
		if calls >= 2*enough { // a phase with fewer calls joins the next
			most = max(most, slices.Max(c.amplified(&phase)))
			clear(phase.Edges)
		}
	}
	return cmp.Or(most, slices.Max(c.amplified(&phase)), 1)
}

// phases returns the calls and attempts of each phase, by edge.
func (c *analysis) phases() (phases [][]services.EdgeCounts) {
	for i := 1; i < len(c.AtFaults); i++ {
		from, to, counts := &c.AtFaults[i-1], &c.AtFaults[i], make([]services.EdgeCounts, len(c.Edges))
		for e := range counts {
			counts[e].Calls, counts[e].Attempts = to.Calls[e]-from.Calls[e], to.Attempts[e]-from.Attempts[e]
		}
		phases = append(phases, counts)
	}
	between := func(from, to sim.Time) {
		first := over(c.Periods, from)
		phases = append(phases, c.sum(c.Periods[first:max(first, over(c.Periods, to))]).Edges)
	}
	for _, s := range c.System.Users.Surges {
		between(sim.Time(s.At), sim.Time(s.At+s.For))
	}
	from, to := c.lastFault(), c.end()
	if n := len(c.AtFaults); n > 0 {
		from = c.AtFaults[n-1].Time
	}
	if after, recovered := c.recovery(); recovered && !c.faultLasts() {
		to = c.lastFault().Add(after)
	}
	between(from, to)
	return phases
}

// hasRecoveryTime reports whether there was a fault, and a normal state before it to which the system could return.
func (c *analysis) hasRecoveryTime() bool { return len(c.faults) > 0 && !c.overloadedBefore() }

// overloadedBefore reports whether the system was already overloaded before the first fault: a queue or the failure
// rate grew from the start of the run until that fault, and is still high at the end.
func (c *analysis) overloadedBefore() bool {
	if c.calm < 4 {
		return false
	}
	start, before := c.sum(c.moments[:max(1, c.calm/8)]).Users.Ended, c.sum(c.moments[c.calm*3/4:c.calm]).Users.Ended
	end := &c.finalWindow().Users.Ended
	usual := per(errorsOf(&start)+1, start.All()+1)
	if exceeds(errorsOf(&before), before.All(), usual+0.05) && exceeds(errorsOf(end), end.All(), usual+0.05) {
		return true
	}
	return slices.ContainsFunc(c.order, func(s int) bool {
		middle, last := pile(&c.moments[c.calm/2], s), pile(&c.moments[c.calm-1], s)
		growth, arrived := last-pile(&c.moments[0], s), float64(c.usual.Services[s].Arrived)
		return growth > arrived/50+float64(2*math.Sqrt(arrived)) && last > 1.2*middle && pile(&c.moments[len(c.moments)-1], s) > last
	})
}

// faultLasts reports whether a fault or a surge is still active at the end.
func (r *run) faultLasts() bool {
	return r.Unhealed > 0 || slices.ContainsFunc(r.System.Users.Surges, func(s services.Surge) bool {
		return sim.Time(s.At) <= r.end() && r.end() < sim.Time(s.At+s.For)
	})
}

// finalWindow returns the second half of the time since the last fault, or of the run if there was none.
func (r *run) finalWindow() *period {
	left := r.end()
	if len(r.faults) > 0 {
		left -= r.lastFault()
	}
	if r.final == nil || r.finalOf != left { // each service asks for it
		r.final = new(r.since(r.end() - max(left/2, 1)))
		r.finalOf = left
	}
	return r.final
}

// lastMark returns the start or end of a fault from which recovery is timed.
func (r *run) lastMark() *services.Mark { return &r.faults[len(r.faults)-1-r.harmless] }

// lastFault returns the time of lastMark.
func (r *run) lastFault() sim.Time { return r.lastMark().Time }

// skipHarmlessFaults keeps a fault that begins after the last unhealthy window from resetting the time to recover to 0.
func (c *analysis) skipHarmlessFaults() {
	spans := c.faultSpans()
	if len(spans) < 2 {
		return
	}
	var healthyFrom sim.Time
	for i := c.calm; i < len(c.moments); i++ {
		if c.isDegraded(&c.moments[i], i) {
			healthyFrom = c.moments[i].To
		}
	}
	first := slices.IndexFunc(spans, func(s measure.Interval) bool { return s.From >= healthyFrom })
	if first <= 0 {
		return
	}
	earlier := slices.IndexFunc(c.faults, func(m services.Mark) bool { return m.Time >= spans[first].From })
	c.harmless = len(c.faults) - earlier
	if after, recovered := c.recovery(); after == 0 || !recovered { // there is no finished recovery to preserve
		c.harmless = 0
	}
}

// settled is the number of final time windows that must be healthy for a run to count as recovered.
const settled = 3

// recovery returns how long the system stays unhealthy after the last fault, and whether it recovers. A busy queue has
// unhealthy windows by chance. So once the system has been healthy for a tenth of the run, an unhealthy window counts
// only if the rest of the run is unhealthy as a whole, and no load curve can explain that. If problems come in waves, the
// healthy time at the end must be longer than any gap between two waves.
func (c *analysis) recovery() (after time.Duration, recovered bool) {
	until, last, lull := c.lastFault(), -1, sim.Time(0)
	for i := c.calm; i < len(c.moments); i++ {
		m := &c.moments[i]
		// Near recovery, a single time window may look healthy, so also test eight windows combined.
		if !c.isDegraded(m, i) && (last < 0 || last != i-1 || !c.isDegraded(new(c.sum(c.moments[i:min(i+8, len(c.moments))])), i)) {
			continue
		}
		if m.From-until > c.end()/10 {
			if rest := c.since(until); c.loadVaries(until) || !c.isDegraded(&rest, i) {
				break
			}
		}
		lull, until, last = max(lull, m.From-until), max(until, m.To), i
	}
	quiet := last < 0 || last < len(c.moments)-settled && c.end()-until > lull
	return until.Sub(c.lastFault()), quiet && !c.lingers(until) && len(c.stuckBreakers()) == 0
}

// lingers reports whether failures or degraded responses stay above the baseline to the end of the run, even if by too
// little to show in a single time window. This happens, for example, when one instance out of thirty is down.
func (c *analysis) lingers(from sim.Time) bool {
	late := c.since(c.end() - (c.end()-from)/2)
	now, usual := &late.Users.Ended, &c.usual.Users.Ended
	n, m := now.All(), usual.All()
	if n == 0 || m == 0 {
		return false
	}
	pooled := 1 - per(now[services.OK]+usual[services.OK], n+m)
	noise := math.Sqrt(float64(pooled*(1-pooled)) * (1/float64(n) + 1/float64(m)))
	return c.faultLasts() && per(usual[services.OK], m)-per(now[services.OK], n) > max(0.01, 3*noise)
}

// isDegraded reports whether users get worse service than in the baseline, or work has piled up, during p. moment is the
// index of a time window within p.
func (c *analysis) isDegraded(p *period, moment int) bool {
	return c.degradationIn(p, c.inFlight[moment]) != healthy || slices.ContainsFunc(c.order, func(s int) bool { return c.behind(p, s) })
}

// behind reports whether a service has an abnormally large backlog, which users may not notice. If the run has no
// baseline and is stationary, any backlog counts as normal.
func (c *analysis) behind(p *period, s int) bool {
	return c.piled(p, s) && (c.calm > 0 || c.batches == nil && (c.System.Services[s].Messages != nil || c.hasGrown(p, s)))
}

// hasGrown reports whether a service's queue is longer in p than at the start of the run, by more than chance. Even at
// full utilization, chance moves a queue only by about the square root of its arrivals.
func (c *analysis) hasGrown(p *period, s int) bool {
	return pile(p, s)-pile(&c.moments[0], s) > 3*math.Sqrt(float64(c.total.Services[s].Arrived))
}

// faultSpans returns the intervals in which at least one fault is active. A [measure.FaultWatch] cannot time them,
// because surges count as faults here, and the faults of spare instances do not.
func (r *run) faultSpans() measure.Intervals {
	var faulty measure.Stopwatch
	active := 0
	for _, m := range r.faults {
		if m.Kind == services.FaultBegins {
			active++
			faulty.Start(m.Time)
			continue
		}
		active = max(active-1, 0)
		if active == 0 {
			faulty.Stop(m.Time)
		}
	}
	return faulty.Intervals(measure.Span{To: r.end()})
}
