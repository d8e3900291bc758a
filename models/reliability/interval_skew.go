package reliability

import (
	"math"
)

// minForSkew is the minimum sample size for estimating skewness.
const minForSkew = 5

// SkewedMean estimates the mean of independent values with Student's interval, extended toward the tail if the sample
// is more skewed than chance would explain. It uses Hall's cubic transformation (Journal of the Royal Statistical
// Society B 54, 1992). Neither side is more than twice as long as Student's, and a symmetric sample gets Student's
// interval.
//
// Coverage at level 0.95, for 5, 10, 30 and 100 values:
//
//   - normal: 0.95 to 0.96
//   - exponential: 0.92, 0.94, 0.97, 0.97
//   - lognormal with sigma 1: 0.87, 0.91, 0.95, 0.96 (Student's: 0.82, 0.84, 0.88, 0.92)
//
// With fewer than 5 values the interval is Student's, and Method says that it assumes a normal distribution.
func SkewedMean(xs []float64, level float64) Estimate {
	e := Student(xs, level)
	if e.N < 2 || e.Low == e.High {
		return e
	}
	if e.N < minForSkew {
		e.Method = "Student, for values near a normal law"
		return e
	}
	n := float64(e.N)
	chance := math.Sqrt(6 * n / (n - 2) * (n - 1) / (n + 1) / (n + 3)) // the standard error of the skewness of a normal sample
	skew := skewness(xs)
	skew = math.Copysign(float64(1.5*max(0, math.Abs(skew)-chance/2)), skew)
	if longer := lengthened(e, xs, skew, studentQuantile(level, e.N-1)); longer != e {
		e, e.Method = longer, "Student, longer for skew"
	}
	return e
}

// CautiousMean estimates the mean with a conservative confidence interval, for refuting claims at confidence levels
// near 1. It is Student's interval with half the degrees of freedom, extended for skew.
//
// At level 0.9999 with exponential values, Student's interval misses the true mean about 100 times as often as it
// should. This interval achieves its nominal coverage for any number of runs, provided that the values are no more
// skewed than an exponential distribution. For a lognormal distribution with sigma 1, it misses up to five times too
// often.
func CautiousMean(xs []float64, level float64) Estimate {
	e := Student(xs, level)
	if e.N < 2 || e.Low == e.High {
		return e
	}
	quantile := CautiousReach(e.N, level)
	half := float64(quantile * (e.High - e.Low) / 2 / studentQuantile(level, e.N-1))
	e.Low, e.High, e.Method = e.Value-half, e.Value+half, "Student with half the degrees of freedom, longer for skew"
	if e.N > 2 {
		return lengthened(e, xs, float64(1.3*skewness(xs)), quantile)
	}
	return e
}

// CautiousReach returns the half-width of CautiousMean's interval in standard errors, for n values without skew.
func CautiousReach(n int, level float64) float64 {
	return studentReach(level, float64(n-1)/2)
}

// lengthened extends one side of an interval for skew, to at most twice its length.
func lengthened(e Estimate, xs []float64, skew, quantile float64) Estimate {
	low, high := hall(xs, skew, quantile)
	e.Low, e.High = min(e.Low, max(low, e.Low-(e.Value-e.Low))), max(e.High, min(high, e.High+(e.High-e.Value)))
	return e
}

// skewness estimates the population skewness from three or more values, with Fisher's small-sample correction.
func skewness(xs []float64) float64 {
	var t Tally
	for _, x := range xs {
		t.Add(x)
	}
	cubes, n := 0.0, float64(t.n)
	for _, x := range xs {
		off := x - t.mean
		cubes += float64(float64(off*off) * off)
	}
	spread := math.Sqrt(t.squares / n)
	return cubes / n / (pow(spread, 3) / math.Sqrt(n/(n-2)*(n-1)/(n-2)))
}

// hall returns the interval for the mean whose ends are where Hall's transformed t statistic equals ±quantile.
func hall(xs []float64, skew, quantile float64) (low, high float64) {
	var t Tally
	for _, x := range xs {
		t.Add(x)
	}
	k := skew / math.Sqrt(float64(t.n))
	at := func(y float64) float64 {
		if math.Abs(k) < 1e-6 {
			return y
		}
		return (cubeRoot(1+float64(k*(y-k/6))) - 1) / (k / 3)
	}
	se := t.StandardError()
	return t.mean - float64(se*at(quantile)), t.mean - float64(se*at(-quantile))
}

func cubeRoot(x float64) float64 {
	if x == 0 {
		return 0
	}
	return math.Copysign(exp(log(math.Abs(x))/3), x)
}
