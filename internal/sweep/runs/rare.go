package runs

import (
	"math"
	"slices"

	"lightcone/models/reliability"
	"lightcone/sim/measure"
)

// eventRuns counts the runs that a metric's mean rests on, and all runs that have the metric. For a share, an event is
// an exception to the usual outcome. For another ratio, both of its sums must be nonzero. Otherwise the value must be.
func (t *Table) eventRuns(point, metric int) (events, all int) {
	parts, wholes := t.Values(point, metric), []float64(nil)
	share := t.Kind(metric).IsShare()
	if t.Ratio(point, metric) {
		s := t.sums(point, metric)
		parts, wholes, share = s.Part, s.Whole, s.Share
	} else {
		wholes = slices.Repeat([]float64{1}, len(parts))
	}
	var some, notAll int
	for i := range parts {
		if parts[i] != 0 && wholes[i] != 0 {
			some++
		}
		if parts[i] < float64(wholes[i]*(1-rounding)) {
			notAll++
		}
	}
	if share {
		return min(some, notAll), len(parts)
	}
	return some, len(parts)
}

// Eventless reports whether a metric is 0 in every run of a point, or is a share that is 1 in every run, although other
// runs could differ.
func (t *Table) Eventless(point, metric int) bool {
	if t.sampled(point, metric) || t.Pooled(point, metric) || t.Certain(point) || t.IsLongRun(point, metric) {
		return false
	}
	events, all := t.eventRuns(point, metric)
	return events == 0 && all > 0 && len(t.lowerBounds(point, metric)) == 0
}

// isFewRuns reports whether a share of the runs is so small that their events count as rare, even without random faults.
func isFewRuns(share float64) bool { return 3*share < 1 }

// allowForRareEvents replaces, widens or drops the confidence interval of a mean that rests on the events of a few runs,
// or on random events.
func (t *Table) allowForRareEvents(e Estimate, point, metric int) Estimate {
	if math.IsNaN(e.Value) || t.Certain(point) {
		return e
	}
	events, all := t.eventRuns(point, metric)
	shares, isShare := t.shareSums(point, metric)
	hasGamma := isShare && events >= 2 && e.Error > 0
	mostLackOne := events > 0 && isFewRuns(float64(events)/float64(all))
	if !t.Random(point) && !mostLackOne {
		if hasGamma {
			e.useGamma(shares, events, e.Level)
		}
		if isShare && events == 1 && all > 1 && !e.Known() {
			e.Reason = ReasonFewEvents
		}
		return e
	}
	e.Events = events
	values := t.Values(point, metric)
	ratio := t.Ratio(point, metric)
	switch {
	case !ratio && t.Suited(point, metric, Mean) == Nonzero && t.coin(metric):
		return e // the binomial interval is exact
	case !ratio && t.isCount(metric):
		return countInterval(e, values)
	case ratio && t.Kind(metric) == measure.KindTimePerEvent && slices.Contains(t.sums(point, metric).Whole, 0):
		return poissonInterval(e, t.sums(point, metric))
	case t.Kind(metric) == measure.KindUtilization:
		return e // it averages many short periods of work
	case events == 0:
		e.Rare = true
		e.dropInterval(ReasonNoEvent)
	case hasGamma:
		level := e.Level
		if events == all {
			level = e.levelForSkew()
		}
		e.useGamma(shares, events, level)
		if t.Random(point) && mayMissLongOutages(events, all) {
			e.Reason = ReasonFewEvents
		}
	case events < fewestEvents && events < all && t.Random(point):
		e.Rare = true
		e.dropInterval(ReasonFewEvents)
	case ratio && e.Low < e.High && e.Error != 0:
		e.allowForSkew(t.sums(point, metric), events)
	case events == 1 && all > 1 && !e.Known():
		e.Reason = ReasonFewEvents
	}
	return e
}

// useGamma replaces the interval of a share with the gamma interval.
func (e *Estimate) useGamma(s sums, events int, level float64) {
	gamma := s.Skewed(events, level)
	e.Low = gamma.Low
	e.High = gamma.High
	e.Method = gamma.Method
}

// allowForSkew widens the usual interval of a ratio to include the gamma interval.
func (e *Estimate) allowForSkew(s sums, events int) {
	gamma := s.Skewed(events, e.levelForSkew())
	e.widen(gamma.Low, gamma.High, ", longer for skew, conservative")
}

// levelForSkew returns the level of a gamma interval over random events. Very few runs cannot show their skew, and get
// a higher one. Without that, three Weibull lifetimes of shape 0.7 fail the calibration.
func (e *Estimate) levelForSkew() float64 {
	if e.N < fewestEvents {
		return (1 + e.Level) / 2
	}
	return e.Level
}

