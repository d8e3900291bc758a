package runs

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/mathext"
	"gonum.org/v1/gonum/stat"

	"lightcone/models/reliability"
)

// skewedWidth is the factor between the ends of a confidence interval beyond which a mean is far from normal.
const skewedWidth = 2

// reconcile makes a difference follow from the two estimates that a table shows, where the linear interval over the
// runs would contradict them or be unsafe.
func reconcile(d Difference, a, b sample) Difference {
	first, second := a.mean, b.mean
	if first.Rare || second.Rare {
		return withFewEvents(d, a, b)
	}
	if !d.Known() || !first.Known() || !second.Known() || d.Error == 0 {
		return d
	}
	if a.ratio != nil && !a.ratio.Nines {
		nearOne := a.ratio.Share && first.Value > 0.5 && second.Value > 0.5
		if nearOne {
			first, second = first.complement(), second.complement()
		}
		if first.Low > 0 && second.Low > 0 && (first.skewed() || second.skewed()) {
			ratio := d.Ratio
			d.byRatio(first, second, correlation(a, b))
			if nearOne { // the ratio of two availabilities says nothing
				d.Value, d.Low, d.High = -d.Value, -d.High, -d.Low
				d.Ratio = ratio
				d.Skewed = false
			}
			d.First, d.Second = a.mean, b.mean
			return d
		}
	}
	first, second = a.mean, b.mean
	if apart := first.High < second.Low || second.High < first.Low; apart && !d.Significant() {
		d.Estimate, d.P = recovered(first, second, 0)
		d.First, d.Second = first, second
	}
	return d
}

// withFewEvents limits a difference to what holds although one side has too few events for a confidence interval.
func withFewEvents(d Difference, a, b sample) Difference {
	// The runs show that events are rarer on one side. Its mean is lower only if its unseen events cannot make up for
	// that. They can if an outage may be far longer there, or if that side was watched for much less time.
	if d.Significant() && (a.anySize || a.seenLess(b) || b.seenLess(a)) {
		d.Low = b.plausible.Low - a.plausible.High
		d.High = b.plausible.High - a.plausible.Low
		d.Method = "from both intervals, conservative"
	}
	d.Rare = !d.Significant()
	if d.Rare && (d.Error != 0 || d.Value != 0) {
		d.dropInterval(fewEventsMethod)
		d.P = math.NaN()
	}
	return d
}

// seenLess reports whether a ratio with few events has less than half the denominator of another.
func (s sample) seenLess(other sample) bool {
	if !s.mean.Rare || s.ratio == nil {
		return false
	}
	_, own := s.ratio.total()
	_, others := other.ratio.total()
	return 2*own < others
}

// durationDifference compares two sampled metrics by their ratio.
func durationDifference(a, b sample) Difference {
	first, second := a.mean, b.mean
	d := Difference{
		Estimate: unknown(),
		Paired:   slices.Equal(a.seeds, b.seeds),
		First:    first,
		Second:   second,
		Missing:  first.Missing + second.Missing,
		Gain:     math.NaN(),
		Ratio:    unknown(),
		P:        math.NaN(),
	}
	d.Value = second.Value - first.Value
	d.N = len(a.seeds)
	if !d.Paired {
		d.N += len(b.seeds)
	}
	usable := func(e Estimate) bool { return e.Value > 0 && (e.Known() || e.TooShort) }
	switch {
	case d.Paired && first.Known() && first.Value == second.Value && slices.Equal(a.influence, b.influence):
		d.Low, d.High, d.Error, d.P = 0, 0, 0, 1
		d.Method = "paired by seed, all differ by the same"
	case first.Rare || second.Rare:
		d.Rare = true
		d.Method = fewEventsMethod
	case first.TooShort && second.TooShort || !a.sampled:
		if d.Value != 0 {
			d.P = 0 // what was observed differs, but censor leaves it open whether the means do
		}
	case usable(first) && usable(second):
		d.byRatio(first.asInterval(), second.asInterval(), correlation(a, b))
	}
	d.censor()
	return d
}

