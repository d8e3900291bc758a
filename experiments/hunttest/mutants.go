package hunttest

import (
	"context"
	"slices"

	"lightcone/experiments/scenario"
	"lightcone/internal/hunt"
	"lightcone/internal/search"
	"lightcone/internal/search/harness"
	"lightcone/internal/search/mutant"
	"lightcone/internal/search/verdict"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// underMutate returns the steps of a call, changed as lightcone mutate asks if the test runs under it. The mutants are
// compared in the runs of the scenario as it is written, since the runs of a swarm depend on each other.
func (c *call) underMutate(front harness.Front, isSwarm bool) harness.Front {
	job := mutant.Current()
	if job == nil || job.Stage == mutant.Confirm {
		return front
	}
	m := job.Begin(c.t)
	ordinary := front
	front.Search = func(ctx context.Context) error {
		h, err := c.forMutants(ctx, isSwarm)
		h.CheckKept = func() mutant.Catcher { return mutant.CheckKept(c.t, c.request, ordinary.Kept) }
		switch {
		case err != nil:
			return err
		case job.Stage == mutant.Record:
			if err := ordinary.Search(ctx); err != nil {
				return err
			}
			_, err := m.Record(h)
			return err
		case !m.HasRecord():
			return ordinary.Search(ctx)
		}
		return m.Try(h, 0)
	}
	return front
}

// harsherRuns is the size of the swarm that tells whether the scenario lacks a fault.
const harsherRuns = 100

func (c *call) forMutants(ctx context.Context, isSwarm bool) (mutant.Hunt, error) {
	seeds := c.request.Seeds(0)
	first, err := c.scenario.Plan(seeds.First)
	if err != nil {
		return mutant.Hunt{}, err
	}
	var unreached []verdict.Goal
	if !isSwarm {
		unreached = goalsOf(first)
	}
	h := mutant.Hunt{
		Servers:    first.Config.Servers,
		Properties: mutant.Names(first.Config.Properties),
		FirstSeed:  seeds.First,
		IsPartial:  isSwarm,
		IsDone:     func(runs int, _ uint64) bool { return uint64(runs) > seeds.Last-seeds.First },
		IsUndecided: func() bool {
			// These runs record only their goals.
			facts := verdict.Facts{Search: verdict.AsWritten, Runs: 1, HasCheck: true, Unreached: unreached}
			return !verdict.Decide(facts).Passed()
		},
	}
	h.Run = func(seed uint64, probe sim.Observer) (mutant.Run, error) {
		p, err := c.scenario.Plan(seed)
		if err != nil {
			return mutant.Run{}, err
		}
		p.Config.Observers = append(p.Config.Observers, probe)
		o, err := execute(ctx, p, c.strict)
		if err != nil {
			return mutant.Run{}, err
		}
		for _, r := range o.Result.Properties {
			unreached = slices.DeleteFunc(unreached, func(g verdict.Goal) bool { return g.Name == r.Name && r.Verdict == sim.Pass })
		}
		return mutant.Run{Work: o.Result.Events, Digest: o.Result.Digest, CaughtBy: catcherOf(o)}, nil
	}
	if !isSwarm && c.scenario.Editable() {
		h.Harsher = "hunttest.Swarm"
		h.RunHarsher = func(sim.Observer) (mutant.Catcher, error) { return c.runSwarm(ctx, seeds) }
	}
	return h, nil
}

func (c *call) runSwarm(ctx context.Context, seeds search.Seeds) (mutant.Catcher, error) {
	found, err := runWithin(ctx, &hunt.Hunt{Scenario: c.scenario, First: seeds.First, Last: seeds.First + harsherRuns - 1, Swarm: true, Workers: 1})
	if err != nil || len(found.Failures) == 0 {
		return mutant.Catcher{}, err
	}
	first := found.Failures[0].First
	if first.Verdict != sim.Violation && first.Verdict != sim.Liveness {
		return mutant.Catcher{Other: first.Verdict.String()}, nil
	}
	return mutant.Catcher{Property: first.Name}, nil
}

// goalsOf returns the coverage properties of a plan.
func goalsOf(plan *scenario.Plan) (goals []verdict.Goal) {
	for _, p := range plan.Config.Properties {
		if p.Mode == sim.Sometimes && !declare.IsOutside(p.Name) {
			goals = append(goals, verdict.Goal{Name: p.Name, IsUnreachable: slices.Contains(plan.Instance.Unreachable, p.Name)})
		}
	}
	return goals
}

// catcherOf returns the zero value for a run that has passed.
func catcherOf(o *scenario.Outcome) mutant.Catcher {
	if o.Result.Failed() {
		return mutant.CatcherOf(o.Result)
	}
	for _, v := range o.Verdicts {
		if v.Verdict >= sim.Undecided {
			return mutant.Catcher{Property: v.Name}
		}
	}
	return mutant.Catcher{}
}
