package simtest

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"lightcone/internal/harness"
	"lightcone/internal/search"
	"lightcone/sim"
)

// again replays the test's saved regression cases (see -sim.keep) and returns their failures.
func (s *swarm) again() error {
	names, err := harness.KeptFiles(s.t.Name())
	errs := []error{err}
	for _, name := range names {
		if err := s.replay(name); err != nil {
			errs = append(errs, fmt.Errorf("kept case %s: %w", filepath.ToSlash(name), err))
		}
	}
	return errors.Join(errs...)
}

// replay runs one saved case. A case that no longer fits the test's configuration is also an error, because it tests
// nothing.
func (s *swarm) replay(name string) error {
	k, faults, err := harness.ReadKept(name, s.options.Actions...)
	if err != nil || k.Test != s.t.Name() {
		return err
	}
	t := search.Trial{Seed: k.Seed, Settings: variedBy(k.Seed), Edited: true, Faults: faults}
	if err := harness.Applies(faults, s.configOf(t).Nodes); err != nil {
		return err
	}
	ctx := context.Background()
	o, err := described{s}.Run(ctx, t)
	if err != nil {
		return err
	}
	if o.Symptom != "" {
		exact := search.Run{Trial: t, Outcome: o}
		excused, err := s.triage.Excuses(ctx, exact)
		if err != nil {
			return err
		}
		if !excused {
			return s.describeKept(ctx, exact)
		}
	}
	if k.Recurrence == nil || o.Symptom == k.Symptom {
		return nil
	}
	failing := search.Step{Kind: search.FailingSeeds, Runs: s.describedSearch().Listed(k.Recurrence.Seeds, seedTrial)}
	steps := append([]search.Step{failing}, s.freshSteps(k.Seed, faults)...)
	c, err := s.triage.RecheckKept(ctx, k.Recurrence, steps)
	if c == nil {
		return err
	}
	return fmt.Errorf("%v%w", c, s.describeKept(ctx, c.Found.Run))
}

// freshSteps returns the steps that keep a seed's configuration: with its minimized faults, and with random ones.
func (s *swarm) freshSteps(seed uint64, faults sim.Schedule) []search.Step {
	minimized := trialOf(seed)
	minimized.Faults = faults
	sameSettings := func(fresh uint64) (search.Trial, error) {
		return search.Trial{Seed: fresh, Settings: variedBy(seed)}, nil
	}
	return []search.Step{
		s.describedSearch().WithFaultsOf(minimized),
		{Kind: search.SameSettings, Runs: s.describedSearch().Fresh(sameSettings)},
	}
}

// describeKept returns the summary of a kept case's failing run. It has no replay command, since the test repeats the run.
func (s *swarm) describeKept(ctx context.Context, r search.Run) error {
	if err := s.search().Confirm(ctx, r); err != nil {
		return nondeterministic(r.Trial.Seed, err)
	}
	return errors.New(harness.Report(search.Summary{
		Failure: attemptOf(r.Outcome).failure(),
		Details: strings.Join(search.InTimeOrder(search.FaultLines(r.Outcome.Faults)), "\n"),
		Next:    []string{s.picture(r.Outcome)},
	}))
}
