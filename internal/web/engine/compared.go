package engine

import (
	"math"
	"slices"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/sweep/runs"
	"lightcone/sim"
	"lightcone/sim/check"
)

// compared says how a comparison presents the metrics of a run. It names them as the table Metrics does.
type compared struct {
	Leading []string // the most important first
	Omitted []string // they would mislead
}

func comparedOf(o *scenario.Outcome) (c compared) {
	const room = 6 // as in "lightcone compare"
	q := o.Plan.Scenario.Question()
	q.Facts |= metrics.Compared
	names := metrics.Order(q, valuesOf(o.Measures)).First(room)

	// The reader has caused the faults, and wants to see their effect first.
	for _, outage := range []string{metrics.ByTime, metrics.Longest} {
		if i := slices.Index(names, outage); i > 0 {
			names = slices.Insert(slices.Delete(names, i, i+1), 0, outage)
		}
	}
	for _, name := range names {
		c.Leading = append(c.Leading, runs.MetricLabel(name))
	}
	if isMostlyIdleTraffic(o) {
		c.Omitted = []string{runs.MetricLabel(meter.MessagesName), runs.MetricLabel(meter.BetweenName)}
	}
	return c
}

func valuesOf(measures []result.Measure) metrics.Values {
	v := metrics.Values{Points: 1}
	byName := map[string]result.Measure{}
	for _, m := range measures {
		if !math.IsNaN(m.Value) {
			v.Names = append(v.Names, m.Name)
			byName[m.Name] = m
		}
	}
	v.Mean = func(_ int, name string) (float64, bool) {
		if m, found := byName[name]; found {
			return m.Value, m.Above
		}
		return math.NaN(), false
	}
	return v
}

// isMostlyIdleTraffic reports whether nearly all recorded messages were sent while no operation was being served, as heartbeats
// are. The messages per operation then measure only the length of the run.
func isMostlyIdleTraffic(o *scenario.Outcome) bool {
	const nearlyAll = 0.9
	var sent, idle int
	pending := o.History
	busyUntil := sim.Time(-1)
	for _, e := range o.Trace.Whole() {
		if e.Kind != sim.Send {
			continue
		}
		for ; len(pending) > 0 && pending[0].Invoke <= e.Time; pending = pending[1:] {
			if pending[0].Outcome == check.OK {
				busyUntil = max(busyUntil, pending[0].Return)
			}
		}
		sent++
		if e.Time > busyUntil {
			idle++
		}
	}
	return float64(idle) > nearlyAll*float64(sent)
}
