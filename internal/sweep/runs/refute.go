package runs

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/mathext"

	"lightcone/models/reliability"
)

// Range is the expected range of a statistic. Low and High may be infinite, and may be equal.
type Range struct {
	Low, High float64
	Error     float64 // the standard error of the ends, if they are themselves estimates
}

// Judgement is the result of testing an expected value against the runs of a point.
type Judgement uint8

// The judgements.
const (
	Untold  Judgement = iota // there are too few runs to tell
	Upheld                   // the runs are consistent with the expected value
	Refuted                  // the runs would be very unlikely if the expected value were true
)

// Judge tests whether a metric's statistic at a point is consistent with the expected range. A true expectation is
// refuted with probability at most chance, so among m expectations, any is refuted with probability at most m times
// chance.
//
// An expected value within the 95% confidence interval is upheld. A value outside the interval that is not refuted is
// upheld too, because some of many expectations fall outside by chance. That requires enough runs for the test to have
// power: the refutation bound must be at most maxReach times as wide as the interval, and a quantile must lie among the
// runs. Otherwise the result is Untold. One expectation on a mean needs 8 runs, and 288 need about 20.
//
// The bound is valid for few runs, for distributions as skewed as the exponential, and for counts of rare events. A
// mean uses Student's interval with half the degrees of freedom, extended for skewness (reliability.CautiousMean).
// Proportions and quantiles use exact intervals.
func (t *Table) Judge(point, measure int, s Statistic, expected Range, chance float64) Judgement {
	now := t.Estimate(point, measure, s, Confidence)
	if !(expected.Low <= expected.High) || math.IsNaN(now.Value) || s == Mean && math.IsInf(now.Value, 0) {
		return Untold
	}
	if now.Partial {
		return Untold
	}
	if !now.Above {
		return t.check(point, measure, s, now, expected, chance)
	}
	// A lower bound can confirm a minimum and refute a maximum, but nothing else.
	if math.IsInf(expected.High, 1) && now.Value >= expected.Low {
		return Upheld
	}
	expected.Low = math.Inf(-1)
	if t.check(point, measure, s, now, expected, chance) == Refuted {
		return Refuted
	}
	return Untold
}

// check is like Judge, but takes the estimate now as exact.
func (t *Table) check(point, measure int, s Statistic, now Estimate, expected Range, chance float64) Judgement {
	if e, ok := t.longRun(point, measure, 1-chance); ok && s == Mean {
		return expected.about(e.Value, e.Low, e.High, -mathext.NormalQuantile(chance/2))
	}
	xs := t.valuesFor(point, measure, s)
	s = t.Suited(point, measure, s)
	if s.kind == "min" || s.kind == "max" {
		return expected.check(now.Value, now.Value)
	}
	sampled := t.sampled(point, measure)
	if s == Mean && !sampled && t.allEqual(point, measure) && !t.knowsSpread(point, measure) {
		return t.checkEqual(point, measure, xs, expected, chance)
	}
	if s == Mean && !sampled && t.Ratio(point, measure) && len(xs) > 1 && !t.Certain(point) {
		sums := t.sums(point, measure)
		if part, whole := sums.total(); sums.Share && (part == 0 || part == whole) {
			return expected.checkUnbroken(now.Value, float64(len(xs)), whole, chance)
		}
	}
	low, high := t.bounds(point, measure, s, 1-chance)
	if math.IsNaN(low) || math.IsNaN(high) {
		low, high = math.Inf(-1), math.Inf(1)
	}
	z := -mathext.NormalQuantile(chance / 2)
	if expected.about(now.Value, low, high, z) == Refuted {
		return Refuted
	}
	if now.LightTail && expected.Low > now.High {
		return Untold
	}
	told := now.Known() && !(math.IsInf(now.Low, -1) && math.IsInf(now.High, 1)) && !s.beyond(len(xs))
	// The bounds of a quantile of few runs are infinite, and refute nothing. Beyond all runs, they must uphold nothing either.
	isBeyondRuns := s.kind == "quantile" && expected.check(slices.Min(xs), slices.Max(xs)) == Refuted
	hasPower := !isBeyondRuns && reach(now.N, chance) <= maxReach
	if told && (hasPower || expected.about(now.Value, now.Low, now.High, usual) == Upheld) {
		return Upheld
	}
	return Untold
}

// knowsSpread reports whether runs that all have the same value still show how much a metric varies, since each has many
// samples or operations.
func (t *Table) knowsSpread(point, metric int) bool {
	if t.Pooled(point, metric) {
		return len(t.At(point)) >= FewEqual && t.poolOf(point, metric).woodruff(Confidence).Known()
	}
	return t.Ratio(point, metric) && (t.Kind(metric).IsShare() || !t.Eventless(point, metric))
}

// maxReach is how many times wider than the 95% confidence interval a test's acceptance region may be. A wider test
// has too little power to uphold an expected value.
const maxReach = 5

// reach returns how many times wider than the 95% confidence interval the acceptance region is, when a mean of n runs
// is tested at the significance level chance.
func reach(n int, chance float64) float64 {
	if n < 2 {
		return math.Inf(1)
	}
	const student = 2 // the bound uses half the degrees of freedom
	return reliability.CautiousReach(n, 1-chance) / reliability.CautiousReach(student*(n-1)+1, Confidence)
}

// about compares r with an interval around value, widened by the given multiple of r's standard error.
func (r Range) about(value, low, high, errors float64) Judgement {
	if math.IsInf(value, 0) { // a quantile of the nines of runs without an outage
		return r.check(low, high)
	}
	return r.check(value-math.Hypot(value-low, errors*r.Error), value+math.Hypot(high-value, errors*r.Error))
}

