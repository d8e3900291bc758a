package sim

import (
	"math/bits"
	"time"
)

// Rand is a keyed stream of random numbers: draw i of a stream is a hash of the stream's key and i.
//
// Streams with different keys are independent. A draw depends only on the seed, the stream's purpose and owner, and the
// number of earlier draws from the same stream. It never depends on the draws of another node, link or fault. The hash
// is SplitMix64 (Steele, Lea, Flood, OOPSLA 2014), which uses only integer arithmetic and so gives the same results on
// every platform.
//
// A Rand is a value: copying it forks the stream. It implements math/rand/v2's Source.
type Rand struct{ key, n uint64 }

// golden is 2^64 divided by the golden ratio, the step of SplitMix64 between two draws.
const golden = 0x9e3779b97f4a7c15

// NewRand returns the stream keyed by a seed and any number of integers, such as a purpose, an entity and a counter.
func NewRand(seed uint64, name ...uint64) Rand {
	k := mix(seed + golden)
	for _, w := range name {
		k = mix(mix(k) ^ mix(w+golden)) // order matters: (1, 2) and (2, 1) give different streams
	}
	return Rand{key: k}
}

// FaultRand returns the stream that Config.Faults[place] uses in a run with the given seed.
func FaultRand(seed uint64, place int) Rand { return NewRand(seed, forFault, uint64(place)) }

// Purpose keys separate the engine's families of random streams.
const (
	forNetwork uint64 = 1 + iota
	forNode
	forClock
	forFault
	forDisk
	forTie
)

// ForStudy is the purpose key for random streams outside the engine, such as those of workloads and studies.
// NewRand(seed, ForStudy, ...) never collides with one of the engine's streams.
const ForStudy uint64 = 1 << 32

// mix is the output function of SplitMix64, a bijection in which each input bit affects all output bits.
func mix(z uint64) uint64 {
	z = (z ^ z>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb
	return z ^ z>>31
}

// Uint64 returns 64 uniform bits.
func (r *Rand) Uint64() uint64 {
	r.n += golden
	return mix(r.key + r.n)
}

// Uint64N returns a uniform integer in [0, n), without bias (Lemire, TOMACS 2019). It panics if n is 0.
func (r *Rand) Uint64N(n uint64) uint64 {
	if n == 0 {
		panic("sim: Rand.Uint64N: n is 0, want at least 1")
	}
	if r.underModelChecker() { // a model checker tries the values in turn
		return r.dictatedChoice(n)
	}
	hi, lo := bits.Mul64(r.Uint64(), n)
	// Reject the 2^64 mod n draws that would make some results more likely than others (TestUint64NIsUnbiased). In
	// unsigned arithmetic, that number is -n % n.
	if lo < n {
		for threshold := -n % n; lo < threshold; {
			hi, lo = bits.Mul64(r.Uint64(), n)
		}
	}
	return hi
}

// IntN returns a uniform integer in [0, n). It panics unless n is at least 1.
func (r *Rand) IntN(n int) int {
	if n < 1 {
		panic("sim: Rand.IntN: n is less than 1")
	}
	return int(r.Uint64N(uint64(n)))
}

// Float64 returns a uniform number in [0, 1), a multiple of 2^-53.
func (r *Rand) Float64() float64 { return float64(float64(int64(r.Uint64()>>11)) * (1.0 / (1 << 53))) }

// Bool returns true with probability p: never if p <= 0, and always if p >= 1. It always consumes exactly one draw.
func (r *Rand) Bool(p float64) bool {
	if r.underModelChecker() {
		return p >= 1 || p > 0 && r.dictatedChoice(2) == 1
	}
	return r.Float64() < p
}

// Duration returns a uniform duration in [lo, hi]. It panics if hi is less than lo.
func (r *Rand) Duration(lo, hi time.Duration) time.Duration {
	if hi < lo {
		panic("sim: Rand.Duration: hi is less than lo")
	}
	span := uint64(hi-lo) + 1
	if span == 0 { // the range covers all 2^64 durations
		return time.Duration(r.Uint64())
	}
	return lo + time.Duration(r.Uint64N(span))
}

// Shuffle permutes n elements with the Fisher-Yates algorithm.
func (r *Rand) Shuffle(n int, swap func(i, j int)) {
	for i := n - 1; i > 0; i-- {
		swap(i, r.IntN(i+1))
	}
}

// Perm returns a uniform permutation of 0..n-1.
func (r *Rand) Perm(n int) []int {
	p := make([]int, n)
	for i := range p {
		p[i] = i
	}
	r.Shuffle(n, func(i, j int) { p[i], p[j] = p[j], p[i] })
	return p
}
