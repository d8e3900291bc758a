package hunt

import (
	"sync"

	"lightcone/experiments/scenario"
	"lightcone/internal/hunt/swarm"
	"lightcone/internal/search"
	"lightcone/internal/search/adversary"
	"lightcone/sim"
)

// learner returns a function that learns the profile of a space's protocol when it is first called. The pilot runs have
// fixed seeds, so all shards of a hunt learn the same.
func learner(space *swarm.Space) func() (*adversary.Profile, error) {
	return sync.OnceValues(func() (*adversary.Profile, error) {
		return adversary.LearnScoped(func(run uint64) (sim.Config, *adversary.Model, error) {
			s := space.DrawAttacked(run) // some message types exist only with a feature of the protocol
			p, err := s.Scenario.Edited(run, scenario.Edits{})
			if err != nil {
				return sim.Config{}, nil, err
			}
			return p.Config, modelOf(s, p), nil
		})
	})
}

// modelOf returns what the adversary may do in a run.
func modelOf(s swarm.Settings, p *scenario.Plan) *adversary.Model {
	if m := s.Model(p.Instance.Assumes); m != nil {
		return m
	}
	return &adversary.Model{NoCrashes: true, BoundedClocks: true, Scope: &adversary.Scope{}}
}

// attacked returns a trial with an attack, and with those of the seed's faults that the adversary does not replace.
func attacked(s swarm.Settings, seed uint64, a *attack) (search.Trial, error) {
	faults, err := s.Unattacked(seed)
	return search.Trial{
		Seed:     seed,
		Settings: settings{Settings: s, attack: a, style: a.style},
		Edited:   true,
		Faults:   faults,
		Until:    sim.Time(s.Scenario.Duration),
	}, err
}

// attackRun is an attack in one run.
type attackRun struct {
	trial search.Trial
	guard *adversary.Guard
	until sim.Time
}

// startAttack adds the attack of a trial to the trial's plan, and shortens the run to the length of the attack.
func startAttack(t search.Trial, p *scenario.Plan) *attackRun {
	s := settingsOf(t)
	model := modelOf(s.Settings, p)
	profile := s.attack.profile.Within(model, s.Scenario.NodeCount())
	style, length := profile.ScopedStyle(s.attack.style)

	a := &attackRun{trial: t, guard: adversary.NewGuard(model)}
	a.until = min(t.Until, model.Scope.From.Add(length))
	if b := s.Scenario.Budget; b != nil && b.Healed != nil { // the repairs come a nanosecond after the run
		a.until = max(min(a.until, sim.Time(*b.Healed)-1), 1)
	}
	p.Config.Until = a.until
	p.Config.Faults = append(p.Config.Faults, profile.Attack(&style, t.Seed, a.guard))
	return a
}

// record returns the trial that repeats the finished run without the adversary.
func (a *attackRun) record() search.Trial {
	t := a.trial
	s := settingsOf(t)
	s.attack = nil
	t.Settings = s
	t.Until = a.until
	others := search.Outages(t.Faults)
	others = others[:search.Begun(others, a.until+1)]
	t.Faults = search.Merge(append(others, a.guard.Injected, a.guard.Repairs(a.until+1))...)
	return t
}
