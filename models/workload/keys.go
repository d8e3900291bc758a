package workload

import (
	"errors"
	"fmt"

	"lightcone/models/dist"
	"lightcone/sim"
)

// Keys is a distribution of keys. Keys are numbered from 0, most popular first.
type Keys interface {
	// Draw samples a key number.
	Draw(r *sim.Rand) int64
	// Share returns the probability of key i.
	Share(i int64) float64
	// Validate reports every problem with the parameters.
	Validate() error
}

// Uniform is a distribution of N equally popular keys.
type Uniform struct{ N int64 }

// Draw samples a key number.
func (u Uniform) Draw(r *sim.Rand) int64 { return int64(r.Uint64N(uint64(u.N))) }

// Share returns the probability of a key.
func (u Uniform) Share(i int64) float64 {
	if i < 0 || i >= u.N {
		return 0
	}
	return 1 / float64(u.N)
}

// Validate checks that N is in range.
func (u Uniform) Validate() error { return validCount("Uniform.N", u.N) }

// Zipf is a Zipf distribution of keys: the probability of key i is proportional to (i+1)^-S. Create one with [NewZipf].
type Zipf struct{ ranks dist.Zipf }

// NewZipf returns the Zipf distribution over n keys with exponent s. YCSB uses 0.99.
func NewZipf(n int64, s float64) (Zipf, error) {
	ranks, err := dist.NewZipf(n, s)
	if err != nil {
		return Zipf{}, fmt.Errorf("workload: %w", err)
	}
	return Zipf{ranks}, nil
}

// Draw samples a key number.
func (z Zipf) Draw(r *sim.Rand) int64 { return int64(z.ranks.Sample(r)) - 1 }

// Share returns the probability of a key.
func (z Zipf) Share(i int64) float64 { return z.ranks.CDF(float64(i+1)) - z.ranks.CDF(float64(i)) }

// Validate checks that z was created by NewZipf.
func (z Zipf) Validate() error {
	if err := z.ranks.Validate(); err != nil {
		return fmt.Errorf("workload: %w", err)
	}
	return nil
}

// HotSet is a distribution of N keys in which the first Hot keys together get a fraction Load of all operations. Within
// each of the two groups, keys are equally popular.
type HotSet struct {
	N, Hot int64
	Load   float64 // the fraction of operations that go to the hot keys
}

// Draw samples a key number.
func (h HotSet) Draw(r *sim.Rand) int64 {
	if r.Bool(h.Load) {
		return int64(r.Uint64N(uint64(h.Hot)))
	}
	return h.Hot + int64(r.Uint64N(uint64(h.N-h.Hot)))
}

// Share returns the probability of a key.
func (h HotSet) Share(i int64) float64 {
	switch {
	case i < 0 || i >= h.N:
		return 0
	case i < h.Hot:
		return h.Load / float64(h.Hot)
	}
	return (1 - h.Load) / float64(h.N-h.Hot)
}

// Validate reports every problem with the parameters.
func (h HotSet) Validate() error {
	errs := []error{validCount("HotSet.N", h.N)}
	if h.Hot < 1 || h.Hot >= h.N {
		errs = append(errs, fmt.Errorf("workload: HotSet.Hot is %d, want 1 or more, and fewer than N (%d)", h.Hot, h.N))
	}
	if !(h.Load >= 0 && h.Load <= 1) {
		errs = append(errs, fmt.Errorf("workload: HotSet.Load is %v, want a fraction in [0, 1]", h.Load))
	}
	return errors.Join(errs...)
}

const maxKeys = 1e12

func validCount(place string, n int64) error {
	if n >= 1 && n <= maxKeys {
		return nil
	}
	return fmt.Errorf("workload: %s is %d, want 1 to %d", place, n, int64(maxKeys))
}
