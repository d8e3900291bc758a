package queueing

import (
	"math"

	"lightcone/models/dist"
)

// MG1 is the M/G/1 queue (chapter 5).
type MG1 struct {
	Rate float64   // the arrival rate
	Time dist.Dist // the service time; never negative
}

// Wait returns the mean time until service begins, by the Pollaczek-Khinchine formula (section 5.5).
func (q MG1) Wait() float64 {
	if !q.valid() {
		return math.NaN()
	}
	mean, variance := q.Time.Moments()
	return float64(q.Rate*(variance+float64(mean*mean))) / 2 / max(0, q.idle())
}

// Quantile returns the p-quantile of the time in the system, for 0 < p < 1, to about three digits. It returns NaN
// beyond 16,000 mean service times.
func (q MG1) Quantile(p float64) float64 {
	switch {
	case !q.valid() || !(p > 0 && p < 1):
		return math.NaN()
	case q.idle() <= 0:
		return math.Inf(1)
	}
	// The mean is a grid point, so that a constant service time is exact.
	for mean, cells := dist.Mean(q.Time), 256.0; cells >= 1.0/16; cells /= 4 {
		if t, ok := q.quantileOnGrid(p, mean/cells, max(4, int(128/cells))); ok {
			return t
		}
	}
	return math.NaN()
}

// quantileOnGrid solves W(t) = 1 - rho + lambda * integral of W(t-x) (1 - B(x)) dx (Beneš; section 5.7) for the
// waiting time distribution W, taken to be linear in cells of width h. It then adds a service time B. ok is false if
// the quantile lies beyond the grid.
func (q MG1) quantileOnGrid(p, h float64, samples int) (t float64, ok bool) {
	const cells = 1024
	var near, far, w [cells + 1]float64
	w[0] = q.idle()
	arrivals, before := float64(q.Rate*h), float64(w[0]*q.Time.CDF(0))
	if before >= p {
		return 0, true
	}
	for n := 1; n <= cells; n++ {
		near[n-1], far[n-1] = q.unfinished(n-1, h, samples)
		integral := 0.0
		for j := range n {
			integral += float64(near[j]*w[n-j]) + float64(far[j]*w[n-j-1])
		}
		w[n] = (w[0] + float64(arrivals*integral)) / (1 - float64(arrivals*near[0]))
		stay := float64(w[0] * q.Time.CDF(float64(float64(n)*h)))
		for j := range n {
			stay += float64((w[n-j] - w[n-j-1]) * (1 - near[j] - far[j]))
		}
		if stay >= p {
			return max(q.Time.Quantile(p), float64(h*(float64(n)-(stay-p)/(stay-before)))), true
		}
		before = stay
	}
	return 0, false
}

// unfinished integrates the service time's survival function over one grid cell of width h, by Gauss quadrature. It
// returns the mean, split into weights for the cell's near and far ends.
func (q MG1) unfinished(cell int, h float64, samples int) (near, far float64) {
	for i := range samples {
		at := (float64(i-i%2+1) + float64(i%2*2-1)/math.Sqrt(3)) / float64(samples)
		tail := (1 - q.Time.CDF(float64(h*(float64(cell)+at)))) / float64(samples)
		near, far = near+float64(tail*(1-at)), far+float64(tail*at)
	}
	return near, far
}

func (q MG1) idle() float64 { return 1 - float64(q.Rate*dist.Mean(q.Time)) }

func (q MG1) valid() bool { return q.Rate >= 0 && dist.Mean(q.Time) > 0 && q.Time.Quantile(0) >= 0 }
