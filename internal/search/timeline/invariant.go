package timeline

import (
	"slices"

	"lightcone/sim"
)

// followProperty adds the setters of the variables without which the failed property would hold. It reports whether the
// property fails because of the variables alone, and not because of what it remembers.
func (s *slicer) followProperty() (readsOnlyVariables bool) {
	property, found := s.world.FailedProperty()
	if !found {
		return false
	}
	check := property.Check
	readsOnlyVariables = property.Fresh == nil
	if property.Fresh != nil {
		forgetful := func(v sim.View) error { return s.world.NewCheck(property)(v) }
		if readsOnlyVariables = s.fails(forgetful, 0, s.world.Process(0)); readsOnlyVariables {
			check = forgetful
		}
	}
	for id := range sim.NodeID(s.nodes) {
		s.followCheck(check, id)
		if readsOnlyVariables {
			s.dropGuess(check, id)
		}
	}
	return readsOnlyVariables
}

// dropGuess removes a guessed mark from a node that a check neither reads nor names. Its step only resembles the last one.
func (s *slicer) dropGuess(check func(sim.View) error, id sim.NodeID) {
	i := slices.IndexFunc(s.lanes[id], func(h *handler) bool { return h.guessed })
	if i < 0 || slices.Contains(s.named, id) || s.world.Process(id) == nil {
		return
	}
	isRead := true
	if s.calls.make(func() { isRead = s.world.Reads(check, id) }) && !isRead {
		s.lanes[id][i].marked = false
		s.lanes[id][i].decisive = nil
	}
}

// followCheck adds the setters of those variables of a node without which a check would not fail.
func (s *slicer) followCheck(check func(sim.View) error, id sim.NodeID) {
	last := s.world.Process(id)
	if last == nil || isStoreClient(last) || s.cues.copy(last) == nil {
		return
	}
	isConfused := !s.fails(check, id, last)
	s.followVariables(last, s.lanes[id], 1, func(p sim.Process) bool {
		if isConfused || s.fails(check, id, p) {
			return true
		}
		// A check with a memory has now seen a state that never occurred. Its answer counts only if it still finds the
		// failure in the true state.
		isConfused = !s.fails(check, id, last)
		return isConfused
	})
}

// fails calls a check in the final state, with another process on one node. A call that hangs counts as a failure.
func (s *slicer) fails(check func(sim.View) error, id sim.NodeID, p sim.Process) bool {
	fails := false
	hasReturned := s.calls.make(func() { fails = s.world.Fails(check, id, p) })
	return !hasReturned || fails
}

// markSetter replaces a guessed mark. The other half of a conflict is the last step on another node that has set a variable
// which the invariant reads. There is none if several nodes each suffice for the violation.
func (s *slicer) markSetter(all []*handler, last *handler) {
	for _, setter := range slices.Backward(all) {
		if s.shares[setter] == nil || setter.Node == last.Node {
			continue
		}
		for _, h := range all {
			h.marked = h.marked && !h.guessed
		}
		setter.marked = true
		return
	}
}
