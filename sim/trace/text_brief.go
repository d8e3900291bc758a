package trace

import "lightcone/sim"

// hideBookkeeping hides the events that Options.Brief leaves out, unless they are marked.
func (s *selection) hideBookkeeping(withClients bool) {
	events := s.trace.Events
	isClient := s.trace.Header.clients()
	hide := func(i int) { s.shown[i] = s.shown[i] && s.marked[i] != nil }
	wrote := map[int]bool{} // the handlers with a write that was durable at once; never iterated
	for i := range events {
		e := &events[i]
		cause := s.trace.Cause(i)
		isInstant := cause >= 0 && events[cause].Time == e.Time
		switch {
		case e.Kind == sim.TimerSet, e.Kind == sim.TimerStopped:
			hide(i)
		case e.Kind == sim.Durable && isInstant:
			hide(i)
			hide(cause)
			wrote[s.order.Handler(cause)] = true
		case e.Kind == sim.Deliver && isInstant && e.From == e.To && wrote[s.order.Handler(cause)]:
			// A process learns from a message to itself that its write is durable.
			hide(i)
			hide(cause)
		case withClients:
		case e.Kind == sim.Drop && (isClient[e.From] || isClient[e.To]):
			hide(i)
		case !e.Kind.Fault() && e.Node != sim.Nobody && isClient[e.Node]:
			hide(i)
		}
	}
}
