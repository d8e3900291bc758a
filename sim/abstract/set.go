package abstract

import (
	"slices"

	"lightcone/sim"
)

// mostNodes is how many nodes a state is of.
const mostNodes = 16

// Bits makes a number, never 0, of up to 63 truth values.
func Bits(truths ...bool) uint64 {
	n := uint64(1)
	for _, t := range truths {
		n = bit(n, t)
	}
	return n
}

// bit appends a truth value to a number.
func bit(n uint64, t bool) uint64 {
	if t {
		return n<<1 | 1
	}
	return n << 1
}

// Set collects what nodes are like. Neither their order counts, nor how many are alike. The zero Set is empty.
type Set struct {
	kinds [mostNodes]uint64
	n     int
}

// Add takes down what one more node is like.
func (s *Set) Add(kind uint64) {
	if s.n < len(s.kinds) && !slices.Contains(s.kinds[:s.n], kind) {
		s.kinds[s.n] = kind
		s.n++
	}
}

// Sum returns the state.
func (s *Set) Sum() (sum uint64) {
	for _, kind := range s.kinds[:s.n] {
		r := sim.NewRand(kind)
		sum += r.Uint64()
	}
	return sum
}
