package runs

import (
	"math"

	"lightcone/internal/stats/quorumloss"
)

// Crashes holds what a run saw of random crashes, and what they do in the long run. All runs of a point have the same Risk.
type Crashes struct {
	Risk quorumloss.Risk   `json:"risk"`
	Seen quorumloss.Sample `json:"seen"`
}

// crashesAt returns the risk of a point, and what each of its runs saw. The risk is the zero value unless all runs have one.
func (t *Table) crashesAt(point int) (risk quorumloss.Risk, seen []quorumloss.Sample) {
	for _, r := range t.At(point) {
		if r.Crashes == nil {
			return quorumloss.Risk{}, nil
		}
		risk = r.Crashes.Risk
		seen = append(seen, r.Crashes.Seen)
	}
	return risk, seen
}

// IsLongRun reports whether the mean of a metric at a point rests on a block diagram, and so needs no rare event in the runs.
func (t *Table) IsLongRun(point, metric int) bool {
	risk, _ := t.crashesAt(point)
	return risk.Decides(t.Measures[metric].Name)
}

// longRun returns the mean of a metric for which IsLongRun holds.
func (t *Table) longRun(point, metric int, level float64) (e Estimate, ok bool) {
	risk, seen := t.crashesAt(point)
	exact, ok := risk.Estimate(t.Measures[metric].Name, seen, level)
	return estimate(exact), ok
}

// Gap returns what the runs of a point have missed of the loss of a quorum, or nil.
func (t *Table) Gap(point int) *quorumloss.Gap {
	risk, seen := t.crashesAt(point)
	return risk.Gap(quorumloss.Sum(seen))
}

// allowForGap makes room in the mean of a metric for the losses of a quorum that the runs have missed.
func (t *Table) allowForGap(e Estimate, point, metric int) Estimate {
	gap := t.Gap(point)
	name := t.Measures[metric].Name
	switch {
	case gap == nil || math.IsNaN(e.Value):
	case quorumloss.IsLength(name):
		e.Above = true
		e.dropInterval(ReasonFewEvents)
	case e.Known():
		low, high := gap.Widen(name, e.Low, e.High)
		e.widen(low, high, ", longer for the loss of a quorum")
	}
	return e
}
