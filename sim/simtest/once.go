package simtest

import (
	"errors"
	"testing"

	"lightcone/internal/search/adversary"
	"lightcone/internal/search/harness"
	"lightcone/sim"
)

// settling says how long a run goes on after its faults. The pilot runs decide that, so a repro stores it for -sim.once.
type settling struct {
	adversary.Patience
	adversary.StormRules
}

// validate accepts nil.
func (s *settling) validate() error {
	if s != nil && min(s.Usual, s.Busy, s.Notice) < 0 {
		return errors.New("settling has a negative time, want 0 or more")
	}
	return nil
}

// runOnce makes the run of a repro and no other, and returns its failure. It has no supervisor, which would take a breakpoint for a
// handler that hangs.
func runOnce(t testing.TB, call *harness.Call, cfg sim.Config, o HuntOptions, r harness.Request) error {
	t.Helper()
	shared := settings{actions: o.Actions, call: call}
	if err := o.validate(cfg.Nodes); err != nil {
		return err
	}
	executor := hunterWithoutPilots(cfg, o)
	shared.hunter = executor
	h := &hunt{swarm: newSwarm(t, executor, r, shared)}
	h.properties = cfg.Properties
	c, err := h.readRepro(r.Repro)
	if c == nil {
		return err
	}
	if r.Keep {
		if err := h.call.KeepRepro(t, r.Repro, c.Kept); err != nil {
			return err
		}
	}
	switch saved := c.run.Hunt.Settling; {
	case saved != nil:
		executor.settling = *saved
		if o.Settle != 0 {
			executor.settling.Patience = adversary.Patience{Usual: o.Settle, Notice: saved.Notice}
		}
	case hasMode(cfg.Properties, sim.Eventually):
		if executor, err = newHunter(cfg, o); err != nil {
			return err
		}
		harness.Notify(t, "the repro does not say how long to wait for liveness, so a few other runs came first; its run begins here")
	}

	w := watch{strict: !o.Lenient}
	if r.Verbose {
		w.observers = []sim.Observer{h.logger(c.Seed)}
	}
	trial := c.trial
	if c.run.Hunt.Messages != nil { // the protocol may have gained messages since the case was kept
		trial = c.realigned(max(c.run.Hunt.Round, 1))
	}
	a, err := executor.execute(trial, w)
	switch {
	case err != nil:
		return err
	case len(h.countedFailures(c, a.outcome())) > 0:
		return errors.New(a.failure())
	}
	return errors.New("undecided: the run no longer fails; to confirm a fix, leave out --sim.once")
}
