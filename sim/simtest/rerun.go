package simtest

import (
	"fmt"
	"slices"

	"lightcone/sim"
	"lightcone/sim/rerun"
)

// verify repeats the n-th run of a test if it failed or is in the sample. It returns a *rerun.Mismatch if a rerun differs.
func (s *swarm) verify(n int, a *attempt, log *rerun.Log) error {
	config := func() sim.Config { return s.config(a.cfg.Seed) }
	switch {
	case a.res.Verdict == sim.LimitReached && endless(a.cfg):
		return nil // too slow to repeat, and it failed only because the run has no end
	case a.symptom() != "":
		return s.repeat(a, log, 1, config)
	}
	// The test's own observers may count events, so reruns omit them. But a property may depend on one of those
	// observers, so a mismatch is reported only if it also occurs with the observers attached.
	times, shared := rerun.Sample(uint64(n), a.res.Events), len(s.cfg.Observers)
	err := s.repeat(a, log, times, func() sim.Config {
		cfg := config()
		cfg.Observers = cfg.Observers[min(shared, len(cfg.Observers)):]
		return cfg
	})
	if err != nil && shared > 0 {
		return s.repeat(a, log, rerun.Confirm(a.res.Events), config)
	}
	return err
}

// confirm repeats a failed run several times to verify that the failure is reproducible.
func (s *swarm) confirm(a *attempt, config func() sim.Config) error {
	return s.repeat(a, nil, rerun.Confirm(a.res.Events), config)
}

// repeat reruns the attempt a and compares the results. It calls Options.Check again only if that check caused the
// failure.
func (s *swarm) repeat(a *attempt, log *rerun.Log, times int, config func() sim.Config) error {
	runner := swarm{}
	if a.check != nil {
		runner.options.Check = s.options.Check
	}
	return rerun.Check(rerun.Run{Result: a.res, Failure: a.symptom()}, log, times, func(o sim.Observer) (rerun.Run, error) {
		cfg := config()
		if o != nil {
			cfg.Observers = append(slices.Clip(cfg.Observers), o)
		}
		b, err := runner.attempt(cfg)
		if err != nil {
			return rerun.Run{}, err
		}
		return rerun.Run{Result: b.res, Failure: b.symptom()}, nil
	})
}

// nondeterministic converts an error from a rerun into a test failure.
func nondeterministic(seed uint64, err error) error {
	return fmt.Errorf("seed %d: %v\n    %w", seed, sim.Nondeterminism, err)
}
