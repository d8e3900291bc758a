package swarm

import (
	"fmt"
	"slices"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
)

// rigid reports whether the i-th fault has a fixed duration, which a protocol may rely on.
func (s written) rigid(i int) bool {
	f := &s.Faults[i]
	return f.For != nil || f.Down != nil && (f.Down.Constant() || s.holds(fmt.Sprintf("faults[%d].down", i)))
}

// anyRigid reports whether some fault has a fixed duration or start time.
func (s written) anyRigid() bool {
	for i := range s.Faults {
		if s.rigid(i) {
			return true
		}
	}
	return s.pinned()
}

// pinned reports whether some fault has a fixed start time.
func (s written) pinned() bool {
	hasTime := func(f *document.Value) bool { return f.Get("at") != nil } // Fault.At is nil for a fault that recurs from then on
	if list := s.Document().Get("faults"); list != nil && slices.ContainsFunc(list.Items, hasTime) {
		return true
	}
	return slices.ContainsFunc(s.Faults, func(f scenario.Fault) bool { return f.At != nil || f.Trace != "" })
}
