package scenario

import (
	"slices"

	"lightcone/internal/exercise/given"
	"lightcone/internal/exercise/given/answer"
	"lightcone/sim"
)

// ExerciseAnswer returns the answer to the exercise that the scenario gives, such as an execution or Raft logs.
func (o *Outcome) ExerciseAnswer() answer.Answer {
	return answer.Of(o.Trace, o.Plan.Scenario.Params, o.Plan.faultsOfQuestion())
}

// Timestamps returns the events of a logical clock's random traffic if they are few, for lightcone's own packages.
func (o *Outcome) Timestamps() answer.Answer {
	s := o.Plan.Scenario
	keys := given.KeysOf(s.Params)
	if !slices.Contains(s.Declaration().Roles, "traffic") || keys.Execution != nil || keys.Load != nil {
		return answer.Answer{}
	}
	return answer.OfTraffic(o.Trace)
}

// faultsOfQuestion returns the faults by which the answer on given Raft logs decides which servers never vote. It adds a restart for
// each server that may vote although it is down for the rest of this run: the scenario restarts it after the run has ended, or a
// fast clock may start an election before its crash.
func (p *Plan) faultsOfQuestion() []sim.At {
	s := p.Scenario
	faults := slices.Clone(p.Faults)
	for _, planned := range p.Faults {
		crash, isCrash := planned.Action.(sim.Crash)
		if !isCrash {
			continue
		}
		ends := func(f Fault) bool {
			namesOther := f.Node != nil && sim.NodeID(*f.Node) != crash.Node
			return f.Kind == "crash" && !namesOther && (f.For != nil || f.Down != nil)
		}
		if slices.ContainsFunc(s.Faults, ends) || planned.Time > 0 && s.Clocks.Drift != nil {
			faults = append(faults, sim.At{Time: sim.Never, Action: sim.Recover(crash)})
		}
	}
	return faults
}
