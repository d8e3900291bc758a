package notes

import (
	"slices"

	"lightcone/internal/analysis/caveats"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Unsuspected is the Source for crashes that a failure detector has missed at the end of a run. The detector's own
// checks cover only monitors that are up, so they pass when a node's monitors have crashed too, or when it has none.
type Unsuspected struct{ Servers int }

// Caveats names the servers that are down and that no live node suspects.
func (u Unsuspected) Caveats(run Run) []caveats.Note {
	var down []sim.NodeID
	suspected := map[sim.NodeID]bool{}
	detects := false
	for id := range sim.NodeID(u.Servers) {
		if !run.End.Up(id) {
			down = append(down, id)
		} else if detector, ok := run.End.Process(id).(interface{ Suspected() []sim.NodeID }); ok {
			detects = true
			for _, other := range detector.Suspected() {
				suspected[other] = true
			}
		}
	}
	missed := slices.DeleteFunc(down, func(id sim.NodeID) bool { return suspected[id] })
	if !detects || len(missed) == 0 {
		return nil
	}
	return []caveats.Note{caveats.New(caveats.Ordinary, "a crash is undetected at the end of the run").
		Detail(": no live node suspects %s", declare.NodeList(missed))}
}
