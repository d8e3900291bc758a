package lessons

import (
	"cmp"
	"math"
	"slices"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/studies"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/runs"
)

// lesson is a sweep that words its own answer.
type lesson struct {
	studies.Declared
	factors []string // those that the answer accounts for
	metrics []string // those that it needs
	answer  func(points) string
}

// point is one point of a finished sweep.
type point struct {
	*scenario.Scenario
	level map[string]runs.Level // by factor
	mean  map[string]float64    // by metric id
	text  map[string]string     // each mean, rounded as in the tables and with its unit
}

// Answer returns the sentences with which the sweep's output and report open, or "".
func (l lesson) Answer(w *sweep.Swept) string {
	if _, failed := w.Runs(); failed > 0 || !l.accountsFor(w.Table) {
		return ""
	}
	var all points
	for i := range w.Table.Points {
		p, ok := l.pointAt(w, i)
		if !ok {
			return ""
		}
		all = append(all, p)
	}
	return l.answer(all)
}

// accountsFor reports whether the table has exactly the lesson's factors.
func (l lesson) accountsFor(t *runs.Table) bool {
	isForeign := func(f runs.Factor) bool { return !slices.Contains(l.factors, f.Name) }
	return len(t.Factors) == len(l.factors) && !slices.ContainsFunc(t.Factors, isForeign)
}

// pointAt returns false if a metric is missing, or if its mean is only a bound.
func (l lesson) pointAt(w *sweep.Swept, i int) (point, bool) {
	s, err := w.Sweep.At(w.Sweep.Point(i))
	if err != nil {
		return point{}, false
	}
	p := point{
		Scenario: s,
		level:    map[string]runs.Level{},
		mean:     map[string]float64{},
		text:     map[string]string{},
	}
	for f, factor := range w.Table.Factors {
		p.level[factor.Name] = factor.Levels[w.Table.Points[i][f]]
	}
	for _, id := range l.metrics {
		metric, err := w.Table.Measure(id)
		if err != nil {
			return point{}, false
		}
		e := w.Table.Estimate(i, metric, runs.Mean, runs.Confidence)
		if math.IsNaN(e.Value) || e.Above || e.Partial {
			return point{}, false
		}
		p.mean[id] = e.Value
		p.text[id] = document.TextIn(w.Table, metric).Value(e)
	}
	return p, true
}

type points []point

// where returns the points at one level of a factor.
func (all points) where(factor, label string) points {
	return slices.DeleteFunc(slices.Clone(all), func(p point) bool { return p.level[factor].Label != label })
}

// sortedBy returns the points in ascending order of a numeric factor.
func (all points) sortedBy(factor string) points {
	return slices.SortedStableFunc(slices.Values(all), func(a, b point) int {
		return cmp.Compare(a.level[factor].Value, b.level[factor].Value)
	})
}

func (all points) last() point { return all[len(all)-1] }
