package hunt

import (
	"cmp"
	"context"
	"errors"

	"lightcone/internal/hunt/faults"
	"lightcone/internal/search"
	"lightcone/internal/search/adversary"
	"lightcone/internal/search/restage"
	"lightcone/sim"
)

// minimizer is restage.Stage.Minimize or restage.Stage.MinimizeScreened. It is passed down from the entry point, so that a
// program links only the one that it uses.
type minimizer func(restage.Stage, context.Context, search.Trial, string, search.Limits) (*search.Minimized, error)

// minimize minimizes a failure with a search of the system editing. It passes that of a protocol to a minimizer, which stays
// within what the scenario allows.
func (r runner) minimize(ctx context.Context, with minimizer, s *search.Search, first search.Run, symptom string, l search.Limits) (*search.Minimized, error) {
	if scenario := settingsOf(first.Trial).Scenario; scenario.System() != nil || scenario.IsExternal() {
		return s.Minimize(ctx, first.Trial, symptom, l)
	}
	original := modelOf(first.Trial).ExtentOf(first.Outcome.Faults, first.Outcome.End)
	// Unlike under go test, no guard screens the faults of an edited run.
	l.Admits = func(run search.Run) bool {
		m := modelOf(run.Trial)
		return m.Keeps(m.ExtentOf(run.Outcome.Faults, run.Outcome.End), original)
	}
	stage := restage.Stage{Search: s, Screen: screen{editing{r}}, Model: modelOf, Setup: setupCost}
	stage.Effort = uint64(cmp.Or(l.Budget, ShrinkRuns) / ShrinkRuns)
	return with(stage, ctx, first.Trial, symptom, l)
}

// modelOf returns the faults that the scenario of a trial allows.
func modelOf(t search.Trial) *adversary.Model {
	s := settingsOf(t)
	in, err := s.Scenario.Declaration().Build(s.Scenario.Params, s.Scenario.NodeCount())
	if err != nil { // such a trial has no run
		return faults.None(s.Scenario)
	}
	if allowed, ok := s.Attack(in.Assumes); ok {
		return allowed.Model
	}
	return faults.None(s.Scenario)
}

// screen is like editing, but its runs are not in strict mode, and have no facts and no lists.
type screen struct{ editing }

// Run implements search.System.
func (s screen) Run(_ context.Context, t search.Trial) (*search.Outcome, error) {
	p, err := planOf(t)
	if err != nil {
		return &search.Outcome{}, nil // the scenario does not allow the edits
	}
	if t.Director != nil {
		p.Config.Faults = append(p.Config.Faults, search.Directing(t.Director))
		p.Config.Properties = append(p.Config.Properties, endOf(t.Director))
	}
	d := &detail{}
	if d.Outcome, err = s.withStrict(false).execute(p); err != nil {
		return nil, err
	}
	if d.exceeds(t) {
		return outcomeOf(d, nil, sim.Undecided), nil
	}
	return outcomeOf(d, applicable(d.Verdicts, settingsOf(t)), sim.Undecided), nil
}

// endOf returns the property that ends a run once its director is done.
func endOf(d search.Director) sim.Property {
	check := func(sim.View) error {
		if !d.IsOver() {
			return errGoesOn
		}
		return nil
	}
	return sim.Property{Name: "the script is over", Mode: sim.Sometimes, Ends: true, Check: check}
}

var errGoesOn = errors.New("the script goes on")
