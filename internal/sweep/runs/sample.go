package runs

import (
	"math"
	"slices"
)

// FewEqual is the number of runs with equal values that is taken as evidence that a metric does not vary.
const FewEqual = 5

// negligible is the relative spread below which the runs count as having the same value.
const negligible = 1e-6

// Certain reports whether all runs of a point have the same digest and the same values, which means that they involve no
// randomness. The digest alone does not show that, since it leaves out the clocks. Runs in which no random fault happened
// to strike are all alike too, but are not certain.
func (t *Table) Certain(point int) bool {
	if t.index != nil {
		return t.index.certain[point]
	}
	rows := t.At(point)
	if len(rows) < 2 || rows[0].Digest == "" || t.Random(point) {
		return false
	}
	same := func(x, y float64) bool { return x == y || math.IsNaN(x) && math.IsNaN(y) }
	differs := func(r Row) bool {
		return r.Digest != rows[0].Digest || !slices.EqualFunc(r.Values, rows[0].Values, same)
	}
	return !slices.ContainsFunc(rows, differs)
}

// areEqual reports whether two values of a metric differ only negligibly. Of a share near 1, the exceptions count.
func (t *Table) areEqual(metric int, x, y float64) bool {
	scale := min(math.Abs(x), math.Abs(y))
	if t.Kind(metric).IsShare() {
		scale = min(scale, math.Abs(1-x), math.Abs(1-y))
	}
	return x == y || math.Abs(x-y) <= negligible*scale
}

// allEqual reports whether a point has several values of a metric, and they are all the same.
func (t *Table) allEqual(point, metric int) bool {
	xs := t.Values(point, metric)
	return len(xs) > 1 && t.areEqual(metric, slices.Min(xs), slices.Max(xs))
}

// valuesFor returns the values from which a statistic is computed. Unlike Values, it includes the runs whose missing value
// has a meaning. A run without downtime has infinitely many nines, and for the statistic Nonzero, no value counts as 0.
func (t *Table) valuesFor(point, metric int, s Statistic) []float64 {
	isNines := t.isNines(metric)
	var values []float64
	for _, r := range t.At(point) {
		switch x := r.Values[metric]; {
		case !math.IsNaN(x):
			values = append(values, x)
		case isNines && r.hasSums(metric) && r.Parts[metric] == 0 && r.Wholes[metric] > 0:
			values = append(values, math.Inf(1))
		case s == Nonzero:
			values = append(values, 0)
		}
	}
	return values
}

// positive reports whether a metric is never negative.
func (t *Table) positive(measure int) bool {
	if t.index != nil {
		return t.index.positive[measure]
	}
	return !slices.ContainsFunc(t.Rows, func(r Row) bool { return r.Values[measure] < 0 })
}

// Suited returns the statistic to use when testing s against an expected value. For the mean of a proportion that is 0
// or 1 in every run, that is the fraction of runs in which it is 1. Otherwise, and for ratio metrics, it is s itself.
func (t *Table) Suited(point, measure int, s Statistic) Statistic {
	if s == Mean && !t.Ratio(point, measure) && t.Kind(measure).IsShare() && all(t.Values(point, measure), zeroOrOne) {
		return Nonzero
	}
	return s
}

// coin reports whether every value of a metric is 0 or 1.
func (t *Table) coin(measure int) bool {
	if t.index != nil {
		return t.index.coin[measure]
	}
	return !slices.ContainsFunc(t.Rows, func(r Row) bool { return !math.IsNaN(r.Values[measure]) && !zeroOrOne(r.Values[measure]) })
}

func zeroOrOne(x float64) bool { return x == 0 || x == 1 }

func all(xs []float64, is func(float64) bool) bool {
	return !slices.ContainsFunc(xs, func(x float64) bool { return !is(x) })
}

// Random reports whether faults or lost messages come by chance at a point. See Row.Random.
func (t *Table) Random(point int) bool {
	return slices.ContainsFunc(t.At(point), func(r Row) bool { return r.Random })
}

// Untried reports whether the random faults of a point struck in too few runs to show what they do, or in none.
func (t *Table) Untried(point int) bool {
	rows := t.At(point)
	affected := 0
	for _, r := range rows {
		if !r.Spared {
			affected++
		}
	}
	return affected < min(fewestEvents, len(rows))
}

// fewestEvents is the number of runs that must have an event before the sizes of the events can be trusted. Fewer miss
// the rare long outage too often.
const fewestEvents = 5
