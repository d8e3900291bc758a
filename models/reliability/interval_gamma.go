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
	var runs int
	var squares, excess float64
	for i := range s.Part {
		if s.Part[i] == 0 && s.Whole[i] == 0 {
			continue // a run that observed nothing adds no degree of freedom
		}
		residual := s.Part[i] - float64(ratio*s.Whole[i])
		runs++
		squares += float64(residual * residual)
		excess = max(excess, residual)
	}
	if runs < 2 || part == 0 || squares == 0 {
		return none(ratio, level, len(s.Part), fewEvents)
	}
	bessel := float64(runs) / float64(runs-1)
	z := normalQuantile(level)
	widening := studentQuantile(level, runs-1) / z // the variance is itself an estimate
	variance := float64(squares * bessel * widening * widening)
	worst := float64(excess * bessel)

	tail := (1 - level) / 2
	low := gammaQuantile(tail, part, variance)
	high := gammaQuantile(1-tail, part+worst, variance+float64(worst*worst))

	// With two or three runs, the variance can be so large that both quantiles collapse toward 0. Markov's inequality
	// gives a lower limit for any distribution, and the upper limit must at least be Student's.
	low = max(low, float64(tail*part))
	high = max(high, part+float64(z*math.Sqrt(variance)))
	if s.Share {
		high = min(high, whole)
	}
	return Estimate{Value: ratio, Low: low / whole, High: high / whole, Level: level, N: len(s.Part), Method: gammaMethod}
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
