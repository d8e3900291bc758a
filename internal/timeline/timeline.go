// Package timeline tells a minimized run in a few lines: its faults, and what the protocol did about them.
//
// The protocol's part consists of the role changes and notes in the causal past of the failure. If there is room, it also
// has the later ones of the same nodes, and the writes. Messages appear only if a fault has affected them.
package timeline

import (
	"cmp"
	"fmt"
	"slices"

	"lightcone/internal/prose"
	"lightcone/internal/search"
	"lightcone/sim"
	"lightcone/sim/spell"
	"lightcone/sim/trace"
)

// Run is a failing run.
type Run struct {
	Trace         *trace.Trace
	Faults        sim.Schedule
	MessageFaults []sim.MessageName
	More          []search.Line // further faults that the caller has described

	Failure string // its message; the nodes that it names count as involved
	Last    uint64 // the ID of the event at which the failure shows; 0 if it has none, as for liveness
}

// Lines returns the faults and the protocol's steps in time order, in at most the given number of lines. The faults may
// take two thirds of them. If something is left out, the first line says what.
func (r *Run) Lines(most int) []string {
	faults := slices.Concat(r.faultLines(), r.messageLines(), r.More)
	sortByTime(faults)
	var omitted []string
	if limit := most * 2 / 3; len(faults) > limit {
		omitted = append(omitted, prose.Count(len(faults)-limit, "earlier fault"))
		faults = faults[len(faults)-limit:]
	}
	steps, skipped := r.protocolLines(faults, most-len(faults)-1)
	if skipped > 0 {
		omitted = append(omitted, fmt.Sprintf("%d of the role changes and notes", skipped))
	}

	var texts []string
	if omitted != nil {
		texts = append(texts, "(the diagram also has "+prose.And(omitted)+")")
	}
	// A fault comes before the steps that it causes at the same instant.
	lines := slices.Concat(faults, steps)
	sortByTime(lines)
	for _, l := range lines {
		texts = append(texts, Format(l))
	}
	return texts
}

// longestLine is the length at which a line is cut, since a note or a message may hold a whole log.
const longestLine = 150

// Format returns a line with its time in a column.
func Format(l search.Line) string {
	return fmt.Sprintf("%-8v %s", search.Briefly(l.At), spell.Line(l.Text, longestLine))
}

func sortByTime(lines []search.Line) {
	slices.SortStableFunc(lines, func(a, b search.Line) int { return cmp.Compare(a.At, b.At) })
}
