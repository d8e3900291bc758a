package runs

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"lightcone/internal/text/prose"
)

// lowerBounds returns the values of a metric at a point that are lower bounds.
func (t *Table) lowerBounds(point, metric int) []float64 {
	var bounds []float64
	for _, r := range t.At(point) {
		if r.isBound(metric) {
			bounds = append(bounds, r.Values[metric])
		}
	}
	return bounds
}

// reachesBound reports whether any run has a lower bound of at most x. The true value of such a run may lie on either
// side of x.
func (t *Table) reachesBound(point, metric int, x float64) bool {
	bounds := t.lowerBounds(point, metric)
	return len(bounds) > 0 && slices.Min(bounds) <= x
}

// censor counts the runs that lack an exact value, and removes from an estimate whatever those runs could overturn.
func (t *Table) censor(e Estimate, point, metric int, s Statistic) Estimate {
	e.Missing = len(t.At(point)) - e.N
	e.Bounds = len(t.lowerBounds(point, metric))
	if e.N == 0 {
		return e
	}
	if s == Mean && t.Pooled(point, metric) {
		return e // the pool knows which of its samples are lower bounds
	}
	e.Partial = e.Missing > 0 && !t.perEvent(point, metric)
	e.Above = e.Bounds > 0 && t.dependsOnBounds(point, metric, s, e.Value)
	switch {
	case e.Partial:
		e.dropInterval(ReasonMissingValues)
	case e.Above:
		e.dropInterval(ReasonLowerBounds)
	case s.kind == "quantile" && t.reachesBound(point, metric, e.High):
		e.High = math.Inf(1)
	case s == SD && e.Bounds > 0:
		e.Value = math.NaN() // the true values may be closer together or further apart
	}
	return e
}

// dependsOnBounds reports whether a statistic could rise if the lower bounds were replaced by their true values.
func (t *Table) dependsOnBounds(point, metric int, s Statistic, value float64) bool {
	switch s {
	case Mean:
		return !t.allowsForCensoring(point, metric)
	case Max:
		return true
	case SD:
		return false
	case Nonzero:
		return t.reachesBound(point, metric, 0)
	}
	return t.reachesBound(point, metric, value)
}

// perEvent reports whether a metric describes events, such as takeovers, and not runs. A run without a value then had
// no such event, so leaving it out biases nothing.
func (t *Table) perEvent(point, metric int) bool {
	return slices.ContainsFunc(t.At(point), func(r Row) bool {
		return r.hasSums(metric) || r.hasSamples(metric)
	})
}

// inheritCensoring copies the marks and counts of a whole sample to the estimate from its compared runs.
func (e *Estimate) inheritCensoring(whole Estimate) {
	if e.N == 0 { // no run has a partner with a value
		*e = whole
		return
	}
	e.Missing = whole.Missing
	e.Bounds = whole.Bounds
	e.Partial = whole.Partial
	e.Above = e.Above || whole.Above
	if whole.Partial || whole.Above {
		e.dropInterval(whole.Reason)
		e.Method = whole.Method
	}
}

// runCount is a number of runs at a point.
type runCount struct{ point, runs int }

// describeCounts names each point if there are few, and otherwise gives the total.
func (t *Table) describeCounts(counts []runCount) string {
	const maxNamed = 3
	var parts []string
	var affected, all int
	for _, c := range counts {
		n := len(t.At(c.point))
		affected += c.runs
		all += n
		text := fmt.Sprintf("%d of %s", c.runs, prose.Count(n, "run"))
		if label := t.Label(c.point); label != "" {
			text += " at " + label
		}
		parts = append(parts, text)
	}
	if len(parts) > maxNamed {
		return fmt.Sprintf("%d of the %d runs at %d points", affected, all, len(parts))
	}
	return strings.Join(parts, ", ")
}
