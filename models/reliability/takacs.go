package reliability

import (
	"errors"
	"fmt"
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

// DowntimeWithin is like [Alternating.DowntimeWithin] for any up and down distributions. It uses grids with the given
// number of steps over t - x and over x. For smooth distributions the error is O(1/steps^2). The running time is
// O(steps^2) times the number of failures that may occur by t.
func DowntimeWithin(up, down Law, x, t float64, steps int) (float64, error) {
	var errs []error
	if !isTime(x) || !isTime(t) || x >= t {
		errs = append(errs, fmt.Errorf("reliability: DowntimeWithin: %v of %v hours, want more than 0 of more than that", x, t))
	}
	if steps < 2 || steps > 1<<13 {
		errs = append(errs, fmt.Errorf("reliability: DowntimeWithin: steps is %d, want 2 to %d", steps, 1<<13))
	}
	if len(errs) > 0 {
		return 0, errors.Join(errs...)
	}
	const limit = 10_000
	ups, downs := newFolded(up, t-x, steps), newFolded(down, x, steps)
	sum, reached := 0., 1. // reached is the probability of at least n failures in t - x
	for range limit {
		next := ups.next()
		sum += float64((reached - next) * downs.within)
		reached = next
		if reached < 1e-14 {
			return min(max(sum, 0), 1), nil
		}
		downs.next()
	}
	return 0, fmt.Errorf("reliability: DowntimeWithin: %v hours up hold more than %d failures, want fewer", t-x, limit)
}

// folded is the n-fold convolution of a distribution, up to a limit. The distribution is discretized into point masses
// at the midpoints of the steps, so a sum of n samples has its masses at i + n/2 steps.
type folded struct {
	one, sum []float64
	n        int
	within   float64 // the probability that the sum is at most the limit
}

func newFolded(l Law, limit float64, steps int) *folded {
	f := &folded{one: make([]float64, steps), sum: make([]float64, steps), within: 1}
	h, before := limit/float64(steps), 0.
	for i := range f.one {
		at := l.CDF(float64(float64(i+1) * h))
		f.one[i], before = at-before, at
	}
	f.sum[0] = 1
	return f
}

// next adds one more sample to the sum, and returns the probability that the sum is still at most the limit.
func (f *folded) next() float64 {
	more := make([]float64, len(f.sum))
	for i, p := range f.sum {
		if p < 1e-300 {
			continue
		}
		for j := range len(more) - i {
			more[i+j] += float64(p * f.one[j])
		}
	}
	f.sum = more
	f.n++
	// A mass at i + n/2 steps represents the whole step centered on it. It counts in full only if that step lies within the
	// limit.
	f.within = 0
	for i, p := range f.sum {
		share := float64(len(f.sum)-i) - float64(f.n)/2 + .5
		f.within += float64(p * min(max(share, 0), 1))
	}
	return f.within
}
