package notes

import (
	"slices"

	"lightcone/internal/analysis/caveats"
	"lightcone/internal/text/prose"
	"lightcone/models/fault"
	"lightcone/sim"
)

// HeadStart is a Source that finds the messages that escaped a fault at 0s, because nodes start before any fault is
// injected.
type HeadStart struct {
	faults  []sim.Action // the faults at 0s that act when a message is sent
	started bool         // all nodes have started
	escaped int
}

// NewHeadStart returns a Source for a plan, or nil if no message can escape its faults. A partition needs no note, since
// it also stops messages in flight.
func NewHeadStart(plan fault.Plan) *HeadStart {
	var faults []sim.Action
	for _, f := range plan {
		switch f.Action.(type) {
		case sim.OmitSends, sim.Disturb, sim.Hold, sim.Block, sim.Lie, sim.Crash, sim.Pause:
			if f.Time == 0 {
				faults = append(faults, f.Action)
			}
		}
	}
	if faults == nil {
		return nil
	}
	return &HeadStart{faults: faults}
}

// Wants selects sends, and the events that the faults cause.
func (*HeadStart) Wants(k sim.Kind) bool {
	return k == sim.Send || k == sim.Custom || k == sim.Crashed || k == sim.Paused
}

// Observe counts a message that was sent before the first fault, and that a fault would have affected.
func (h *HeadStart) Observe(e *sim.Event) {
	if e.Kind != sim.Send {
		h.started = true
	}
	if h.started || e.From == e.To {
		return
	}
	if slices.ContainsFunc(h.faults, func(f sim.Action) bool { return affects(f, e) }) {
		h.escaped++
	}
}

// affects reports whether a fault acts on the message of a Send event.
func affects(action sim.Action, send *sim.Event) bool {
	from, to := send.From, send.To
	among := func(nodes []sim.NodeID, id sim.NodeID) bool { return len(nodes) == 0 || slices.Contains(nodes, id) }
	between := func(side, other []sim.NodeID, oneWay bool) bool {
		forward := among(side, from) && among(other, to)
		backward := among(side, to) && among(other, from)
		return forward || backward && !oneWay
	}
	hasType := func(name string) bool { return name == "" || name == sim.MessageType(send.Value) }
	switch f := action.(type) {
	case sim.OmitSends:
		return f.Node == from && among(f.Peers, to)
	case sim.Disturb:
		return between(f.From, f.To, f.OneWay)
	case sim.Hold:
		return between(f.From, f.To, f.OneWay) && hasType(f.Type)
	case sim.Block:
		return between(f.From, f.To, f.OneWay) && hasType(f.Type)
	case sim.Lie:
		return f.Node == from
	case sim.Crash:
		return f.Node == from
	case sim.Pause:
		return f.Node == from
	}
	return false
}

// Caveats returns a caveat if any message escaped.
func (h *HeadStart) Caveats(Run) []caveats.Note {
	if h.escaped == 0 {
		return nil
	}
	return []caveats.Note{caveats.New(caveats.Ordinary, "nodes start before the faults at 0s").
		Detail(": %s had already been sent; network.drop can drop such messages", prose.Count(h.escaped, "message"))}
}
