package reliability

import (
	"errors"
	"fmt"
)

// The functions in this file are independent references for the tests, or build their inputs.

// ErlangRenewals returns m(t), the mean number of renewals by time t, when each takes shape exponential stages with
// mean stage. Every shape-th event of a Poisson process is then a renewal.
func ErlangRenewals(shape int, stage, t float64) float64 {
	// The transient part falls faster than exp(-2 t/stage/shape²).
	if k := float64(shape); t/stage > 100*k*k {
		return t/stage/k - (k-1)/(2*k)
	}
	first, weights := poisson(t/stage, 100)
	sum := 0.
	for i, w := range weights {
		sum += float64(w * float64((first+i)/shape))
	}
	return sum
}

// OrderStatistic returns the mean of the k-th smallest of n exponential times: mean (1/n + 1/(n-1) + ... ), with k
// terms. k = n gives the slowest call, and a smaller k gives a quorum.
func OrderStatistic(k, n int, mean float64) float64 {
	checkCount("OrderStatistic", k, n)
	sum := 0.
	for i := n; i > n-k; i-- {
		sum += 1 / float64(i)
	}
	return float64(mean * sum)
}

// MarshallOlkinMTTF returns the mean time to failure, without repair, of two parallel components that fail individually
// at rates l1 and l2 and together at rate l12 (Marshall and Olkin 1967).
func MarshallOlkinMTTF(l1, l2, l12 float64) float64 {
	return 1/(l1+l12) + 1/(l2+l12) - 1/(l1+l2+l12)
}

// MultipleGreek returns the probabilities Q1 to Qm of the multiple Greek letter model (Fleming 1986; NUREG/CR-4780,
// section 3.5.2). Qk is the probability of the common cause that takes down one specific set of k of the m components.
// q is each component's total probability of being down.
//
// letters are beta, gamma, delta and so on. Omitted letters are 1, so beta alone gives the beta-factor model, in which
// a cause that hits two components hits all.
func MultipleGreek(q float64, m int, letters ...float64) []float64 {
	shares := greekShares(m, letters)
	for k := range shares {
		shares[k] = float64(shares[k] * q)
	}
	return shares
}

// GridNetwork returns a network that connects opposite corners of a rows-by-cols grid of vertices. Each link is a copy
// of component p.
func GridNetwork(rows, cols int, p Part) *Diagram {
	at := func(r, c int) string { return fmt.Sprintf("r%dc%d", r+1, c+1) }
	var links []Link
	add := func(from, to string) {
		c := p
		if p.Name != "" {
			c.Name = fmt.Sprintf("%s.%d", p.Name, len(links)+1)
		}
		links = append(links, Link{From: from, To: to, Up: Leaf(c)})
	}
	for r := range rows {
		for c := range cols {
			if c+1 < cols {
				add(at(r, c), at(r, c+1))
			}
			if r+1 < rows {
				add(at(r, c), at(r+1, c))
			}
		}
	}
	return Network(at(0, 0), at(rows-1, cols-1), links...)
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
