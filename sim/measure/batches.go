package measure

import "math"

// Batches is the number of batch means that [BatchError] uses. The t confidence interval has Batches-1 degrees of
// freedom.
const Batches = 16

// Slices is the recommended number of consecutive slices to divide a run into for [BatchError] and [Autocorrelation].
const Slices = 4 * Batches

// BatchError returns the standard error of a mean by the method of batch means (Law, Simulation Modeling and Analysis,
// 5th ed. 2015, section 9.5.3). residuals holds each consecutive slice's contribution to the error of the mean. There
// must be at least Batches of them, and they must sum to 0. The result corresponds to the wider of the 95% confidence
// intervals from 16 and from 8 batches.
func BatchError(residuals []float64) float64 {
	const t7, t15 = 2.365, 2.131 // 97.5% quantiles of Student's t
	of := func(n int) float64 {
		return math.Sqrt(float64(sumOfSquares(regroup(residuals, n))*float64(n)) / float64(n-1))
	}
	return max(of(Batches), float64(t7/t15*of(Batches/2)))
}

// Autocorrelation returns the lag-1 autocorrelation of residuals, in at most Slices groups, by von Neumann's ratio (Annals of
// Mathematical Statistics 12, 1941). For 64 independent slices its standard deviation is 1/8.
func Autocorrelation(residuals []float64) float64 {
	r := regroup(residuals, min(len(residuals), Slices))
	steps, all := 0.0, sumOfSquares(r)
	if all == 0 {
		return 0
	}
	for i := 1; i < len(r); i++ {
		steps += float64((r[i] - r[i-1]) * (r[i] - r[i-1]))
	}
	return 1 - steps/float64(2*all)
}

// MaxAutocorrelation is the [Autocorrelation] at or above which batches cannot be treated as independent.
const MaxAutocorrelation = 0.4

// NeededForMean is the minimum effective sample size for a confidence interval of a mean.
const NeededForMean = 100

// Dependence describes how much information a series of autocorrelated observations holds, as an effective sample size.
type Dependence struct {
	N           int     // observations
	Effective   float64 // the number of independent observations whose mean is as precise
	Independent bool    // successive observations show no correlation
}

// DependenceOf returns the [Dependence] of n observations, given their variance and the residuals that [BatchError]
// takes.
func DependenceOf(n int, variance float64, residuals []float64) Dependence {
	se := BatchError(residuals)
	if se == 0 || variance <= 0 {
		return Dependence{N: n, Effective: float64(n), Independent: true}
	}
	d := Dependence{N: n, Effective: min(float64(n), variance/float64(se*se))}
	if Autocorrelation(residuals) >= MaxAutocorrelation {
		d.Effective = 0
	}
	d.Independent = d.Effective >= max(NeededForMean, float64(n)/2)
	return d
}

// Widening returns the factor by which a confidence interval must be widened. ok is false if the effective sample size
// is below needed, which means that the run is too short for its autocorrelation.
//
// A short run of a queue can miss the rare long backlogs. It then looks less correlated than the queue really is, and
// its mean is too low. Runs that barely reach the needed sample size are therefore the most misleading, so the factor
// is 4 at that threshold and falls to 1 as the run gets longer. The constants are calibrated on the M/M/1 queue.
func (d Dependence) Widening(needed float64) (factor float64, ok bool) {
	switch {
	case d.Independent:
		return 1, true
	case d.Effective < needed:
		return 0, false
	}
	short := needed / d.Effective
	return 1 + float64(3*short*math.Sqrt(short)), true
}

// regroup sums consecutive numbers into n groups.
func regroup(xs []float64, n int) []float64 {
	groups := make([]float64, n)
	for i, x := range xs {
		groups[i*n/len(xs)] += x
	}
	return groups
}

func sumOfSquares(xs []float64) (sum float64) {
	for _, x := range xs {
		sum += float64(x * x)
	}
	return sum
}
