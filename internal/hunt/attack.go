package hunt

import (
	"slices"
	"sync"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/hunt/faults"
	"lightcone/internal/hunt/swarm"
	"lightcone/internal/search"
	"lightcone/internal/search/adversary"
	examined "lightcone/internal/search/hunted"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// attack is the adversary of a trial that has not run yet. The adversary reacts to the run, so its faults are known only
// afterward. Any trial that is kept lists those faults, and has no attack.
type attack struct {
	profile *adversary.Profile
	model   *adversary.Model
	style   adversary.Style

	// recovery is how long the protocol gets to recover from the faults, or 0 if the run does not check that.
	recovery time.Duration
}

// goesOn reports whether the run continues after the faults: for its recovery, or for the reads that follow a burst.
func (a *attack) goesOn() bool { return a.recovery > 0 || a.style.Burst.Writes > 0 }

// pilotVariations is the number of sampled settings from which the adversary learns.
const pilotVariations = 8

// learner returns a function that learns the profile of a space's protocol when it is first called. The pilot runs have
// fixed seeds, so all shards of a hunt learn the same.
func learner(space *swarm.Space) func() (*adversary.Profile, error) {
	return sync.OnceValues(func() (*adversary.Profile, error) {
		plain := space.Plain(0)
		cfg, in, err := faults.Pilot(plain.Scenario)
		if err != nil {
			return nil, err
		}
		variations := []sim.Config{cfg}
		for seed := uint64(1); seed < pilotVariations; seed++ {
			other, _, err := faults.Pilot(space.DrawAttacked(seed).Scenario)
			if err != nil {
				return nil, err
			}
			if other.Nodes == cfg.Nodes && other.Servers == cfg.Servers {
				variations = append(variations, other)
			}
		}
		return adversary.LearnScenario(cfg, pilotModel(plain, in), variations)
	})
}

// pilotModel returns the model of the runs that study the protocol. They are not repeated, so they need no scope.
func pilotModel(s swarm.Settings, in declare.Instance) *adversary.Model {
	allowed, ok := s.Attack(in.Assumes)
	if !ok {
		return &adversary.Model{Servers: s.Scenario.NodeCount()}
	}
	m := *allowed.Model
	m.Scope = nil
	return &m
}

// attacked returns a trial with an attack, and with those of the seed's faults that the adversary does not replace. style is the
// seed of the adversary's style.
func attacked(s swarm.Settings, seed, style uint64, profile *adversary.Profile) (search.Trial, error) {
	sc := s.Scenario
	in, err := sc.Declaration().Build(sc.Params, sc.NodeCount())
	if err != nil {
		return search.Trial{}, err
	}
	allowed, ok := s.Attack(in.Assumes)
	if !ok { // a sampled feature or the swarm section rules the adversary out
		return drawn(s.WithoutAttack(), seed)
	}
	a := &attack{profile: profile, model: allowed.Model}
	var length time.Duration
	a.style, length = profile.ScopedStyle(a.model, style)
	until := min(sim.Time(sc.Duration), a.model.Scope.From.Add(length))
	if b := sc.Budget; b != nil && b.Healed != nil {
		until = min(until, sim.Time(*b.Healed)-1) // the repairs come a nanosecond after the run
	}
	until = max(until, 1)
	a.recovery = recoveryTime(s, in, until)
	burst := &a.style.Burst
	burst.Until = min(burst.Until, until)
	if burst.Until <= burst.At { // the scenario's faults end before the burst is due
		*burst = examined.Burst{}
	}

	own, err := s.Unattacked(allowed, seed)
	others := search.Outages(own)
	return search.Trial{
		Seed:     seed,
		Settings: settings{Settings: s, attack: a, style: style, burst: *burst},
		Edited:   true,
		Faults:   search.Merge(others[:search.Begun(others, until+1)]...),
		Until:    until,
	}, err
}

// recoveryTime returns how long the protocol gets to recover from an attack of some length, or 0 if the run does not check that.
func recoveryTime(s swarm.Settings, in declare.Instance, faulty sim.Time) (recovery time.Duration) {
	sc := s.Scenario
	if s.Strain() == swarm.Stalling {
		return 0
	}
	isChecked := func(p sim.Property) bool { return p.Mode == sim.Eventually && sc.Enables(p.Name) && p.Name != sc.Until }
	if slices.ContainsFunc(in.Properties, isChecked) {
		if sc.Budget == nil || sc.Budget.Healed == nil || *sc.Budget.Healed >= sc.Duration { // nothing says how long they may take
			return 0
		}
		const backoff = 10 // as in simtest.Hunt, a protocol may wait several times as long as the faults have lasted
		recovery = time.Duration(sc.Duration-*sc.Budget.Healed) + backoff*time.Duration(min(faulty, adversary.MaxFaultyTime))
		recovery = max(recovery, sim.Time(sc.Duration).Sub(faulty)) // the workload may last as long as the scenario
	}
	if in.Progress != nil && in.Serving != nil && sc.Enables(scenario.CheckProgress) {
		recovery = max(recovery, swarm.TimeForProgress(in.Progress))
	}
	return recovery
}

// attackRun is an attack in one run.
type attackRun struct {
	trial search.Trial
	guard *adversary.Guard

	// maxEvents ends a run that is far busier than the pilot runs, from which its length in time was estimated. Faults that
	// react to messages can feed on each other.
	maxEvents uint64
}

// startAttack adds the attack of a trial to the trial's plan.
func startAttack(t search.Trial, p *scenario.Plan) *attackRun {
	a := settingsOf(t).attack
	run := &attackRun{trial: t, guard: adversary.Scoped(a.model, &a.style)}
	run.maxEvents = 3*a.style.ExpectedEvents() + 10*uint64(p.Config.Nodes)
	p.Config.Limits.Events = min(p.Config.Limits.Events, run.maxEvents)
	p.Config.Faults = append(p.Config.Faults, a.profile.Attack(&a.style, t.Seed, run.guard))
	return run
}

// wasCut reports whether a run has ended at maxEvents. Only the run of its record then has a verdict.
func (a *attackRun) wasCut(end *sim.Result) bool {
	return end.Verdict == sim.LimitReached && end.Events >= a.maxEvents
}

// record returns the trial that repeats the finished run without the adversary.
func (a *attackRun) record(end *sim.Result) search.Trial {
	t := a.trial
	s := settingsOf(t)
	model := s.attack.model
	s.attack = nil
	t.Settings = s
	if a.wasCut(end) {
		t.Until = max(end.Now, 1)
	}
	t.Faults = search.Merge(a.guard.Injected, t.Faults, model.Repairs(a.guard.Injected, t.Until+1))
	return t
}

// continued returns the record of an attack that goes on. The run lasts until the protocol has recovered or the time is up. If it
// does not check that, the reads after its burst get as long as the silence has lasted.
func (a *attack) continued(record search.Trial) search.Trial {
	s := settingsOf(record)
	s.recovers = a.recovery > 0
	record.Settings = s
	if n := len(record.Faults); n > 0 {
		record.Until = max(record.Until, record.Faults[n-1].Time)
	}
	record.Until = record.Until.Add(max(a.recovery, s.burst.Until.Sub(s.burst.At)))
	return record
}

// recorded returns a trial without an attack. If t has one, it takes a run to find out the faults. An attack that the protocol
// has survived is followed by its recovery.
func (r runner) recorded(t search.Trial) (search.Trial, error) {
	a := settingsOf(t).attack
	if a == nil {
		return t, nil
	}
	p, err := planOf(t)
	if err != nil {
		return t, err
	}
	run := startAttack(t, p)
	o, err := r.withStrict(false).execute(p)
	if err != nil {
		return t, err
	}
	hasFailed := scenario.FirstFailed(applicable(o.Verdicts, settingsOf(t)), sim.Liveness).Name != ""
	if !a.goesOn() || hasFailed {
		return run.record(o.Result), nil
	}
	return a.continued(run.record(o.Result)), nil
}
