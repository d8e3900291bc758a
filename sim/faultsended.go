package sim

// FaultsEnded tells the Check of an Eventually property whether the faults of the run have ended. A property that wants new
// progress notes its starting point while the result is false:
//
//	if !v.FaultsEnded() {
//		before = committed(v)
//		return errors.New("the faults have not ended")
//	}
//
// simtest.Hunt ends its faults by itself. In any other run, each fault may be the last: the result is false in the check that
// follows a fault or a repair, and true in the others. The property must then hold at the end of the run, so end the faults
// well before that.
func (v View) FaultsEnded() bool {
	for _, s := range v.w.checks.shared {
		if hunt, ok := s.value.(faultPhases); ok && hunt.HasPhases() {
			return hunt.IsSettling()
		}
	}
	if p := v.w.checks.running; p != nil && p.Mode == Eventually {
		p.awaitsLaterFaults = true
	}
	return v.Touched() != Nobody
}

// faultPhases is the value of View.Shared through which simtest.Hunt says when it has ended the faults.
type faultPhases interface {
	HasPhases() bool // false if no hunt controls the run
	IsSettling() bool
}