// byRatio sets the ratio of two positive means with its interval, and derives the difference's interval from it. The
// two therefore agree on which mean is greater.
func (d *Difference) byRatio(first, second Estimate, correlation float64) {
	logRatio, p := recovered(first.mapped(math.Log), second.mapped(math.Log), correlation)
	d.Ratio = logRatio.mapped(math.Exp)
	d.Ratio.Error = math.NaN()
	d.Ratio.N = d.N
	d.P = p
	d.Skewed = true

	// The difference is first * (ratio - 1), and also second * (1 - 1/ratio). The better-known mean loses less.
	known := first
	relative := func(ratio float64) float64 { return ratio - 1 }
	if second.High/second.Low < first.High/first.Low {
		known = second
		relative = func(ratio float64) float64 { return 1 - 1/ratio }
	}
	low, high := relative(d.Ratio.Low), relative(d.Ratio.High)
	d.Value = second.Value - first.Value
	d.Low = max(min(known.Low*low, known.High*low), second.Low-first.High)
	d.High = min(max(known.Low*high, known.High*high), second.High-first.Low)
	d.Error = (d.High - d.Low) / 2 / usual
	d.Method = "from the ratio, conservative"
}

// recovered returns the difference between two estimates, with an interval that combines the facing sides of theirs
// (Zou and Donner, Statistics in Medicine 27, 2008), and its p-value. If their intervals are disjoint, it excludes 0.
func recovered(first, second Estimate, correlation float64) (d Estimate, p float64) {
	combined := func(x, y float64) float64 {
		if math.IsInf(x+y, 1) {
			return math.Inf(1)
		}
		return math.Sqrt(max(0, float64(x*x)+float64(y*y)-float64(2*correlation*x*y)))
	}
	below := combined(second.Value-second.Low, first.High-first.Value)
	above := combined(second.High-second.Value, first.Value-first.Low)
	d = unknown()
	d.Value = second.Value - first.Value
	d.Low = d.Value - below
	d.High = d.Value + above
	d.Error = (below + above) / 2 / usual
	d.N = max(first.N, second.N)
	d.Method = "from both intervals"

	toZero := below
	if d.Value < 0 {
		toZero = above
	}
	if d.Value == 0 {
		return d, 1
	}
	n := max(2, min(first.observations(), second.observations()))
	t := d.Value / toZero * reliability.ByBatches(0, 1, n, Confidence).High
	degrees := float64(n - 1)
	return d, mathext.RegIncBeta(degrees/2, 0.5, degrees/(float64(t*t)+degrees))
}

// observations returns the number of independent observations behind an estimate.
func (e Estimate) observations() int {
	if e.Events > 0 && !e.TooShort {
		return min(e.N, e.Events)
	}
	return e.N
}

// correlation returns how the errors of two means go together. It is 0 unless they come from the same seeds.
func correlation(a, b sample) float64 {
	x, y := a.values, b.values
	if a.influence != nil {
		x, y = a.influence, b.influence
	}
	if a.mean.TooShort || b.mean.TooShort || !slices.Equal(a.seeds, b.seeds) || len(x) != len(y) || len(x) < 2 {
		return 0
	}
	r := stat.Correlation(x, y, nil)
	if math.IsNaN(r) {
		return 0
	}
	// A few events that the runs share make any two means look alike, so this is about the lower confidence limit.
	n := float64(min(a.mean.observations(), b.mean.observations()))
	if r <= 0 || n <= 3 {
		return min(r, 0)
	}
	return max(0, math.Tanh(math.Atanh(min(r, 1))-usual/math.Sqrt(n-3)))
}

func (e Estimate) skewed() bool { return e.High > skewedWidth*e.Low }

func (e Estimate) complement() Estimate {
	e.Value, e.Low, e.High = 1-e.Value, 1-e.High, 1-e.Low
	return e
}

// mapped applies an increasing function to an estimate and its interval.
func (e Estimate) mapped(f func(float64) float64) Estimate {
	e.Value, e.Low, e.High = f(e.Value), f(e.Low), f(e.High)
	return e
}
