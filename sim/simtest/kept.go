package simtest

import (
	"errors"
	"fmt"
	"path/filepath"

	"lightcone/sim"
	"lightcone/sim/internal/harness"
	"lightcone/sim/shrink"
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
	cfg := s.with(k.Seed, faults)
	if err := harness.Applies(faults, cfg.Nodes); err != nil {
		return err
	}
	a, err := s.attempt(cfg)
	if err != nil {
		return err
	}
	if err := a.failure(); err != nil {
		if err := s.confirm(a, func() sim.Config { return s.with(k.Seed, faults) }); err != nil {
			return nondeterministic(k.Seed, err)
		}
		n := len(shrink.Outages(faults))
		f := &found{last: a, faults: faults, of: n, left: n}
		return fmt.Errorf("%w%s%s", err, f.summary(), s.picture(f))
	}
	return nil
}
