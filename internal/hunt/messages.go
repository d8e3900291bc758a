package hunt

import (
	"slices"

	"lightcone/experiments/scenario"
	"lightcone/internal/search"
	"lightcone/sim"
)

// nameMessages picks the message faults and reorderings to list in the failure summary of a minimized run. It does
// nothing if the run has no trace.
func nameMessages(s *Shrunk, x scenario.Execution) error {
	if s.Outcome.Trace == nil || len(s.Outcome.Trace.Events) == 0 {
		return nil
	}
	s.selectMessageFaults()
	if s.Outcome.Result.Events > search.MostBranched || s.Most <= 1 || s.Outcome.Plan.Scenario.IsExternal() {
		return nil
	}
	order := orderSearch{Shrunk: s, runner: runner{x: x}, past: pastOfFailure(s.Outcome)}
	s.rest.overtakings = order.overtakings()
	return order.err
}

// selectMessageFaults picks the message faults to list if there are too many. It does nothing if the run has no trace.
func (s *Shrunk) selectMessageFaults() {
	if s.Outcome.Trace != nil && len(s.rest.messageFaults) > maxMessageFaults {
		s.rest.recent = pastOfFailure(s.Outcome).lastSent(s.rest.messageFaults, fewMessageFaults)
	}
}

// lastSent returns the last n of the given message faults that affect a message sent in the failure's causal past.
func (p *causalPast) lastSent(messageFaults []messageFault, n int) []messageFault {
	sent := map[sim.MessageName]bool{}
	for i := range p.last + 1 {
		if e := &p.trace.Events[i]; e.Kind == sim.Send && p.has(i) {
			sent[e.Name()] = true
		}
	}
	messageFaults = slices.DeleteFunc(slices.Clone(messageFaults), func(m messageFault) bool { return !sent[m.name] })
	return messageFaults[max(0, len(messageFaults)-n):]
}
