package sweep

import (
	"math"
	"slices"

	"lightcone/internal/analysis/goal"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/analysis/unmodeled"
	"lightcone/internal/sweep/runs"
)

// parsePoint returns the records of a point and their limits. A metric that one run withholds is removed from all of them.
func parsePoint(texts [][]byte) (records []record, limits unmodeled.Limits, err error) {
	withheld := map[string]bool{}
	for _, text := range texts {
		rec, err := parseRecord(text)
		if err != nil {
			return nil, limits, err
		}
		records = append(records, rec)
		limits = limits.With(rec.Limits)
		for _, v := range rec.Values {
			if v.Value == nil && rec.Limits.Restricts(v.Name) {
				withheld[v.Name] = true
			}
		}
	}
	for i := range records {
		records[i].remove(withheld)
	}
	return records, limits, nil
}

// remove leaves some metrics of a run without a value.
func (r *record) remove(names map[string]bool) {
	for i, v := range r.Values {
		if !names[v.Name] {
			continue
		}
		r.Values[i] = recordValue{Name: v.Name, Unit: v.Unit, Kind: v.Kind}
		delete(r.Lengths, v.Name)
		for _, h := range r.Histograms {
			delete(h.Quantiles, v.Name)
		}
		r.Histograms = slices.DeleteFunc(r.Histograms, func(h runs.Histogram) bool { return len(h.Quantiles) == 0 })
	}
}

// checkFarOff corrects an undecided finding at a point whose real failovers may take far longer than the simulated ones.
func (w *Swept) checkFarOff(f *goal.Finding, g sweptGoal, point int, e runs.Estimate) {
	n := w.natureOf(g)
	if f.Judgment != goal.Undecided || !w.limits[point].FarOff || n.Kind == "" || n.Kind == metrics.Damage {
		return
	}
	switch {
	case math.IsNaN(e.Value):
		f.Value = "unknown"
		f.Why = goal.LongerFailovers + " may be most of the outage; " + unmodeled.AskGenericModel
	case g.IsObjective() && e.N > 1: // the judge checks each run's outage, both with the margin and without it
		f.Judgment = goal.Met
		f.Why = ""
	}
}
