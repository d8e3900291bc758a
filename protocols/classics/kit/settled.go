package kit

import (
	"fmt"

	"lightcone/sim"
)

// Settled is the state of an agreement check: the first decision at each log position, including decisions of nodes
// that have since crashed.
type Settled[V comparable] map[int]V

// Decide records a decision at a position, counted from 0. It returns an error if the decision differs from the first
// one there.
func (s Settled[V]) Decide(place int, value V) error {
	if first, ok := s[place]; !ok {
		s[place] = value
	} else if first != value {
		return fmt.Errorf("chose %v in slot %d, but %v was already chosen there", value, place+1, first)
	}
	return nil
}

// Agreement returns the invariant that all processes decide the same value at each log position. Byzantine nodes are
// not checked.
func Agreement[P any, V comparable](name string, log func(P) []V) sim.Property {
	return sim.Property{Name: name, Fresh: func() func(sim.View) error {
		settled := Settled[V]{}
		return func(v sim.View) error {
			id := v.Touched()
			if id == sim.Nobody || v.Lied(id) {
				return nil
			}
			if p, ok := v.Process(id).(P); ok {
				for place, value := range log(p) {
					if err := settled.Decide(place, value); err != nil {
						return fmt.Errorf("%v %w", id, err)
					}
				}
			}
			return nil
		}
	}}
}
