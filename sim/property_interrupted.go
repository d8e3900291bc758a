package sim

// interruption is the state of the properties during a handler that a crash interrupts.
type interruption struct {
	confirmations []confirmation // are due when the handler has returned
	finished      Process        // only on a Stage; see Stage.Interrupt
}

// A confirmation is the rest of a property's check at a crash point.
type confirmation struct {
	property *propertyRun
	check    func(finished Process) error
}

// Interrupted reports whether the check is at a crash point in the middle of a handler of [View.Touched] (see
// Property.AtCrashPoint). That node's process may then be in the middle of a change.
func (v View) Interrupted() bool {
	return v.w.step.crashPlanned || v.w.checks.interruption.finished != nil
}

// AfterInterrupted lets a check tell a change that is complete from one that is not. It panics unless [View.Interrupted], and
// the check must return its result. An interrupted handler runs to its end, without further effects. confirm is then called with
// the process, as View.Process would return it, and its result counts as that of the check.
func (v View) AfterInterrupted(confirm func(finished Process) error) error {
	if !v.Interrupted() {
		panic(misuse{"View.AfterInterrupted was called outside an interrupted handler; check View.Interrupted first"})
	}
	state := &v.w.checks.interruption
	if state.finished != nil {
		return confirm(state.finished)
	}
	state.confirmations = append(state.confirmations, confirmation{v.w.checks.current, confirm})
	return nil
}

// confirmInterrupted makes the calls that View.AfterInterrupted has arranged. The node is about to crash.
func (w *World) confirmInterrupted(id NodeID) {
	due := w.checks.interruption.confirmations
	w.checks.interruption.confirmations = nil
	for _, c := range due {
		if w.status.err != nil {
			return // a failure summary finds the property in checks.current
		}
		w.checks.current = c.property
		if violated := w.recordCheck(c.property, c.check(View{w}.Process(id))); !violated {
			w.checks.current = nil
		}
	}
}

// Interrupt makes the current view one of a crash point in the middle of a handler. finished is the process as that handler
// leaves it. If it is nil, Interrupt does nothing.
func (s Stage) Interrupt(finished Process) {
	for inner := range withInner(finished) {
		s.w.checks.interruption.finished = inner
	}
}
