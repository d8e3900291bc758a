package stats

import "math"

// Choose returns the binomial coefficient, or 0 unless k is from 0 to n. It is exact for n up to 54, the same on every
// platform, and +Inf if it overflows.
func Choose(n, k int) float64 {
	if k < 0 || k > n {
		return 0
	}
	c := 1.0
	for i := range min(k, n-k) {
		c = float64(c*float64(n-i)) / float64(i+1)
	}
	return math.Round(c)
}

// LogChoose returns the natural logarithm of the binomial coefficient, for k from 0 to n. Its last bits differ between
// platforms, so it must not affect a run.
func LogChoose[N int | float64](n, k N) float64 {
	logFactorial := func(x N) float64 {
		value, _ := math.Lgamma(float64(x + 1))
		return value
	}
	return logFactorial(n) - logFactorial(k) - logFactorial(n-k)
}

// BinomialMass returns the probability of k successes in n trials with probability p each, for k from 0 to n. It uses
// [LogChoose], because the coefficient overflows for a large n, so it must not affect a run either.
func BinomialMass(k, n int, p float64) float64 {
	logMass := LogChoose(n, k)
	// The conditions avoid 0 times infinity when p is 0 or 1.
	if k > 0 {
		logMass += float64(float64(k) * math.Log(p))
	}
	if k < n {
		logMass += float64(float64(n-k) * math.Log1p(-p))
	}
	return math.Exp(logMass)
}
