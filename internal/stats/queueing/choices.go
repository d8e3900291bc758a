package queueing

import (
	"math"

	"lightcone/models/dist"
)

// Choices models many servers with exponential service times, where each request joins the shortest of D randomly
// chosen queues. It computes the mean-field fixed point (Mitzenmacher, The Power of Two Choices in Randomized Load
// Balancing, IEEE TPDS 12(10), 2001, section 2). With n servers, the time in the system is longer by a term of order
// 1/n.
type Choices struct {
	Load float64 // the utilization
	D    int     // at least 1
}

// AtLeast returns the fraction of servers that hold at least k requests: Load to the power of 1 + D + ... + D^(k-1).
func (c Choices) AtLeast(k int) float64 {
	if !(c.Load >= 0) || c.D < 1 {
		return math.NaN()
	}
	share := 1.0
	for range k {
		share = float64(min(1, c.Load) * dist.Pow(share, float64(c.D)))
	}
	return share
}

// Stay returns the mean time in the system, in units of the mean service time.
func (c Choices) Stay() (mean float64) {
	if c.D == 1 || c.D > 1 && c.Load >= 1 {
		return MMC{Rate: c.Load, Time: 1}.Stay()
	}
	for k := 0; ; k++ {
		behind := dist.Pow(c.AtLeast(k), float64(max(1, c.D)))
		mean += behind
		if !(behind > 1e-17) {
			return mean
		}
	}
}
