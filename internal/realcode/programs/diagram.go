package programs

import (
	"slices"

	"lightcone/sim"
	"lightcone/sim/trace"
)

// focusOn locates a failure in the diagram. It marks the last event of the node up to the given time.
func focusOn(node sim.NodeID, at sim.Time, caption string) *trace.Focus {
	return &trace.Focus{To: at, Marks: func(t *trace.Trace) []trace.Mark {
		for _, e := range slices.Backward(t.Whole()) {
			if e.Time <= at && e.Kind != sim.BadgeSet && (e.Node == node || node == sim.Nobody) {
				return []trace.Mark{{Events: []uint64{e.ID}, Caption: trace.Caption(caption)}}
			}
		}
		return nil
	}}
}