// check compares r with an interval of plausible values.
func (r Range) check(low, high float64) Judgement {
	slack := 1e-12 * max(math.Abs(low), math.Abs(high)) // allows for rounding when there is no sampling error
	if math.IsInf(slack, 0) {
		slack = 0
	}
	if low-slack > r.High || high+slack < r.Low {
		return Refuted
	}
	return Upheld
}

// bounds returns a statistic's confidence interval at a level close to 1.
func (t *Table) bounds(point, measure int, s Statistic, level float64) (low, high float64) {
	shown := t.Estimate(point, measure, s, level)
	low, high = t.cautiousInterval(point, measure, s, shown, level)
	if gap := t.Gap(point); gap != nil && s == Mean {
		low, high = gap.Widen(t.Measures[measure].Name, low, high)
	}
	if !shown.restsOnFewEvents() {
		return low, high
	}
	// A few outages can refute a claim of fewer exceptions. They cannot rule out a much longer outage.
	least, most := t.rareBounds(point, measure, shown.Value, level)
	if t.exceptionsLower(measure, shown.Value) {
		return min(low, least), high
	}
	return low, max(high, most)
}

// cautiousInterval is like bounds, but trusts the events that the runs had. The estimate shown has the same level.
func (t *Table) cautiousInterval(point, measure int, s Statistic, shown Estimate, level float64) (low, high float64) {
	xs := t.valuesFor(point, measure, s)
	switch {
	case s == Mean && t.sampled(point, measure):
		e, _ := t.meanLength(point, measure, level, reliability.CautiousMean)
		e = e.asInterval()
		if e.LightTail {
			return e.Low, math.Inf(1)
		}
		return e.Low, e.High
	case shown.Rare:
		return t.rareBounds(point, measure, shown.Value, level)
	case s == Mean && t.Pooled(point, measure):
		e := t.pooledPercentile(point, measure, level)
		if e.Above {
			return t.poolOf(point, measure).woodruff(level).Low, math.Inf(1)
		}
		return e.Low, e.High
	case s == Mean && t.Ratio(point, measure):
		e := t.sums(point, measure).Cautious(level)
		if shown.Known() && (shown.Events > 0 || t.Kind(measure).IsShare()) {
			return min(e.Low, shown.Low), max(e.High, shown.High)
		}
		return e.Low, e.High
	case s == Mean:
		e := reliability.CautiousMean(xs, level)
		if t.isCount(measure) {
			return rare(xs, e, level)
		}
		return e.Low, e.High
	}
	e := s.Of(xs, level)
	if s.kind == "quantile" && t.reachesBound(point, measure, e.High) {
		return e.Low, math.Inf(1)
	}
	return e.Low, e.High
}

// beyond reports whether a quantile is expected to lie outside the range of n runs.
func (s Statistic) beyond(n int) bool {
	return s.kind == "quantile" && float64(n)*min(s.quantile, 1-s.quantile) < 1-1e-9
}

// checkEqual tests an expected range when all runs gave the same value. If they are Certain,
// the value is exact. Otherwise it allows for further runs that would differ. For a count, it assumes
// rare Poisson events.
func (t *Table) checkEqual(point, metric int, xs []float64, expected Range, chance float64) Judgement {
	v, n := xs[0], float64(len(xs))
	switch {
	case t.Certain(point):
		return expected.check(v-4*expected.Error, v+4*expected.Error)
	case t.areEqual(metric, v, min(max(v, expected.Low), expected.High)):
		return Upheld
	case !t.isCount(metric) && t.refutesByEqualValues(point, metric, xs, expected, chance):
		return Refuted
	case !t.isCount(metric):
		return Untold
	}
	within := func(chance float64) Judgement {
		unseen := math.Hypot(-math.Log(chance)/n, 4*expected.Error)
		return expected.check(v-unseen, v+unseen)
	}
	if within(chance) == Refuted {
		return Refuted
	}
	if len(xs) >= FewEqual && within(1-Confidence) == Upheld {
		return Upheld
	}
	return Untold
}

// refutesByEqualValues reports whether equal values that are no counts refute a range that they miss.
func (t *Table) refutesByEqualValues(point, metric int, xs []float64, expected Range, chance float64) bool {
	v, n := xs[0], float64(len(xs))
	low, high := expected.Low-4*expected.Error, expected.High+4*expected.Error
	unit := secondsPer[t.Measures[metric].Unit]
	length := t.At(point)[0].VirtualTime
	switch {
	case v == 0 && low > 0 && unit > 0: // a rare wait or outage can at most fill its run
		return length > 0 && low > -math.Log(chance)/n*length/unit
	case v == 0 && t.Random(point):
		return false
	case 0 <= high && high < v && math.Pow(high/v, n) <= chance: // Markov's inequality
		return true
	}
	allOnOneSide := math.Ldexp(2, -len(xs))
	return allOnOneSide <= chance && (v < low || v > high)
}

// checkUnbroken tests the expected range r for a proportion that was exactly 0, or exactly 1, in every run. It upholds
// r if r implies so few exceptions that all observations could miss them, even if they were independent. It refutes r
// if r implies so many that some run would show them, even if they were concentrated in whole runs.
func (r Range) checkUnbroken(share, runs, observations, chance float64) Judgement {
	within := func(chance, n float64) Judgement {
		unseen := math.Hypot(1-math.Pow(chance, 1/n), 4*r.Error)
		return r.check(share-unseen, share+unseen)
	}
	switch {
	case within(chance, runs) == Refuted:
		return Refuted
	case within(1-Confidence, max(runs, observations)) == Upheld:
		return Upheld
	}
	return Untold
}
