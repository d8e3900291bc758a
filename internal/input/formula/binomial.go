package formula

import "lightcone/internal/stats"

// binomialFunctions returns the functions of the binomial distribution. A k outside 0 to n is valid, so that a formula
// such as binomial_cdf(w-1, n, p) holds at every point of a sweep.
func binomialFunctions() map[string]any {
	all := map[string]any{}
	add := func(name string, f func(k int, b binomial) float64) {
		all[name] = function(name+"(k, n, p)", func(a *arguments) float64 {
			k := a.count(-maxCount)
			n := a.count(0)
			p := a.probability()
			return f(k, binomial{n, p})
		})
	}
	add("binomial_pmf", func(k int, b binomial) float64 { return b.between(k, k) })
	add("binomial_cdf", func(k int, b binomial) float64 { return b.between(0, k) })
	add("kofn", func(k int, b binomial) float64 { return b.between(k, b.n) })
	return all
}

func (a *arguments) probability() float64 {
	p := a.number()
	if p >= 0 && p <= 1 {
		return p
	}
	a.refuse(p, "a probability from 0 to 1")
	return 0
}

// binomial is the distribution of the number of successes in n trials with probability p each.
type binomial struct {
	n int
	p float64
}

// between returns the probability of low to high successes, inclusive. It adds the terms, because subtracting the
// other tail from 1 would lose a small result.
func (b binomial) between(low, high int) float64 {
	if low <= 0 && high >= b.n {
		return 1 // the sum could be off by a rounding error
	}
	sum := 0.0
	for k := max(low, 0); k <= min(high, b.n); k++ {
		sum += stats.BinomialMass(k, b.n, b.p)
	}
	return min(sum, 1)
}
