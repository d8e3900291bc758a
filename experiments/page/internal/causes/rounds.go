package causes

import (
	"fmt"

	"lightcone/experiments/document"
	"lightcone/experiments/scenario"
	"lightcone/protocols/classics/floodset"
	"lightcone/sim"
)

// OfTooFewRounds returns a sentence if FloodSet disagrees because it has no more rounds than crashes, and otherwise "". The run
// must be within the protocol's assumptions. A round in which no broadcast is cut short then gives all nodes the same values
// (Lynch 1996, section 6.2), so a disagreement shows that every round had such a crash.
func (w *Watch) OfTooFewRounds(o *scenario.Outcome) string {
	params, isFloodSet := o.Plan.Scenario.Params.(*floodset.Params)
	if !isFloodSet || HasPlantedBug(o.Plan.Scenario) || o.Overall() != sim.Violation {
		return ""
	}
	crashes := 0
	for _, isDown := range w.isDown {
		if isDown {
			crashes++
		}
	}
	hasSpareRound := params.Rounds == 0 || params.Rounds > crashes // 0 means f + 1
	if hasSpareRound {
		return ""
	}
	return fmt.Sprintf("The nodes decide differently: in every round, a node crashed in the middle of its broadcast. "+
		"Agreement despite %s takes %d rounds, not %d.", document.Counting(crashes, "crash"), crashes+1, params.Rounds)
}
