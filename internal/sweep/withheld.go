package sweep

import (
	"math"
	"slices"

	"lightcone/internal/analysis/caveats"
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
		if v.Value != nil {
			if r.Evidence.Optimistic == nil {
				r.Evidence.Optimistic = map[string]float64{}
			}
			r.Evidence.Optimistic[v.Name] = *v.Value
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
	b := g.bounds[point]
	f.Why = goal.LongerFailovers + " may be most of the outage; " + unmodeled.AskGenericModel
	if math.IsNaN(e.Value) {
		f.Value = "unknown"
	}
	if best := w.bestCase(g, point); b.Judge(best, best) == goal.Missed {
		f.Judgment = goal.Missed
		f.Value = "at best " + w.claimOf(g, point).Text(best)
		f.Basis = ""
		f.Distance = b.Distance(best)
		f.Why = ""
	}
	if n.Form == metrics.Length && b.Upper && w.boundsOutages(g, point, e) {
		f.Judgment = goal.Met
		f.Why = ""
	}
}

// bestCase returns the best value that any run of a point withholds, or NaN if the runs do not bound the real value.
func (w *Swept) bestCase(g sweptGoal, point int) float64 {
	name := w.Table.Measures[g.metric].Name
	b := g.bounds[point]
	// A longer failover makes neither of these easier to get.
	about := w.aspectOf(g, point)
	n := w.natureOf(g)
	asksForService := n.Kind == metrics.OutageTime && about == caveats.Service && (n.Form != metrics.BadShare || b.Upper)
	asksForSpeed := n.Kind == metrics.Latency && b.Upper
	if !asksForService && !asksForSpeed || !w.hasEnoughRuns(point) {
		return math.NaN()
	}
	var values []float64
	for _, run := range w.evidence[point] {
		value, ok := run.Optimistic[name]
		if !ok {
			return math.NaN()
		}
		values = append(values, value)
	}
	if b.Upper {
		return slices.Min(values)
	}
	return slices.Max(values)
}

// boundsOutages reports whether the runs of a point meet an upper bound on a length, of which they give only lower bounds.
func (w *Swept) boundsOutages(g sweptGoal, point int, e runs.Estimate) bool {
	if math.IsNaN(e.Value) || w.runsWith(point, func(run evidence) bool { return run.EndsDown }) > 0 { // no margin bounds such an outage
		return false
	}
	if g.IsObjective() { // the judge checks each run's outage, both with the margin and without it
		return e.N > 1
	}
	for i, run := range w.valuesAt(point, g.metric) {
		longest := run.Value + w.evidence[point][i].Margin
		if g.bounds[point].Judge(longest, longest) != goal.Met {
			return false
		}
	}
	return w.hasEnoughRuns(point)
}

// hasEnoughRuns reports whether a point's runs decide a goal on their mean if they all agree.
func (w *Swept) hasEnoughRuns(point int) bool {
	if w.Table.Random(point) {
		return len(w.Table.At(point)) >= runs.FewEqual
	}
	return len(w.Table.At(point)) > 1
}
