// Package survival estimates the mean length of intervals from runs that end while some intervals are still open.
//
// The estimate is the restricted mean: the area under the Kaplan-Meier curve, up to the longest observation (Kaplan and
// Meier, Journal of the American Statistical Association 53, 1958). It assumes nothing about the distribution, and so
// it cannot see past the end of the runs. Where the part that it misses could matter, the result is a lower bound.
//
// The intervals of one run may depend on each other. Standard errors therefore come from each run's influence on the
// estimate (Reid, Annals of Statistics 9, 1981), and only the runs are taken to be independent.
package survival

import (
	"cmp"
	"iter"
	"slices"
	"sort"

	"lightcone/sim/measure"
)

// observation stands for the intervals of one run that have the same length.
type observation struct {
	seconds float64
	count   float64
	run     int
	open    bool
}

// step is a time at which the curve drops.
type step struct {
	seconds  float64
	atRisk   float64 // the intervals that lasted at least this long
	ended    float64 // those of them that ended now
	survival float64 // from this time on
}

// Curve is the Kaplan-Meier estimate from the intervals of several runs.
type Curve struct {
	runs         []*measure.Lengths
	observations []observation // in ascending order of length
	steps        []step
	all, ended   float64 // numbers of intervals
}

// Pool returns the curve of some runs.
func Pool(runs []*measure.Lengths) *Curve { return pool(runs, measure.Packed.Counts) }

// pool is like Pool, with a choice of how to read the lengths from a histogram.
func pool(runs []*measure.Lengths, counts func(measure.Packed) iter.Seq2[float64, int]) *Curve {
	c := &Curve{runs: runs}
	for run, lengths := range runs {
		for seconds, n := range counts(lengths.Ended) {
			c.observations = append(c.observations, observation{seconds: seconds, count: float64(n), run: run})
			c.ended += float64(n)
		}
	}
	c.all = c.ended
	for run, lengths := range runs {
		for seconds, n := range counts(lengths.Open) {
			c.observations = append(c.observations, observation{seconds: seconds, count: float64(n), run: run, open: true})
			c.all += float64(n)
		}
	}
	slices.SortFunc(c.observations, compare)
	c.findSteps()
	return c
}

// compare orders observations by length. An open interval has outlasted one that ended at the same length.
func compare(a, b observation) int {
	switch {
	case a.seconds != b.seconds:
		return cmp.Compare(a.seconds, b.seconds)
	case a.open == b.open:
		return cmp.Compare(a.run, b.run)
	case a.open:
		return 1
	}
	return -1
}

func (c *Curve) findSteps() {
	atRisk := c.all
	for _, o := range c.observations {
		if !o.open {
			if n := len(c.steps); n == 0 || c.steps[n-1].seconds != o.seconds {
				c.steps = append(c.steps, step{seconds: o.seconds, atRisk: atRisk})
			}
			c.steps[len(c.steps)-1].ended += o.count
		}
		atRisk -= o.count
	}
	survival := 1.0
	for i := range c.steps {
		s := &c.steps[i]
		survival *= 1 - s.ended/s.atRisk
		s.survival = survival
	}
}

// at returns the share of intervals that last longer than a time.
func (c *Curve) at(seconds float64) float64 {
	i := sort.Search(len(c.steps), func(i int) bool { return c.steps[i].seconds > seconds })
	if i == 0 {
		return 1
	}
	return c.steps[i-1].survival
}

func (c *Curve) longest() float64 {
	if len(c.observations) == 0 {
		return 0
	}
	return c.observations[len(c.observations)-1].seconds
}

// area returns the area under the curve from a time up to the longest observation.
func (c *Curve) area(from float64) float64 {
	area := 0.0
	survival := c.at(from)
	for _, s := range c.steps {
		if s.seconds > from {
			area += float64(survival * (s.seconds - from))
			from = s.seconds
			survival = s.survival
		}
	}
	return area + float64(survival*(c.longest()-from))
}

// restrictedMean returns the whole area under the curve. It corrects for the resolution of the histograms, so that it
// equals the plain mean if no interval is open.
func (c *Curve) restrictedMean() float64 {
	rounded := 0.0
	for _, o := range c.observations {
		rounded += float64(o.seconds * o.count)
	}
	const noise = 1e-12
	off := c.seconds() - rounded
	if max(off, -off) <= noise*rounded {
		return c.area(0)
	}
	return c.area(0) + off/c.all
}

// seconds returns the sum of all lengths.
func (c *Curve) seconds() float64 {
	sum := 0.0
	for _, lengths := range c.runs {
		sum += lengths.Seconds
	}
	return sum
}

// influence returns each run's contribution to the error of the restricted mean. The contributions add up to 0.
func (c *Curve) influence() []float64 {
	// loss is the area that the curve loses if one more interval ends at a step.
	loss := make([]float64, len(c.steps))
	area := 0.0
	until := c.longest()
	for i, s := range slices.Backward(c.steps) {
		area += float64(s.survival * (until - s.seconds))
		until = s.seconds
		if s.ended < s.atRisk {
			loss[i] = area / (s.atRisk - s.ended)
		}
	}
	byRun := make([]float64, len(c.runs))
	passed := 0
	expectedLoss := 0.0 // of an interval that was at risk at every step so far
	for _, o := range c.observations {
		for ; passed < len(c.steps) && c.steps[passed].seconds <= o.seconds; passed++ {
			s := c.steps[passed]
			expectedLoss += loss[passed] * s.ended / s.atRisk
		}
		gain := expectedLoss
		if !o.open {
			gain -= loss[passed-1]
		}
		byRun[o.run] += float64(gain * o.count)
	}
	return byRun
}
