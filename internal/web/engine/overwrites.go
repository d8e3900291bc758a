package engine

import (
	"cmp"
	"fmt"
	"slices"

	"lightcone/experiments/scenario"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// overwrite is a step in which a node has overwritten or discarded entries of its log.
type overwrite struct {
	at      sim.Time
	handler uint64 // the ID of the event that the node was handling
	caption string
}

// entriesOf names replaced entries: "entry 3 (x=B)".
func entriesOf(replaced []replacement, cells []sim.LogEntry) string {
	first := replaced[0]
	if len(replaced) == 1 {
		return fmt.Sprintf("entry %d (%s)", first.Index, cells[first.Cell].Text)
	}
	last := replaced[len(replaced)-1]
	return fmt.Sprintf("entries %d (%s) to %d (%s)", first.Index, cells[first.Cell].Text, last.Index, cells[last.Cell].Text)
}

func overwriteCaption(id sim.NodeID, replaced []replacement, cells []sim.LogEntry) string {
	verb := "discards"
	if replaced[0].overwritten {
		verb = "overwrites"
	}
	return fmt.Sprintf("%v %s %s", id, verb, entriesOf(replaced, cells))
}

// maxCaptions is the number of marks up to which the diagram writes their captions.
const maxCaptions = 3

// markOverwrites labels the overwrites that are nearest to the shown time, unless a mark could be mistaken for that of a failure.
func markOverwrites(o *scenario.Outcome, overwrites []overwrite, shown sim.Time) {
	if failure(o) != "" {
		return
	}
	distance := func(w overwrite) sim.Time { return max(w.at-shown, shown-w.at) }
	slices.SortStableFunc(overwrites, func(a, b overwrite) int { return cmp.Compare(distance(a), distance(b)) })
	for _, w := range overwrites {
		if _, recorded := o.Trace.Index(w.handler); recorded && len(o.Picture.Marks) < maxCaptions {
			o.Picture.Marks = append(o.Picture.Marks, trace.Mark{Events: []uint64{w.handler}, Caption: trace.Caption(w.caption)})
		}
	}
}
