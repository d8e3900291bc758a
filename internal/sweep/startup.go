package sweep

import (
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/meter"
	"lightcone/models/reliability"
	"lightcone/sim"
	"lightcone/sim/check"
)

// earlyPart defines the early phase of a run as the first 1/16 of the measured time. Its latency is compared with the
// rest to detect too short a warm-up.
const earlyPart = 16

// startup sums a run's latencies in the early phase after the warm-up (index 0) and in the rest of the run (index 1).
type startup struct {
	Sum [2]float64 `json:"sum"` // milliseconds
	N   [2]float64 `json:"n"`
}

// startupOf sums a run's latencies separately for the early phase and for the rest. It returns nil if the run has
// faults, load surges or a load curve, and therefore no steady state.
func startupOf(o *scenario.Outcome) *startup {
	if len(o.Plan.Faults) > 0 || o.Plan.Scenario.LoadVaries() {
		return nil
	}
	var s startup
	from := sim.Time(o.Plan.Scenario.WarmUp)
	add := func(at sim.Time, sum float64, n int) {
		if at < from {
			return
		}
		i := 0
		if at >= from+(o.Result.Now-from)/earlyPart {
			i = 1
		}
		s.Sum[i], s.N[i] = s.Sum[i]+sum, s.N[i]+float64(n)
	}
	for _, p := range steadyLatencies(o) {
		add(p.From, p.Sum, p.N)
	}
	for i := range o.History {
		if op := &o.History[i]; op.Outcome == check.OK {
			add(op.Invoke, meter.Milliseconds(op.Return.Sub(op.Invoke)), 1)
		}
	}
	if s.N[0] == 0 || s.N[1] == 0 {
		return nil
	}
	return &s
}

// stillRising returns the mean latency in the early phase and afterward. It also reports whether the rise is
// significant, and large enough to shift the overall mean by a sixth of its standard error. The transient usually
// outlasts the early phase, and then shifts the mean by more.
func stillRising(runs []*startup) (early, later float64, rising bool) {
	var parts [2]reliability.Sums
	for _, s := range runs {
		for i := range parts {
			parts[i].Part, parts[i].Whole = append(parts[i].Part, s.Sum[i]), append(parts[i].Whole, s.N[i])
		}
	}
	const level, minRise = 0.999, 1.1
	early, later = parts[0].Value(), parts[1].Value()
	if len(runs) < 3 || !(later > minRise*early) {
		return early, later, false
	}
	a, b := parts[0].Pseudo(), parts[1].Pseudo()
	return early, later, a != nil && b != nil && reliability.Paired(b, a, level).Low > 0 && (later-early)/earlyPart > parts[1].StandardError()/6
}
