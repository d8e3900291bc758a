package runs

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/stat"

	"lightcone/models/reliability"
)

// testIntervals compares two means from survival analysis by their ratio, whose interval it recovers from theirs.
func (d *Difference) testIntervals(a, b sample) {
	first, second := a.mean, b.mean
	usable := func(e Estimate) bool { return e.Value > 0 && (e.Known() || e.TooShort) }
	seeds := counted(a, b)
	switch {
	case first.Known() && first.Value == second.Value && slices.Equal(a.spread(seeds), b.spread(seeds)):
		d.Low, d.High, d.Error, d.P = 0, 0, 0, 1
		d.Method = "paired by seed, all differ by the same"
	case first.Rare || second.Rare:
		d.Rare = true
		d.dropInterval(ReasonFewEvents)
	case first.TooShort && second.TooShort:
		if d.Value != 0 {
			d.P = 0 // what was observed differs, but censor leaves it open whether the means do
		}
	case usable(first) && usable(second):
		logRatio, p := recovered(first.asInterval().mapped(math.Log), second.asInterval().mapped(math.Log), correlation(a, b))
		ratio := logRatio.mapped(math.Exp)
		ratio.Error = math.NaN()
		d.setRatio(ratio)
		d.Skewed = !nearOne(a, b) // the ratio of two availabilities says nothing
		d.P = p
		d.Method = "from the ratio, conservative"
	}
	d.LinearP = d.P
}

// setRatio sets the ratio of two positive means, and derives a conservative interval of the difference from it. The two
// therefore agree on which mean is greater.
func (d *Difference) setRatio(ratio Estimate) {
	d.Ratio = ratio
	d.Ratio.N = d.N
	d.Skewed = true

	// The difference is first * (ratio - 1), and also second * (1 - 1/ratio). The better-known mean loses less.
	known := d.First
	relative := func(ratio float64) float64 { return ratio - 1 }
	if d.Second.Known() && !(d.First.High/d.First.Low <= d.Second.High/d.Second.Low) {
		known = d.Second
		relative = func(ratio float64) float64 { return 1 - 1/ratio }
	}
	if !known.Known() {
		known.Low, known.High = known.Value, known.Value
	}
	low, high := relative(ratio.Low), relative(ratio.High)
	d.Value = d.Second.Value - d.First.Value
	d.Low = min(known.Low*low, known.High*low)
	d.High = max(known.Low*high, known.High*high)
	d.Error = (d.High - d.Low) / 2 / usual
}

// geometricMean averages means from survival analysis. It also averages the ends of their intervals, which is
// conservative however the points are correlated.
func geometricMean(samples []sample) Estimate {
	all := samples[0].mean
	var values, lows, highs []float64
	for _, s := range samples {
		e := s.mean.asInterval().mapped(math.Log)
		values = append(values, e.Value)
		lows = append(lows, e.Low)
		highs = append(highs, e.High)
		all.N = min(all.N, e.N)
		all.Events = min(all.Events, e.Events)
		all.Rare = all.Rare || e.Rare
		all.Above = all.Above || e.Above
		all.TooShort = all.TooShort || e.TooShort
	}
	all.Value, all.Low, all.High = average(values), average(lows), average(highs)
	all = all.mapped(math.Exp)
	all.Error = math.NaN()
	if all.TooShort {
		all.Value = all.Low
		all.dropInterval(ReasonLowerBounds)
		all.Reason = ReasonShortRuns
	}
	return all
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
	return d, studentP(t, n-1)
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
	seeds := counted(a)
	if a.mean.TooShort || b.mean.TooShort || !slices.Equal(seeds, counted(b)) || len(seeds) < 2 {
		return 0
	}
	r := stat.Correlation(a.spread(seeds), b.spread(seeds), nil)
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

// mapped applies an increasing function to an estimate and its interval.
func (e Estimate) mapped(f func(float64) float64) Estimate {
	e.Value, e.Low, e.High = f(e.Value), f(e.Low), f(e.High)
	return e
}
