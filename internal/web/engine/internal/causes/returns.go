package causes

import (
	"fmt"
	"slices"

	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/runlog"
	"lightcone/sim"
)

// returns follows the servers that stand for election while a partition keeps them from the leader.
type returns struct {
	lonely  map[sim.NodeID]string // the last status of each such server, such as "term 12"
	deposed string                // a clause on the first leader that one of them has made step down

	delivered delivery // the latest
}

type delivery struct {
	to sim.NodeID
	at sim.Time
}

func (w *Watch) followReturns(e *sim.Event, change runlog.Change) {
	leader := change.Predecessor
	isInMinority := func(c sim.Cut) bool {
		own, other := c.From, c.To
		if slices.Contains(other, e.Node) {
			own, other = other, own
		}
		others := slices.DeleteFunc(slices.Clone(other), func(id sim.NodeID) bool { return !w.isServer(id) })
		return slices.Contains(own, e.Node) && slices.Contains(others, leader) && len(others) > w.servers/2
	}
	stepsDown := e.Node == leader && change.FormerRole == w.leadingRole && e.Role != w.leadingRole
	switch ballot, hasReturned := w.lonely[w.lastSender]; {
	case e.Role == candidate && slices.ContainsFunc(w.log.Cuts(), isInMinority):
		if w.lonely == nil {
			w.lonely = map[sim.NodeID]string{}
		}
		w.lonely[e.Node] = e.Text
	case stepsDown && hasReturned && w.delivered == delivery{e.Node, e.Time} && w.deposed == "" && w.log.Role(w.lastSender) == candidate:
		w.deposed = fmt.Sprintf("%v went up to %s while it was cut off, which forced the leader %v to step down", w.lastSender, ballot, e.Node)
	case e.Role != candidate:
		delete(w.lonely, e.Node)
	}
}

// OfReturningServer returns a sentence if a Raft server has deposed the leader when its partition healed, and otherwise "".
func (w *Watch) OfReturningServer(o *scenario.Outcome) string {
	if w.deposed == "" || o.Plan.Scenario.Protocol != "raft" || HasPlantedBug(o.Plan.Scenario) {
		return ""
	}
	if v := o.Plan.Scenario.Document().Given("params.pre-vote"); v != nil && v.Raw == "true" {
		return w.deposed + "."
	}
	return w.deposed + ". Pre-vote prevents that."
}
