package scenario

import (
	"math"
	"slices"

	"lightcone/experiments/result"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/analysis/unmodeled"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Limits says which figures of the run may be printed. The run's metrics already follow it. It is for lightcone's own commands.
func (o *Outcome) Limits() unmodeled.Limits { return o.limits }

// withholdFigures removes the figures that the run cannot know, or turns them into lower bounds.
func (o *Outcome) withholdFigures() {
	o.withholdLostWrites()
	o.limits = unmodeled.LimitsOf(o.caveats, o.value(result.LongestName))
	for i, m := range o.Measures {
		o.Measures[i] = o.limits.Apply(m)
	}
	if o.limits.NotModeled { // these notes repeat the figures
		o.caveats = slices.DeleteFunc(o.caveats, func(n caveats.Note) bool { return n.Class == caveats.Damage })
	}
}

// withholdLostWrites removes a count of 0 lost writes if no primary is left to be compared with, since a failover could
// still lose some.
func (o *Outcome) withholdLostWrites() {
	in := o.Plan.Instance
	mayLose := in.MeasuresDamage && len(in.Promises) == 0
	if !mayLose || !o.staysDown() {
		return
	}
	for i := range o.Measures {
		if m := &o.Measures[i]; m.Name == declare.WritesLost && m.Value == 0 {
			m.Value = math.NaN()
			m.Note = "the number of lost writes is unknown, since no backup took over after the last failure"
		}
	}
}

// staysDown reports whether the service is down at the end. Under random faults, a run merely ends in one of many outages.
func (o *Outcome) staysDown() bool {
	return caveats.Has(o.caveats, caveats.Down) && !o.Plan.Scenario.FailsByChance()
}

// LosesNoWrite reports whether the run shows that every acknowledged write has survived, whether or not its store counts lost
// writes. It is for lightcone's own commands.
func (o *Outcome) LosesNoWrite() bool {
	if o.Has(declare.WritesLost) {
		return o.value(declare.WritesLost) == 0
	}
	const linearizable = "linearizable"
	isLinearizable := slices.Contains(o.Plan.Instance.Promises, linearizable) && slices.Contains(o.Consistency(), linearizable)
	// Only a working service shows what has survived.
	isShown := isLinearizable && !o.staysDown() && !caveats.Has(o.caveats, caveats.LostWrites)
	return isShown && !o.limits.Withholds(declare.WritesLost, 0)
}

// StaleReads returns the share of stale reads, whether or not the run has that metric. It is for lightcone's own commands.
func (o *Outcome) StaleReads() result.Measure {
	return o.limits.Apply(meter.StaleReads(o.History, sim.Time(o.Plan.Scenario.WarmUp)))
}
