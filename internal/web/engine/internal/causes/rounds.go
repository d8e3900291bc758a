package causes

import (
	"fmt"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/protocols/classics/floodset"
	"lightcone/protocols/generals"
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
	crashes := len(w.downServers())
	hasSpareRound := params.Rounds == 0 || params.Rounds > crashes // 0 means f + 1
	if hasSpareRound {
		return ""
	}
	return fmt.Sprintf("The nodes decide differently: in every round, a node crashed in the middle of its broadcast. "+
		"Agreement despite %s takes %d rounds, not %d.", document.Counting(crashes, "crash"), crashes+1, params.Rounds)
}

// OfLateMessages returns a sentence if an algorithm with synchronous rounds violates a check after a message has missed its round, and
// otherwise "". The run must break no other assumption.
func (w *Watch) OfLateMessages(o *scenario.Outcome) string {
	if HasPlantedBug(o.Plan.Scenario) || o.Overall() != sim.Violation {
		return ""
	}
	slowest := w.slowest
	for _, sent := range w.inFlight { //det:ok a maximum
		slowest = max(slowest, o.Result.Now.Sub(sent))
	}
	switch p := o.Plan.Scenario.Params.(type) {
	case *floodset.Params:
		if slowest >= p.Round && w.OfTooFewRounds(o) == "" {
			return "The nodes decide differently: a message missed its round, so a slow node was taken for a crashed one."
		}
	case *generals.Params:
		if slowest >= p.Round {
			return "The loyal generals go wrong: a message missed its round, so a late order was taken for a missing one."
		}
	}
	return ""
}

// recordDelay follows the messages of a protocol that assumes a bound on their delay.
func (w *Watch) recordDelay(e *sim.Event) {
	switch sent, isKnown := w.inFlight[e.Link]; {
	case w.inFlight == nil:
	case e.Kind == sim.Send:
		w.inFlight[e.ID] = e.Time
	case isKnown:
		delete(w.inFlight, e.Link)
		if e.Kind == sim.Deliver {
			w.slowest = max(w.slowest, e.Time.Sub(sent))
		}
	}
}
