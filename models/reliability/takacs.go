package reliability

import (
	"math"
)

// DowntimeWithin returns the probability that a component that is up at time 0 has at most x of total downtime by time
// t (Takacs 1957). An example is the probability of meeting a monthly downtime target. It sums over the number of
// failures in t - x of uptime:
//
//	P = sum over n of P(n failures in t - x) P(n repairs take at most x)
func (a Alternating) DowntimeWithin(x, t float64) float64 {
	switch {
	case x < 0:
		return 0
	case x >= t:
		return 1
	case (t-x)/a.MTTF > countless:
		return normalTail(-a.standardScore(x, t))
	}
	first, weights := poisson((t-x)/a.MTTF, 100)
	sum := 0.
	for i, w := range weights {
		sum += float64(w * repairsWithin(first+i, x/a.MTTR))
	}
	return min(sum, 1)
}

// DowntimeBeyond returns 1 - DowntimeWithin, without cancellation.
func (a Alternating) DowntimeBeyond(x, t float64) float64 {
	switch {
	case x < 0:
		return 1
	case x >= t:
		return 0
	case (t-x)/a.MTTF > countless:
		return normalTail(a.standardScore(x, t))
	}
	first, weights := poisson((t-x)/a.MTTF, 100)
	sum := 0.
	for i, w := range weights {
		if n := first + i; n > 0 {
			sum += float64(w * Gamma{float64(n), 1}.Survival(x/a.MTTR))
		}
	}
	return min(sum, 1)
}

// countless is the number of failures from which their total repair time is taken to be normal. The error is then about
// a hundred-thousandth, and the exact sum would have a million terms.
const countless = 1e9

// standardScore returns by how many standard deviations x exceeds the total repair time of the failures in t - x.
func (a Alternating) standardScore(x, t float64) float64 {
	failures := (t - x) / a.MTTF
	return (x/a.MTTR - failures) / math.Sqrt(float64(2*failures))
}

func repairsWithin(n int, x float64) float64 {
	if n == 0 {
		return 1
	}
	return Gamma{float64(n), 1}.CDF(x)
}
