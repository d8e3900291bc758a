package hunt

import (
	"context"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/search"
	"lightcone/sim"
)

// varying is the system that runs variations of a hunt's runs, to group their failures and to look for one again. It checks a
// run as the hunt would.
type varying struct {
	editing
	failing sim.Verdict // the least severe verdict that is a failure
	swarm   bool
}

// Traits implements search.System. Without a swarm, faults stay within the bounds that the user wrote, on which correct code
// may rely.
func (v varying) Traits(t search.Trial) search.Traits {
	traits := v.editing.Traits(t)
	if !v.swarm {
		traits.Timing = search.Fixed
	}
	return traits
}

// Run implements search.System.
func (v varying) Run(_ context.Context, t search.Trial) (*search.Outcome, error) {
	p, err := v.plan(t)
	if err != nil {
		return &search.Outcome{Untested: true}, nil // the scenario does not allow the edits
	}
	d := &detail{}
	d.observe(p)
	if d.Outcome, err = v.execute(p); err != nil {
		return nil, err
	}
	return v.describe(t, d), nil
}

func (v varying) describe(t search.Trial, d *detail) *search.Outcome {
	o := outcomeOf(d, applicable(d.Verdicts, settingsOf(t)), v.failing)
	o.Facts = d.facts(t)
	return o
}

func (v varying) plan(t search.Trial) (*scenario.Plan, error) {
	s := settingsOf(t)
	if t.Edited && s.liveness {
		return skipping{v.runner, s.Scenario}.plan(t)
	}
	return planOf(t)
}

// checksLiveness reports whether the run of a trial has its liveness properties.
func checksLiveness(t search.Trial) bool { return !t.Edited || settingsOf(t).recovers }

// needsWholeRun reports whether a failure shows only in a run that keeps its length, as that of a liveness property does.
func needsWholeRun(t search.Trial, v result.Verdict) bool {
	invariant := v.Verdict >= sim.Violation || v.Name == scenario.CheckProgress && !settingsOf(t).recovers
	return checksLiveness(t) && !(invariant && settingsOf(t).Scenario.Editable())
}

// variable returns the trial from which to vary a run with some failure.
func variable(t search.Trial, v result.Verdict) search.Trial {
	s := settingsOf(t)
	s.liveness = needsWholeRun(t, v)
	s.recovers = s.recovers && s.liveness // a shorter run would fail its liveness properties too
	t.Settings = s
	return t
}
