package sweep

import (
	"math"

	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/goal"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/sweep/runs"
	"lightcone/protocols/declare"
)

const uncountedReason = "the store does not promise linearizability, and some runs have no count of lost writes"

func isLoss(metric string) bool {
	return metric == declare.WritesLost || metric == metrics.RecoveryPoint
}

// checkDamage corrects a finding on stale reads or lost writes by what the runs show apart from the estimate e.
func (w *Swept) checkDamage(f *goal.Finding, g sweptGoal, point int, e runs.Estimate) {
	name := w.Table.Measures[g.metric].Name
	b := g.bounds[point]
	wantsNone := b.Upper && b.Limit == 0
	noneSeen := e.Value == 0 && b.Judge(0, 0) == goal.Met
	if isLoss(name) && math.IsNaN(e.Value) {
		f.Value = "unknown"
		f.Why = "only a working service that passes its checks shows what has survived"
		if w.leavesLossUncounted(point) {
			f.Value = metrics.NotCounted
			f.Why = uncountedReason
		} else if name == metrics.RecoveryPoint && w.caveats.about(caveats.LostWrites, point) > 0 {
			f.Why = "the store loses writes, but does not measure their span"
		}
	}
	switch {
	case name == meter.StaleName && noneSeen && w.isLinearizableAt(point): // a stale read would violate the check
		f.Caveat = ""
		f.Judgment = goal.Met
		f.Why = ""
	case name == meter.StaleName && noneSeen && wantsNone && e.N >= runs.FewEqual:
		f.Judgment = goal.Met
		f.Why = ""
	case name == meter.StaleName && noneSeen && wantsNone:
		f.Why = "the runs are too few; use more seeds"
	case name == meter.StaleName && wantsNone && e.Value > 0: // what was seen is not zero, however wide the interval
		f.Judgment = goal.Missed
		f.Why = ""
	case name == meter.StaleName && wantsNone && math.IsNaN(e.Value) && w.caveats.about(caveats.StaleReads, point) > 0:
		f.Judgment = goal.Missed // the point withholds the share, but what was seen is not zero
		f.Value = "unknown"
		f.Why = "some runs had stale reads"
	case isLoss(name) && wantsNone && f.Judgment != goal.Missed && w.caveats.about(caveats.LostWrites, point) > 0:
		f.Judgment = goal.Missed
		f.Why = "some runs lost acknowledged writes"
	}
}
