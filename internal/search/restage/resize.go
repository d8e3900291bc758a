package restage

import (
	"slices"

	"lightcone/internal/input/actions"
	"lightcone/sim"
)

// A resizing adapts faults to another number of servers. The clients come after the servers, so a fault that kept its numbers
// would hit a client in place of a server.
type resizing struct{ from, to int }

// node returns the node that takes the place of another.
func (z resizing) node(id sim.NodeID) sim.NodeID {
	switch {
	case id < 0:
		return id
	case int(id) < z.from:
		return id % sim.NodeID(z.to)
	}
	return id + sim.NodeID(z.to-z.from)
}

// fault returns false if too few servers remain for the fault.
func (z resizing) fault(a sim.Action) (sim.Action, bool) {
	resized := actions.Renumbered(a, z.node)
	b, isOfLinks := links(resized)
	if !isOfLinks || z.from == z.to {
		return resized, true
	}
	smaller, larger := &b.From, &b.To
	if len(b.From) > len(b.To) {
		smaller, larger = larger, smaller
	}
	meansAll := len(*larger) == 0
	*smaller = slices.Compact(slices.Sorted(slices.Values(*smaller)))
	*larger = slices.Compact(slices.Sorted(slices.Values(*larger)))
	if original, _ := links(a); !overlaps(original) {
		*larger = slices.DeleteFunc(*larger, func(id sim.NodeID) bool { return slices.Contains(*smaller, id) })
	}
	return withLinks(resized, b), meansAll || len(*larger) > 0
}

func (z resizing) faults(all []sim.Action) (resized []sim.Action) {
	for _, a := range all {
		if a, ok := z.fault(a); ok {
			resized = append(resized, a)
		}
	}
	return resized
}

// script returns a script without the lines that no longer fit. It returns nil for nil.
func (z resizing) script(s *script) *script {
	if s == nil {
		return nil
	}
	resized := &script{tail: s.tail}
	for _, l := range s.lines {
		fault, fits := z.fault(l.fault)
		if !fits {
			continue
		}
		l.fault = fault
		l.cue.node = z.node(l.cue.node)
		l.cue.peer = z.node(l.cue.peer)
		resized.lines = append(resized.lines, l)
	}
	return resized
}
