package abstract

import (
	"slices"

	"lightcone/sim"
)

// maxNodes is the maximum number of nodes in an abstract state.
const maxNodes = 16

// Bits packs up to 63 booleans into a nonzero number.
func Bits(truths ...bool) uint64 {
	n := uint64(1)
	for _, t := range truths {
		n = bit(n, t)
	}
	return n
}

// bit appends a boolean to a number.
func bit(n uint64, t bool) uint64 {
	if t {
		return n<<1 | 1
	}
	return n << 1
}

// Set collects the abstract states of nodes, ignoring order and duplicates. The zero Set is empty.
type Set struct {
	kinds [maxNodes]uint64
	n     int
}

// Add adds the abstract state of one node.
func (s *Set) Add(kind uint64) {
	if s.n < len(s.kinds) && !slices.Contains(s.kinds[:s.n], kind) {
		s.kinds[s.n] = kind
		s.n++
	}
}

// Sum returns a hash of the set, which is the world's abstract state.
func (s *Set) Sum() (sum uint64) {
	for _, kind := range s.kinds[:s.n] {
		r := sim.NewRand(kind)
		sum += r.Uint64()
	}
	return sum
}
