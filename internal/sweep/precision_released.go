package sweep

import (
	"cmp"
	"math"

	"lightcone/internal/input/sweepspec"
	"lightcone/internal/sweep/runs"
	"lightcone/models/reliability"
	"lightcone/sim/measure"
)

// rareEventsRevision is the first recordRevision whose sweeps stop by the rule of shortfall.
const rareEventsRevision = 4

// wasPrecise is the stopping rule of the earlier revisions. Their shards merge only if it finds them complete.
func wasPrecise(seeds *sweepspec.Seeds, records []record) bool {
	var values, parts, wholes []float64
	var latency *runs.Table // for a metric in milliseconds, whose confidence interval needs a table
	for _, r := range records {
		for _, v := range r.Values {
			if !runs.RefersTo(seeds.Of, v.Name) {
				continue
			}
			if v.Value != nil && !v.Unbiased { // an unbiased run counts through its sums alone
				values = append(values, *v.Value)
			}
			if v.Unit == "ms" && r.Revision > 0 { // shards from earlier versions stopped by the earlier rule
				latency = cmp.Or(latency, &runs.Table{Measures: []runs.Measure{{Name: v.Name, Unit: v.Unit}}})
				latency.Kinds = []measure.Kind{measure.KindLatency} // those versions took every mean in ms for a latency
				latency.Rows = append(latency.Rows, r.rowOf(v))
			}
			if v.Part != nil && v.Whole != nil {
				parts, wholes = append(parts, *v.Part), append(wholes, *v.Whole)
			}
		}
	}
	e := reliability.SkewedMean(values, runs.Confidence)
	if len(parts) > 0 && len(parts) >= len(values) {
		e = reliability.Sums{Part: parts, Whole: wholes}.Estimate(runs.Confidence)
	}
	if latency != nil {
		shown := latency.Estimate(0, 0, runs.Mean, runs.Confidence)
		e.Value, e.Low, e.High = shown.Value, shown.Low, shown.High
	}
	if e.N < 2 || math.IsNaN(e.Low) {
		return false
	}
	if e.Low == e.High {
		return true
	}
	return reliability.RelativeStop{Width: float64(seeds.Precision), MinCycles: min(e.N, seeds.AtLeast)}.Done(e)
}
