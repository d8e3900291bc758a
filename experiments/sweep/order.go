package sweep

import (
	"cmp"
	"slices"

	"lightcone/experiments/result"
	"lightcone/experiments/runs"
)

// order returns the metrics in display order: those with expectations or plots, then the client metrics, then the
// protocol's own.
func (w *Swept) order() []int { return result.InOrder(w.Table, w.first()) }

// first returns the names of the metrics to show first.
func (w *Swept) first() []string { return append(w.asked(), result.Leading(w.Table)...) }

// asked returns the metrics that the scenario or the study refers to.
func (w *Swept) asked() []string {
	var list []string
	add := func(name string) {
		if m, err := w.Table.Measure(name); err == nil && !slices.Contains(list, w.Table.Measures[m].Name) {
			list = append(list, w.Table.Measures[m].Name)
		}
	}
	for _, e := range w.Expectations {
		add(e.Measure)
	}
	for _, name := range mentioned(w.Sweep.Scenario) {
		add(name)
	}
	return list
}

// arrange sorts the metrics of each point, and the differences, into display order.
func (w *Swept) arrange(s *Summary) {
	first := w.first()
	for i := range s.Points {
		slices.SortStableFunc(s.Points[i].Measures, func(a, b runs.SummaryMeasure) int {
			return cmp.Compare(result.Rank(first, a.Name), result.Rank(first, b.Name))
		})
	}
	slices.SortStableFunc(s.Differences, func(a, b SummaryDifference) int {
		return cmp.Compare(result.Rank(first, a.Measure), result.Rank(first, b.Measure))
	})
}
