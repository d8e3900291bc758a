// Package stats computes sample quantiles and binomial terms, and samples the exponential distribution.
//
// It imports only the standard library, so any package may use it. Other mathematics that knows nothing of a run belongs in
// its subpackages, such as queueing theory and survival analysis.
package stats

import "math"

// Rank returns the rank, from 1 to n, of the p-quantile of n values: the smallest rank that is at least p*n. It returns
// 0 if n is 0.
func Rank(n int, p float64) int {
	const roundingError = 1e-9 // 0.07*100 is slightly more than 7
	rank := int(math.Ceil(float64(p*float64(n)) - roundingError))
	return min(max(rank, 1), n)
}

// Quantile returns the smallest value such that a fraction p of the sample is at most that value. This is the
// nearest-rank method, type 1 of Hyndman and Fan (1996). The sample must be sorted and not empty.
func Quantile[T any](sorted []T, p float64) T { return sorted[Rank(len(sorted), p)-1] }

// UpperQuantile is like [Quantile], but takes the next value if p*n is a whole number, as Jepsen does. For example, the
// median of two values is the larger one.
func UpperQuantile[T any](sorted []T, p float64) T {
	n := len(sorted)
	return sorted[min(int(p*float64(n)), n-1)]
}

// InterpolatedQuantile is like [Quantile], but interpolates linearly between neighboring values (type 7 of Hyndman and
// Fan). For example, the median of two values is their mean.
func InterpolatedQuantile(sorted []float64, p float64) float64 {
	last := len(sorted) - 1
	at := float64(p * float64(last))
	i := int(at)
	if i >= last {
		return sorted[last]
	}
	return sorted[i] + float64((at-float64(i))*(sorted[i+1]-sorted[i]))
}