// mayMissLongOutages reports whether random faults caused an event in so few runs that a rarer and much larger kind of
// event, such as the loss of a quorum among failovers, could well decide the mean.
func mayMissLongOutages(events, all int) bool {
	return events < min(fewestEvents, all) || events < eventsToCompare && 2*events <= all
}

// restsOnFewEvents reports whether an estimate has a confidence interval that a much larger event would overturn.
func (e Estimate) restsOnFewEvents() bool { return e.Reason == ReasonFewEvents && e.Known() }

// shareSums returns the sums of a share whose exceptions are events, or of a number of nines. If the table lacks the
// sums of a share, all runs weigh the same.
func (t *Table) shareSums(point, metric int) (s sums, ok bool) {
	kind := t.Kind(metric)
	if kind == measure.KindUtilization || !kind.IsShare() && kind != measure.KindNines {
		return s, false
	}
	if t.Ratio(point, metric) {
		s = t.sums(point, metric)
		return s, s.shares()
	}
	s.Part = t.Values(point, metric)
	s.Whole = slices.Repeat([]float64{1}, len(s.Part))
	s.Share = true
	return s, kind.IsShare() && s.shares() && !t.coin(metric)
}

// isCount reports whether a metric counts events in each run.
func (t *Table) isCount(metric int) bool { return t.Kind(metric) == measure.KindCount }

// countInterval allows for runs with an event more or less than any that was made. Larger counts need no such
// allowance.
func countInterval(e Estimate, counts []float64) Estimate {
	if e.Value <= 1 && e.Known() {
		low, high := rare(counts, reliability.Estimate{Value: e.Value, Low: e.Low, High: e.High}, e.Level)
		e.widen(max(0, low), high, ", longer for rare events, conservative")
	}
	return e
}

// poissonInterval widens the interval of a time per event to what the number of events allows.
func poissonInterval(e Estimate, s sums) Estimate {
	seconds, events := s.total()
	rate := reliability.Rate(int(events), seconds, e.Level)
	e.Events = int(events)
	if !e.Known() {
		e.Low, e.High, e.Method = e.Value, e.Value, "ratio of sums"
	}
	e.widen(1/rate.High, 1/rate.Low, ", Poisson, conservative")
	return e
}

// withoutEvent returns a lower confidence bound for a time per event, if random events could have come at a point but
// none did. The bound assumes that they come at a constant rate.
func (t *Table) withoutEvent(point, metric int, level float64) (e Estimate, ok bool) {
	if t.Kind(metric) != measure.KindTimePerEvent || !t.Random(point) {
		return e, false
	}
	s := t.sums(point, metric)
	watched, events := s.total()
	if events > 0 || watched <= 0 {
		return e, false
	}
	e = unknown()
	e.Value = 1 / reliability.Rate(0, watched, level).High
	e.Level = level
	e.N = len(s.seeds)
	e.Method = "constant rate, no interval: no event"
	e.Reason = ReasonNoEvent
	e.Above = true
	e.Rare = true
	e.Bounds = len(t.lowerBounds(point, metric))
	e.Missing = len(t.At(point)) - e.N
	return e, true
}

// widen extends the interval to include low and high. If that changes it, widen adds a note to the method.
func (e *Estimate) widen(low, high float64, note string) {
	if low < e.Low || high > e.High {
		e.Low = min(e.Low, low)
		e.High = max(e.High, high)
		e.Method += note
	}
}

// rareBounds returns the range of a mean that has too few events for a confidence interval. Only a share is limited: its
// exceptions can at most fill the runs that have one.
func (t *Table) rareBounds(point, metric int, value, level float64) (low, high float64) {
	if !t.Kind(metric).IsShare() {
		return math.Inf(-1), math.Inf(1)
	}
	events, all := t.eventRuns(point, metric)
	most := reliability.ClopperPearson(events, all, level).High
	if value > 0.5 {
		return 1 - most, 1
	}
	return 0, most
}

// exceptionsLower reports whether more exceptions would lower a share, or a number of nines, that has the given value.
func (t *Table) exceptionsLower(metric int, value float64) bool {
	return t.isNines(metric) || value > 0.5
}

// rare returns the interval for a mean of counts in which events may be so rare that few runs or none have one. It
// widens the interval to what a Poisson distribution allows for the observed total.
func rare(xs []float64, e reliability.Estimate, level float64) (low, high float64) {
	n, sum := float64(len(xs)), 0.0
	for _, x := range xs {
		sum += x
	}
	unseen := -math.Log((1-level)/2) / n
	low, high = min(e.Low, e.Value-unseen), max(e.High, e.Value+unseen)
	if slices.Min(xs) >= 0 && 2*sum <= n {
		p := reliability.Rate(int(sum), n, level)
		low, high = min(low, p.Low), max(high, p.High)
	}
	return low, high
}
