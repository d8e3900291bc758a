package reliability

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/mathext"
)

const gammaMethod = "ratio of sums, gamma"

// Skewed returns the ratio with an interval for sums that a few events may dominate, such as rare errors or the
// downtime of rare outages. The parameter events is the number of runs that have one. With fewer than two, there is no
// interval.
//
// It is Fay and Feuer's gamma interval (Statistics in Medicine 16, 1997), adapted to use the variance between the runs.
// The upper limit allows for one more run like the worst. For a share above one half, the events are the exceptions.
//
// Coverage at level 0.95 is about 0.97 for single errors, and 0.90 to 0.97 for bursts of exponential or lognormal size.
// It is far lower if a rare and much larger kind of burst occurred in no run.
//
// Sums with negative terms get the interval of [Sums.Estimate].
func (s Sums) Skewed(events int, level float64) Estimate {
	checkLevel("Sums", level)
	if s.Nines {
		return s.unavailability().Skewed(events, level).seen()
	}
	value := s.Value()
	n := len(s.Part)
	negative := func(x float64) bool { return x < 0 }
	switch {
	case events < 2 || n < 2 || math.IsNaN(value):
		return none(value, level, n, fewEvents)
	case s.constant() || slices.ContainsFunc(s.Part, negative) || slices.ContainsFunc(s.Whole, negative):
		return s.Estimate(level)
	case s.Share && value > 0.5:
		e := s.exceptions().gammaInterval(level).Complement()
		e.Value = value // subtracting twice would change the last digits
		return e
	}
	return s.gammaInterval(level)
}

// exceptions returns the complement of a share.
func (s Sums) exceptions() Sums {
	rest := make([]float64, len(s.Part))
	for i := range rest {
		rest[i] = max(0, s.Whole[i]-s.Part[i])
	}
	return Sums{Part: rest, Whole: s.Whole, Share: true}
}

func (s Sums) gammaInterval(level float64) Estimate {
	part, whole := s.total()
	ratio := part / whole
	variance, excess := s.scatter(level)
	if part == 0 || variance == 0 {
		return none(ratio, level, len(s.Part), fewEvents)
	}
	// With two or three runs, the variance can be so large that the quantile collapses toward 0. Markov's inequality
	// gives a lower limit for any distribution.
	tail := (1 - level) / 2
	low := max(gammaQuantile(tail, part, variance), float64(tail*part))
	high := s.gammaLimit(variance, excess, level)
	return Estimate{Value: ratio, Low: low / whole, High: high, Level: level, N: len(s.Part), Method: gammaMethod}
}

// LimitWithBurst returns the upper end of the gamma interval of Part over Whole, allowing for one more run whose Part
// is burst. Unlike [Sums.Skewed], it needs no event: without any, the limit at level 0.95 is 3.69 bursts over the sum of
// Whole. The burst must be positive, and no term may be negative.
func (s Sums) LimitWithBurst(burst, level float64) float64 {
	checkLevel("Sums", level)
	variance, _ := s.scatter(level)
	if s.constant() { // the runs show no variance, so each counts as one Poisson event of its size
		variance = 0
		for _, x := range s.Part {
			variance += float64(x * x)
		}
	}
	return s.gammaLimit(variance, burst, level)
}

// scatter returns the variance of the sum of Part, and the most by which a run exceeds its share of that sum. Both are 0
// with fewer than two runs.
func (s Sums) scatter(level float64) (variance, excess float64) {
	part, whole := s.total()
	ratio := part / whole
	var runs int
	var squares float64
	for i := range s.Part {
		if s.Part[i] == 0 && s.Whole[i] == 0 {
			continue // a run that observed nothing adds no degree of freedom
		}
		residual := s.Part[i] - float64(ratio*s.Whole[i])
		runs++
		squares += float64(residual * residual)
		excess = max(excess, residual)
	}
	if runs < 2 {
		return 0, 0
	}
	bessel := float64(runs) / float64(runs-1)
	widening := studentQuantile(level, runs-1) / normalQuantile(level) // the variance is itself an estimate
	return float64(squares * bessel * widening * widening), float64(excess * bessel)
}

// gammaLimit returns the upper limit of the ratio, given the variance of the sum of Part and the size of one more event.
func (s Sums) gammaLimit(variance, burst, level float64) float64 {
	part, whole := s.total()
	tail := (1 - level) / 2
	high := gammaQuantile(1-tail, part+burst, variance+float64(burst*burst))
	// A very large variance makes this quantile collapse toward 0 too, so the limit must at least be Student's.
	high = max(high, part+float64(normalQuantile(level)*math.Sqrt(variance)))
	if s.Share {
		high = min(high, whole)
	}
	return high / whole
}

// gammaQuantile returns the p-quantile of the gamma distribution with a mean and a variance.
func gammaQuantile(p, mean, variance float64) float64 {
	const nearlyNormal = 1e6 // beyond this shape, inverting the gamma function is slow and gains nothing
	shape := mean * mean / variance
	if shape > nearlyNormal {
		return mean + float64(mathext.NormalQuantile(p)*math.Sqrt(variance))
	}
	return Gamma{Shape: shape, Scale: variance / mean}.Quantile(p)
}
