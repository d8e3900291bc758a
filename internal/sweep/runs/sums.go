package runs

import (
	"math"
	"slices"

	"lightcone/models/reliability"
	"lightcone/sim/measure"
)

// The suffixes that name the numerator and denominator columns of a ratio metric.
const (
	partSuffix  = " (part)"
	wholeSuffix = " (whole)"
)

// Ratio reports whether a metric is a ratio whose numerator and denominator are known for every run of a point that has
// a value. The mean of such a metric is the sum of the numerators divided by the sum of the denominators. A run without
// events then still contributes its time, and a long run weighs more than a short one.
//
// A run with a lower bound must include that bound in its sums, unless the ratio allows for open intervals.
func (t *Table) Ratio(point, measure int) bool {
	if t.allowsForCensoring(point, measure) {
		return true
	}
	found := false
	isNines := t.isNines(measure)
	for _, r := range t.At(point) {
		switch {
		case r.isBound(measure) && !r.sumsGiveValue(measure) && !isNines:
			return false
		case r.hasSums(measure):
			found = true
		case !math.IsNaN(r.Values[measure]):
			return false
		}
	}
	return found
}

func (r *Row) hasSums(metric int) bool {
	return r.Wholes != nil && !math.IsNaN(r.Wholes[metric]) && !math.IsNaN(r.Parts[metric])
}

// sumsGiveValue reports whether the run's value is its numerator divided by its denominator.
func (r *Row) sumsGiveValue(metric int) bool {
	if !r.hasSums(metric) {
		return false
	}
	const tolerance = 1e-5 // a mean duration may be rounded to nanoseconds
	ratio := r.Parts[metric] / r.Wholes[metric]
	return math.Abs(ratio-r.Values[metric]) <= tolerance*math.Abs(r.Values[metric])
}

// ratios lists the metrics for which any run has a numerator and denominator.
func (t *Table) ratios() (list []int) {
	for m := range t.Measures {
		if slices.ContainsFunc(t.Rows, func(r Row) bool { return r.Wholes != nil && !math.IsNaN(r.Wholes[m]) }) {
			list = append(list, m)
		}
	}
	return list
}

func (t *Table) isNines(metric int) bool { return t.Kind(metric) == measure.KindNines }

// sums holds the numerator and denominator of a ratio for each run of a point.
type sums struct {
	seeds []uint64
	reliability.Sums
}

func (t *Table) sums(point, measure int) sums {
	s := sums{Sums: reliability.Sums{Share: t.Kind(measure).IsShare(), Nines: t.isNines(measure)}}
	for _, r := range t.At(point) {
		if r.hasSums(measure) {
			s.seeds = append(s.seeds, r.Seed)
			s.Part, s.Whole = append(s.Part, r.Parts[measure]), append(s.Whole, r.Wholes[measure])
		}
	}
	s.Share = s.Share && s.shares()
	return s
}

// shares reports whether every numerator lies between 0 and its denominator.
func (s sums) shares() bool {
	for i := range s.Part {
		if s.Part[i] < 0 || s.Part[i] > s.Whole[i]*(1+rounding) {
			return false
		}
	}
	return true
}

func (s sums) total() (part, whole float64) {
	for i := range s.Part {
		part += s.Part[i]
		whole += s.Whole[i]
	}
	return part, whole
}

// pooled returns the ratio of the sums over the runs of a point.
func (t *Table) pooled(point, metric int, level float64) Estimate {
	s := t.sums(point, metric)
	e := s.estimate(level)
	switch kind := t.Kind(metric); {
	case kind == measure.KindLatency && 0 < e.Value && e.Value < e.High:
		// Any rare long backlog that the runs missed would have raised the mean.
		e.High = e.Value * math.Pow(e.High/e.Value, fewRuns(e.N))
		e.Method += ", longer upward"
	case (kind == measure.KindUtilization || kind == measure.KindThroughput) && e.Error > 0:
		// Capacity limits both. A logarithmic scale would allow for a long tail that they cannot have.
		half := reliability.ByBatches(0, e.Error, e.N, level).High
		e.Low = max(0, e.Value-half)
		e.High = e.Value + half
		if kind == measure.KindUtilization {
			e.High = min(e.High, max(1, e.Value))
		}
		e.Method = "ratio of sums, jackknife"
	}
	return e
}

func (s sums) estimate(level float64) Estimate {
	e := estimate(s.Estimate(level))
	e.Error = s.StandardError()
	return e
}

// rounding is the relative difference below which two values count as equal. It allows for a different order of
// summation.
const rounding = 1e-12

// allowsForCensoring reports whether the ratio of a metric's sums estimates its mean although some runs end within an
// interval. See Row.Unbiased.
func (t *Table) allowsForCensoring(point, metric int) bool {
	for _, r := range t.At(point) {
		if r.isBound(metric) && !r.isUnbiased(metric) {
			return false
		}
		exact := !r.isBound(metric) && !math.IsNaN(r.Values[metric])
		if exact && !r.hasSums(metric) {
			return false
		}
	}
	// Unless some interval ended, nothing limits the mean.
	_, ended := t.sums(point, metric).total()
	return ended >= 1
}
