package reliability

import (
	"fmt"
	"math"
)

// Renewals returns m(t) for any distribution. It solves the renewal equation m(t) = F(t) + integral of m(t - x) dF(x)
// on a grid with the given number of steps (Xie 1989, the midpoint rule for Riemann-Stieltjes integrals). For a smooth
// distribution the error is O(1/steps^2), and the running time is O(steps^2).
func Renewals(l Law, t float64, steps int) (float64, error) {
	if !isTime(t) {
		return 0, fmt.Errorf("reliability: Renewals: t is %v, want %s", t, wantHours)
	}
	if steps < 1 || steps > 1<<14 {
		return 0, fmt.Errorf("reliability: Renewals: steps is %d, want 1 to %d", steps, 1<<14)
	}
	m := renewalsOnGrid(l, t, steps)
	if l.CDF(t/float64(steps)) > .5 || math.IsNaN(m[steps]) || math.IsInf(m[steps], 0) {
		return 0, fmt.Errorf("reliability: Renewals: steps is %d, want more: a renewal takes less than a step", steps)
	}
	return m[steps], nil
}

// renewalsOnGrid returns m at 0 and at the end of each step.
func renewalsOnGrid(l Law, t float64, steps int) []float64 {
	h := t / float64(steps)
	at, mid := make([]float64, steps+1), make([]float64, steps+1) // F at i h, and at (i - 1/2) h
	for i := 1; i <= steps; i++ {
		at[i], mid[i] = l.CDF(float64(float64(i)*h)), l.CDF(float64((float64(i)-.5)*h))
	}
	m := make([]float64, steps+1)
	for i := 1; i <= steps; i++ {
		sum := at[i] - float64(m[i-1]*mid[1])
		for j := 1; j < i; j++ {
			sum += float64((m[j] - m[j-1]) * mid[i-j+1])
		}
		m[i] = sum / (1 - mid[1])
	}
	return m
}

// Dispersion returns the variance-to-mean ratio of the number of renewals in an interval of length t, for a stationary
// process with the given mean time between renewals. It is 1 + (2/t) (integral of m from 0 to t) - t/mean (Cox, Renewal
// Theory, 1962, section 4.5), or NaN if m cannot be computed.
func Dispersion(l Law, t, mean float64) float64 {
	if !isTime(t) {
		return math.NaN()
	}
	// No grid resolves very many renewals. After a while, however, the variance of their number grows linearly.
	own, variance := l.Moments()
	limit := variance / float64(own*own)
	if settled := float64(20 * own * max(1, limit)); t > settled {
		return limit + float64((Dispersion(l, settled, own)-limit)*(settled/t)) + (t/own - t/mean)
	}
	onGrid := func(steps int) float64 {
		m := renewalsOnGrid(l, t, steps)
		sum := m[steps] / 2 // the trapezoidal rule
		for _, x := range m[:steps] {
			sum += x
		}
		return 1 + 2*sum/float64(steps) - t/mean
	}
	coarse, fine := onGrid(1<<10), onGrid(1<<11)
	if !(math.Abs(fine-coarse) <= .05*max(1, fine)) {
		return math.NaN()
	}
	return fine + (fine-coarse)/3 // Richardson's extrapolation
}
