package runs

import (
	"math"
	"slices"
)

// FewEqual is the number of runs with equal values that is taken as evidence that a metric does not vary.
const FewEqual = 5

// Certain reports whether all runs of a point have the same digest, which means that they involve no randomness. Runs in
// which no random fault happened to strike also have the same digest, but are not certain.
func (t *Table) Certain(point int) bool {
	rows := t.At(point)
	if t.Random(point) {
		return false
	}
	return len(rows) > 1 && rows[0].Digest != "" && !slices.ContainsFunc(rows, func(r Row) bool { return r.Digest != rows[0].Digest })
}

// positive reports whether a metric is never negative.
func (t *Table) positive(measure int) bool {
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
