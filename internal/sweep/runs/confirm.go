package runs

import (
	"math"
	"slices"

	"lightcone/models/reliability"
	"lightcone/sim/measure"
)

// An expectation is confirmed only if the runs rule out every value that misses it by more than a factor. A bound has
// the smaller factor, since a user who sets one asks on which side the truth lies.
const (
	valueFactor = 2
	boundFactor = 1.25
	// steadyFactor replaces both if no rare event decides the estimate. It only has to rule out a tenfold error.
	steadyFactor = 3
)

// Confirms reports whether the runs of a point can tell an expected range from one that is far off. Without that, the
// range may not be refuted, but neither is it confirmed.
//
// A bound on a rare share must have room for a larger burst than any run had. See [Bursts].
//
// A claim that an event never happens needs no number of events, since one would refute it. See [Range.Never].
func (t *Table) Confirms(point, metric int, s Statistic, expected Range) bool {
	share := t.Kind(metric).IsShare() || s == Nonzero
	isMean := s == Mean || s == Nonzero
	ofEvents := isMean && (share || t.isCount(metric)) && !expected.Never(share)
	if t.Untried(point) && !ofEvents && !(s == Mean && t.IsLongRun(point, metric)) { // a fault could change such a value by any amount
		return false
	}
	if s == Min || s == Max || t.Certain(point) { // such a value is no estimate
		return true
	}
	e := t.Estimate(point, metric, s, Confidence)
	isEventless := isMean && t.Eventless(point, metric)
	if s == Mean && expected.isBound() && !expected.Never(share) {
		if bursts, isRare := t.RareShare(point, metric); isRare && !bursts.Allows(expected) {
			return false
		}
	}
	switch {
	case s == SD: // it has no interval
		unseen := math.Sqrt(reliability.Rate(0, float64(max(e.N, 1)), Confidence).High) // of a count that is rarely one more
		mayHideEvents := e.Value == 0 && (share || t.isCount(metric)) && expected.High < unseen
		return e.N >= eventsToCompare && (!mayHideEvents || expected.Never(false))
	case isEventless && expected.Never(share):
		return true
	case isEventless && !share && !t.isCount(metric):
		return e.N >= FewEqual
	case e.restsOnFewEvents() && e.Events >= fewestEvents && t.allowsLongerOutages(metric, e, expected):
		return true
	case isEventless, isMean && share && (!e.Known() || e.restsOnFewEvents()):
		low, high := t.unseenRange(point, metric, s, e.Value, share)
		return expected.Low <= low && high <= expected.High
	case !e.Known() || e.restsOnFewEvents():
		return false
	case math.IsInf(e.Low, -1) || math.IsInf(e.High, 1): // nothing can refute a quantile on that side, so it gets no allowance
		return expected.Low <= e.Low && e.High <= expected.High
	case expected.High == 0 && e.Value > 0 && t.positive(metric): // no factor widens 0
		return false
	}
	factor := float64(valueFactor)
	switch {
	case !isMean || t.Pooled(point, metric) || !t.Random(point) && !t.needsMoreEvents(metric, s, e, expected):
		factor = steadyFactor
	case expected.isBound():
		factor = boundFactor
	}
	wide := expected.widened(t.Kind(metric), share, factor)
	return wide.Low <= e.Low && e.High <= wide.High
}

// allowsLongerOutages reports whether a range still contains the interval of a share, or of a number of nines, if its
// exceptions grow by burstFactor. A few outages say so little that all of them may be too short, and not just the worst.
func (t *Table) allowsLongerOutages(metric int, e Estimate, expected Range) bool {
	switch {
	case t.isNines(metric):
		e.Low -= math.Log10(burstFactor)
	case t.exceptionsLower(metric, e.Value):
		e.Low = 1 - float64(burstFactor*(1-e.Low))
	default:
		e.High *= burstFactor
	}
	return expected.Low <= e.Low && e.High <= expected.High
}

// needsMoreEvents reports whether an expected range needs enough events although the point has no random faults. It does
// if the events of a few runs decide the estimate. A share of runs has an exact binomial interval, so only a bound on it
// does.
func (t *Table) needsMoreEvents(metric int, s Statistic, e Estimate, expected Range) bool {
	if s == Nonzero {
		rarer := min(e.Value, 1-e.Value)
		return expected.isBound() && isFewRuns(rarer)
	}
	return e.Events > 0 || t.Kind(metric).IsShare() && e.Reason == ReasonFewEvents
}

// Never reports whether a range says that an event never happens: it allows nothing above 0 or, for a share, nothing
// below 1.
func (r Range) Never(share bool) bool {
	return r.Error == 0 && (r.High == 0 || share && r.Low == 1)
}

// isBound reports whether a range is open on one side.
func (r Range) isBound() bool { return math.IsInf(r.Low, 0) || math.IsInf(r.High, 0) }

// Contradicts reports whether a range says that an event never happens, and a run of the point had one.
func (t *Table) Contradicts(point, metric int, expected Range) bool {
	share := t.Kind(metric).IsShare()
	if !expected.Never(share) || !t.positive(metric) {
		return false
	}
	// An offset that is expected to average 0 can be positive in a few runs by chance. It is rarely exactly 0.
	values := t.Values(point, metric)
	kind := t.Kind(metric)
	mayHaveSign := (kind == measure.KindAmount || kind == measure.KindDuration) && !expected.isBound() && !slices.Contains(values, 0)
	if mayHaveSign {
		return false
	}
	outside := func(x float64) bool { return x < expected.Low-rounding || x > expected.High+rounding }
	return slices.ContainsFunc(values, outside)
}

// unseenRange returns the true values that runs with few events, or none, leave plausible. Under random faults,
// exceptions come in clusters, so each run is one trial. Otherwise a share allows for one more burst.
func (t *Table) unseenRange(point, metric int, s Statistic, value float64, share bool) (low, high float64) {
	events, trials := t.eventRuns(point, metric)
	if s == Nonzero { // a run without a value counts too
		trials = len(t.At(point))
	}
	most := reliability.Rate(events, float64(trials), Confidence).High
	if b, ok := t.bursts(point, metric); ok && s == Mean && !t.Random(point) {
		most = b.Limit()
	}
	if share && value > 0.5 {
		return 1 - most, 1
	}
	return 0, most
}

// widened extends a range by the factor within which it counts as confirmed. For a share, that applies to the odds.
func (r Range) widened(kind measure.Kind, share bool, factor float64) Range {
	times := func(x, factor float64) float64 {
		switch {
		case math.IsInf(x, 0):
			return x
		case kind == measure.KindNines:
			return x + math.Log10(factor)
		case x < 0:
			return x / factor
		case x == 0 || share && x >= 1: // there is no scale to go by
			return math.Inf(int(math.Copysign(1, factor-1)))
		case share:
			return factor * x / (float64(factor*x) + 1 - x)
		}
		return factor * x
	}
	return Range{Low: times(r.Low, 1/factor), High: times(r.High, factor)}
}
