package runs

import (
	"math"
	"slices"

	"lightcone/models/reliability"
	"lightcone/sim/measure"
)

// burstFactor is how many times worse than the worst run an unseen one is taken to be. It is a policy, and no estimate:
// runs that missed a large burst look just like those of a system without any (Bahadur and Savage, Annals of
// Mathematical Statistics 27, 1956).
const burstFactor = 10

// rareWithin is the greatest share of the runs that may have exceptions if these are to count as rare. If one burst in
// 20 is far larger, 30 bursts lack it in a fifth of the sweeps, although they strike most of 30 runs. So one half is too little.
const rareWithin = 0.75

// UnseenShare returns the share of all possible runs that may be worse than each of n runs, with 95 % confidence.
func UnseenShare(n int) float64 { return 1 - math.Pow(1-Confidence, 1/float64(n)) }

// Bursts describes the exceptions to a share's usual outcome, such as the errors among operations or the downtime. A burst is
// the exceptions of one run. They may have a single cause, such as a full queue, so they are not independent.
//
// Sizes are in the unit of the share's denominator.
type Bursts struct {
	Runs      int
	Worst     float64 // the largest burst, or 0
	Allowance float64 // the unseen burst that Limit allows for
	IsCount   bool    // the sizes count operations
	Lowers    bool    // more exceptions lower the metric
	// Decides indicates that Limit alone decides a bound. Too few random faults need a greater margin.
	Decides bool

	isRare     bool
	exceptions reliability.Sums
	isNines    bool
}

// RareShare returns the bursts of a share, or of a number of nines, if many runs of a point have no exception, or if
// random faults caused too few.
func (t *Table) RareShare(point, metric int) (b Bursts, ok bool) {
	b, ok = t.bursts(point, metric)
	return b, ok && b.isRare
}

// bursts is like RareShare, however many runs have exceptions. ok is false unless the mean is estimated from their exact values.
func (t *Table) bursts(point, metric int) (b Bursts, ok bool) {
	s, ok := t.shareSums(point, metric)
	part, whole := s.total()
	if !ok || !(whole > 0) || t.Certain(point) || t.IsLongRun(point, metric) {
		return b, false
	}
	if e := t.Estimate(point, metric, Mean, Confidence); e.Above || e.Partial {
		return b, false
	}
	b.Runs = len(s.Part)
	b.IsCount = t.Ratio(point, metric) && t.Kind(metric) == measure.KindShare
	b.isNines = s.Nines
	b.Lowers = t.exceptionsLower(metric, part/whole)
	b.exceptions = reliability.Sums{Part: slices.Clone(s.Part), Whole: s.Whole, Share: true}
	events := 0
	for i := range s.Part {
		if b.Lowers && !s.Nines { // the sums of nines are those of the downtime already
			b.exceptions.Part[i] = s.Whole[i] - s.Part[i]
		}
		if b.exceptions.Part[i] > rounding*s.Whole[i] {
			events++
		} else {
			b.exceptions.Part[i] = 0
		}
	}
	b.Worst = slices.Max(b.exceptions.Part)
	b.Decides = !t.Random(point) || !mayMissLongOutages(events, b.Runs)
	b.isRare = float64(events) <= rareWithin*float64(b.Runs) || !b.Decides
	switch {
	case !b.isRare:
		b.Allowance = b.Worst
	case b.IsCount:
		b.Allowance = burstFactor * max(1, b.Worst)
	case events > 0:
		b.Allowance = burstFactor * b.Worst
	default: // nothing shows how long an outage would be
		b.Allowance = b.wholeRun()
	}
	b.Allowance = min(b.Allowance, b.wholeRun())
	return b, true
}

// wholeRun returns the largest burst that a run can have.
func (b Bursts) wholeRun() float64 { return slices.Max(b.exceptions.Whole) }

// Limit returns the upper confidence limit of the share of exceptions, with the allowance.
func (b Bursts) Limit() float64 { return b.exceptions.LimitWithBurst(b.Allowance, Confidence) }

// Allows reports whether a range has room for as many exceptions as Limit.
func (b Bursts) Allows(r Range) bool { return b.Limit() <= b.room(r) }

// room returns the greatest share of exceptions that a range of the metric allows.
func (b Bursts) room(r Range) float64 {
	switch {
	case b.isNines:
		return math.Pow(10, -r.Low)
	case b.Lowers:
		return 1 - r.Low
	}
	return r.High
}

// WorstValue returns the metric's value in the run with the greatest share of exceptions.
func (b Bursts) WorstValue() float64 {
	worst := 0.0
	for i, whole := range b.exceptions.Whole {
		if whole > 0 {
			worst = max(worst, b.exceptions.Part[i]/whole)
		}
	}
	return b.valueOf(worst)
}

// ValueWith returns the metric's value in a run of average length with a burst.
func (b Bursts) ValueWith(burst float64) float64 {
	return b.valueOf(min(1, burst/average(b.exceptions.Whole)))
}

// valueOf converts a share of exceptions to a value of the metric.
func (b Bursts) valueOf(share float64) float64 {
	switch {
	case b.isNines:
		return math.Log10(1 / share)
	case b.Lowers:
		return 1 - share
	}
	return share
}

// BreakEven returns the largest unseen burst for which a range has room. ok is false if it has no room for the allowance,
// or has room for any burst.
func (b Bursts) BreakEven(r Range) (burst float64, ok bool) {
	fits := func(burst float64) bool { return b.exceptions.LimitWithBurst(burst, Confidence) <= b.room(r) }
	low := b.Allowance
	high := b.wholeRun()
	if !fits(low) || fits(high) {
		return 0, false
	}
	const precision = 1e-9
	for high-low > precision*low {
		if middle := math.Sqrt(low * high); fits(middle) {
			low = middle
		} else {
			high = middle
		}
	}
	return low, true
}

// RunsNeeded returns about how many runs would leave a range room for the allowance. ok is false if it has that room
// already, or if the runs themselves are outside it.
func (b Bursts) RunsNeeded(r Range) (runs float64, ok bool) {
	seen := b.exceptions.Value()
	if seen >= b.room(r) || b.Allows(r) {
		return 0, false
	}
	// The allowance is a fixed size, so its weight falls in proportion to the runs. More runs also find a larger burst.
	const margin = 2
	return margin * float64(b.Runs) * (b.Limit() - seen) / (b.room(r) - seen), true
}
