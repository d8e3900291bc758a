package sim

// makeLastChecks lets each invariant that has postponed some work finish it. A violation ends the run, and outranks a limit. A
// check that gives up settles nothing, since the run may go on after this result.
func (w *World) makeLastChecks() {
	for _, s := range w.checks.shared {
		hasFailed := w.status.err != nil && w.status.err.Verdict >= Violation
		if hasFailed || w.status.running {
			return
		}
		last, hasPostponed := s.value.(postponer)
		if !hasPostponed || s.creator == nil || s.creator.Mode != Always || s.creator.decided {
			continue
		}
		err := last.LastCheck()
		s.creator.lastErr = err
		if err != nil && !GaveUp(err) {
			w.checks.current = s.creator
			w.recordCheck(s.creator, err)
		}
	}
}
