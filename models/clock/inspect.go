package clock

import "lightcone/sim"

// Inspect returns the state of the inner process.
func (s *Synced) Inspect() sim.State {
	if inner, ok := s.inner.(sim.Inspector); ok {
		return inner.Inspect()
	}
	return sim.State{}
}
