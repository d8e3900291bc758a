package timeline

import (
	"fmt"
	"slices"
	"strconv"

	"lightcone/internal/text/prose"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// writeLines returns a line for the writes that each crash has lost, and one for those that it has torn.
func (r *Run) writeLines() []faultLine {
	type damage struct {
		at   sim.Time
		node sim.NodeID
		fate sim.WriteFate
	}
	var all []damage
	first := map[damage]*trace.Event{}
	keys := map[damage][]string{}
	for _, e := range r.events(func(e *trace.Event) bool { return e.Kind == sim.WriteLost && !r.losesDiskAt(e) }) {
		d := damage{e.Time, e.Node, e.Fate}
		if keys[d] == nil {
			all = append(all, d)
			first[d] = e
		}
		keys[d] = append(keys[d], strconv.Quote(e.Text))
	}
	var lines []faultLine
	for _, d := range all {
		const maxKeys = 4
		verb := "loses"
		if d.fate == sim.WriteTorn {
			verb = "tears"
		}
		writes := "write"
		if len(keys[d]) > 1 {
			writes = fmt.Sprint(len(keys[d]), " writes")
		}
		text := fmt.Sprintf("the crash %s %v's %s of %s", verb, d.node, writes, prose.Few(distinct(keys[d]), maxKeys))
		lines = append(lines, lineAt(first[d], text))
	}
	return lines
}

// losesDiskAt reports whether the node of an event loses its whole disk at that instant. Single writes do not matter then.
func (r *Run) losesDiskAt(e *trace.Event) bool {
	return slices.ContainsFunc(r.Faults, func(fault sim.At) bool {
		loss, isLoss := fault.Action.(sim.LoseDisk)
		return isLoss && loss.Node == e.Node && fault.Time == e.Time
	})
}
