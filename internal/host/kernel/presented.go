package kernel

import "lightcone/sim"

// Presented returns an event as traces and diagrams show it, or nil if it is noise. The kernel delivers a reset or a
// completed sync as a node's message to itself, which becomes a note.
func Presented(e *sim.Event) *sim.Event {
	switch text, interrupt := Interrupt(e.Value); {
	case e.Kind == sim.TimerSet, e.Kind == sim.TimerStopped:
		return nil
	case !interrupt:
		return e
	case e.Kind != sim.Deliver, text == "":
		return nil
	default:
		return &sim.Event{ID: e.ID, Time: e.Time, At: e.Time, Kind: sim.Note, Node: e.Node, Local: e.Local, Wall: e.Wall,
			From: sim.Nobody, To: sim.Nobody, Value: text}
	}
}

// Drawn is like [Presented], but also leaves out what only clutters a diagram. That includes lost writes, which the world
// sees as whole disk images.
func Drawn(e *sim.Event) *sim.Event {
	if e.Kind == sim.Timeout || e.Kind == sim.WriteLost || BareAck(e.Value) {
		return nil
	}
	return Presented(e)
}
