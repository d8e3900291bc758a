package scenario

import (
	"slices"

	"lightcone/experiments/scenario/internal/skew"
	"lightcone/models/clock"
	"lightcone/sim"
)

// averagesClocks reports whether the scenario synchronizes its clocks with the Berkeley algorithm.
func (s *Scenario) averagesClocks() bool {
	return s.Clocks.Sync != nil && s.Clocks.Sync.model().Method == clock.Berkeley
}

// watchRounds adds an observer of the Berkeley algorithm to a configuration. It returns nil for any other scenario.
func (p *Plan) watchRounds(cfg *sim.Config) *skew.Rounds {
	s := p.Scenario
	if !s.averagesClocks() {
		return nil
	}
	rounds := &skew.Rounds{Master: s.Clocks.Sync.Server.ID(), WarmUp: sim.Time(s.WarmUp), LeastDelays: s.minSyncDelays()}
	cfg.Observers = append(cfg.Observers, rounds)
	return rounds
}

// reportRounds adds the check, the metrics and the first round of the Berkeley algorithm to an outcome.
func (r *running) reportRounds(o *Outcome) {
	if r.rounds == nil {
		return
	}
	if r.plan.boundsRounds() && r.plan.Scenario.Enables(skew.AgreementCheck) {
		o.Verdicts = append(o.Verdicts, r.rounds.Verdict()...)
	}
	if !r.Quick {
		o.Measures = append(o.Measures, r.rounds.Metrics(r.plan.boundsRounds())...)
		o.firstRound = r.rounds.FirstRound()
	}
}

// boundsRounds reports whether the bound on the skew after a round applies. It assumes true readings, and clocks that keep
// their rates and do not jump.
func (p *Plan) boundsRounds() bool {
	s := p.Scenario
	mayAlterReadings := func(f sim.At) bool {
		switch f.Action.(type) {
		case sim.Crash, sim.CrashDuring, sim.Recover, sim.Cut, sim.Heal:
			return false
		}
		return true
	}
	hasSteadyClocks := s.Clocks.Walk == nil && len(s.Clocks.Steps) == 0 && !s.Clocks.Sync.slews() && !s.Clocks.Sync.CorrectRate.IsAnyOn()
	return hasSteadyClocks && s.Network.Corrupt == nil && !slices.ContainsFunc(p.Happened(), mayAlterReadings)
}
