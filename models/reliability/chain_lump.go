package reliability

import (
	"fmt"
	"math"
	"slices"
)

// lumpTolerance is the relative difference up to which two sums of rates count as equal.
const lumpTolerance = 1e-12

// Lump merges states into classes and returns the resulting chain. class[s] is the class of state s, numbered from 0
// without gaps. Each class is named after its first state.
//
// Lump returns an error unless all states in a class have the same rate into every other class. Only then is the result
// a Markov chain for every initial distribution (Kemeny and Snell 1960, section 6.3).
func (c *Chain) Lump(class []int) (*Chain, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	n, err := c.checkClasses(class)
	if err != nil {
		return nil, err
	}
	lumped, first := NewChain(n), make([]int, n)
	for s := len(class) - 1; s >= 0; s-- {
		first[class[s]] = s
	}
	for s, k := range class {
		sums := c.sums(s, class)
		if s != first[k] {
			if to, same := sameRates(sums, lumped.out[k]); !same {
				return nil, fmt.Errorf("reliability: Chain: %s and %s are in one class, and move to class %d at %v and %v, want one rate",
					c.StateName(first[k]), c.StateName(s), to, rateTo(lumped.out[k], to), rateTo(sums, to))
			}
			continue
		}
		lumped.names[k], lumped.out[k] = c.names[s], sums
	}
	return lumped, nil
}

// LumpStates sums a distribution over states into a distribution over classes.
func LumpStates(p []float64, class []int) []float64 {
	sums := make([]float64, slices.Max(class)+1)
	for s, k := range class {
		sums[k] += p[s]
	}
	return sums
}

// Coarsest returns the coarsest lumpable partition that refines the given classes, such as up and down. It splits
// classes until all states in each behave the same.
func (c *Chain) Coarsest(class []int) ([]int, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	count, err := c.checkClasses(class)
	if err != nil {
		return nil, err
	}
	class = slices.Clone(class)
	for {
		kinds := make([][]kindOf, count) // the distinct behaviors found in each class
		total, next := 0, make([]int, len(class))
		for s, k := range class {
			sums := c.sums(s, class)
			i := slices.IndexFunc(kinds[k], func(a kindOf) bool { _, same := sameRates(a.sums, sums); return same })
			if i < 0 {
				i = len(kinds[k])
				kinds[k] = append(kinds[k], kindOf{sums, total})
				total++
			}
			next[s] = kinds[k][i].class
		}
		class = next
		if total == count {
			return class, nil
		}
		count = total
	}
}

// kindOf is used in partition refinement: it pairs a set of total rates into the other classes with the new class for
// the states that have those rates.
type kindOf struct {
	sums  []rate
	class int
}

// sums returns the rates from state s into the other classes.
func (c *Chain) sums(s int, class []int) []rate {
	var list []rate
	for _, r := range c.out[s] {
		if class[r.to] != class[s] {
			list = add(list, class[r.to], r.per)
		}
	}
	return list
}

// sameRates reports whether a and b are equal, and if not, a target at which they differ.
func sameRates(a, b []rate) (to int, same bool) {
	for _, list := range [][]rate{a, b} {
		for _, r := range list {
			if x, y := rateTo(a, r.to), rateTo(b, r.to); math.Abs(x-y) > lumpTolerance*max(x, y) {
				return r.to, false
			}
		}
	}
	return 0, true
}

func rateTo(rates []rate, to int) float64 {
	if i := index(rates, to); i < len(rates) && rates[i].to == to {
		return rates[i].per
	}
	return 0
}

func (c *Chain) checkClasses(class []int) (count int, err error) {
	if len(class) != len(c.out) {
		return 0, fmt.Errorf("reliability: Chain: %d classes are given, want %d, one for each state", len(class), len(c.out))
	}
	met := make([]bool, len(class))
	for s, k := range class {
		if k < 0 || k >= len(class) {
			return 0, fmt.Errorf("reliability: Chain: class of %s is %d, want 0 to %d", c.StateName(s), k, len(class)-1)
		}
		met[k] = true
		count = max(count, k+1)
	}
	if i := slices.Index(met[:count], false); i >= 0 {
		return 0, fmt.Errorf("reliability: Chain: no state is in class %d, want at least one, because there is a class %d", i, count-1)
	}
	return count, nil
}
