package hunt

import (
	"cmp"
	"errors"
	"fmt"

	"lightcone/experiments/scenario"
	"lightcone/experiments/swarm"
	"lightcone/sim"
	"lightcone/sim/rerun"
)

// ShrinkRuns is a Shrinker's default budget of runs.
const ShrinkRuns = 3000

// Shrinker minimizes every part of a failing run: faults, settings, nodes, operations, message faults and durations. The
// minimized run fails the same check, and does not depend on the number of cores.
//
// For liveness failures and undecided runs, only faults are shrunk, because a run with less time or fewer operations would fail
// for that reason alone.
type Shrinker struct {
	Execution scenario.Execution // for the minimized run; Strict and Watch apply to all runs
	Most      int                // the run budget, in which a long run counts as up to 20; 0 means ShrinkRuns
	Workers   int                // the number of concurrent runs; 0 means one per core
	Progress  ShrinkProgress     // may be nil
}

// Shrink shrinks the first failure of a hunt. It repeats the failing run before shrinking, and the shrunk run
// afterward. If a rerun differs, it records that in d (see [Hunted.Nondeterministic]) and returns an error that wraps a
// *rerun.Mismatch. It also returns an error if the hunt has already found nondeterminism.
func (h Shrinker) Shrink(d *Hunted) (*Shrunk, error) {
	if len(d.Failures) == 0 {
		return nil, errors.New("experiments: the hunt has no failure, want one to shrink")
	}
	if f, ok := d.Nondeterministic(); ok {
		return nil, fmt.Errorf("experiments: cannot shrink a run that is not repeatable: %s", f.First.Detail)
	}
	shrunk, err := h.shrink(d)
	if err == nil {
		err = h.confirm(shrunk.Outcome, shrunk.Check)
	}
	if v, ok := determinism(err); ok {
		d.disqualify(v)
	}
	if err != nil {
		return nil, err
	}
	return shrunk, nameMessages(shrunk, h.Execution)
}

// confirm repeats a failing run enough times to establish that it is repeatable.
func (h Shrinker) confirm(o *scenario.Outcome, check string) error {
	return repeat(o, check, h.Execution, nil, rerun.Confirm(o.Result.Events))
}

// confirmFirst runs the first failure of a hunt again, and checks that it is repeatable and fails as it did.
func (h Shrinker) confirmFirst(t trial, f Failure) error {
	p, err := t.plan(unbounded)
	if err != nil {
		return err
	}
	o, err := execute(p, h.Execution)
	if err != nil {
		return err
	}
	if err := h.confirm(o, f.First.Name); err != nil || failsAs(o, f.First) {
		return err
	}
	return vanished(f)
}

// vanished returns the error for a failure that does not reproduce.
func vanished(f Failure) error {
	return &rerun.Mismatch{Seed: f.Seed, One: fmt.Sprintf("fails: %v of %s", f.First.Verdict, f.First.Name), Other: "does not"}
}

func (h Shrinker) shrink(d *Hunted) (*Shrunk, error) {
	f, most := d.Failures[0], cmp.Or(h.Most, ShrinkRuns)
	t, err := d.failing()
	if err != nil {
		return nil, err
	}
	if err := h.confirmFirst(t, f); err != nil {
		return nil, err
	}
	if whole := f.First.Verdict >= sim.Violation || f.First.Name == scenario.CheckProgress; !t.edited && !(whole && t.Scenario.Editable()) {
		shrunk, err := fewestFaults(t.Scenario, t.seed, f.First.Name, h.Execution, most, h.Progress)
		if err == nil {
			shrunk.rest = &rest{seed: f.Seed, settings: t.Set()}
		}
		return shrunk, err
	}
	t.edited = true
	s := &search{x: h.Execution, workers: h.Workers, verdict: f.First, most: most, luck: 1, events: unbounded}
	if !s.tryEach(change{trial: t}) {
		return nil, cmp.Or(s.err, vanished(f))
	}
	was := s.best.size()
	result := func(x scenario.Execution) (*Shrunk, error) { return s.shrunk(x, f, was, most) }
	if h.Progress != nil {
		reported := 0
		s.report = func() {
			var best *Shrunk
			if reported != s.taken {
				reported = s.taken
				best, _ = result(scenario.Execution{Strict: h.Execution.Strict}) // the final result reports any error
			}
			h.Progress.Shrinking(s.runs, best)
		}
		s.report()
	}
	s.events = 2*s.best.outcome.Result.Events + room(0)
	if policyOf(t.Scenario).thorough {
		s.all(most)
	} else {
		s.few()
	}
	if s.err != nil {
		return nil, s.err
	}
	shrunk, err := result(h.Execution)
	if err == nil && shrunk.Outcome.Result.Digest != s.best.outcome.Result.Digest && shrunk.Outcome.Stopped() == nil {
		return nil, cmp.Or(h.confirm(s.best.outcome, f.First.Name), vanished(f))
	}
	return shrunk, err
}

// shrunk executes the best run so far with x. The original failure f had the size was.
func (s *search) shrunk(x scenario.Execution, f Failure, was Size, most int) (*Shrunk, error) {
	p, err := s.best.plan(unbounded)
	if err != nil {
		return nil, err
	}
	o, err := p.Execute(x)
	if err != nil {
		return nil, err
	}
	is := s.best.size()
	return &Shrunk{Outcome: o, Check: f.First.Name, Of: was.Faults, Left: is.Faults, Runs: s.runs, Most: most, Before: was, After: is,
		rest: &rest{seed: f.Seed, settings: s.best.BesidePlan(), trial: new(s.best.trial), verdict: f.First, messageFaults: s.best.messageFaults}}, nil
}

// failing returns the settings, faults and seed of the hunt's first failing run.
func (d *Hunted) failing() (trial, error) {
	if d.first != nil {
		return *d.first, nil
	}
	space, err := swarm.New(d.Scenario)
	if err != nil {
		return trial{}, err
	}
	return drawn(space.AsWritten(), d.Failures[0].Seed)
}

// all minimizes the run in two phases, within a budget of most runs. The first phase makes large changes. Each one
// perturbs the rest of the run, so it is retried with an increasing number of seeds. The second phase removes
// individual message faults and operations. It comes last because they are identified by sequence number, which
// reseeding would invalidate.
func (s *search) all(most int) {
	s.most = most * 6 / 10
	faults := s.best.size().Faults
	for ; s.luck <= 64 && (s.luck == 1 || s.best.size().Lines() > shortSummary); s.luck *= 4 {
		s.sooner()
		s.calm()
		if s.luck == 1 {
			s.afresh(most/20, faults)
		}
		s.shorter()
		s.fewerFaults(max(4, 64/s.luck))
		if s.luck == 1 {
			s.plainer()
		}
	}
	s.most, s.luck = min(s.most, s.spent+most/10), 8
	s.plainer()
	if s.err != nil {
		return
	}
	s.most = min(most*17/20, s.spent+most/6)
	s.earlier()
	if s.err != nil {
		return
	}
	s.most, s.luck = most*9/10, 1
	s.named()
	for parts, taken := 8, -1; taken != s.taken || parts <= 512; parts = min(4*parts, 1<<20) {
		taken = s.taken
		s.fewerMessageFaults(parts)
		s.fewerFaults(parts)
		s.fewerOperations(min(parts, 32))
		s.sooner()
		s.plainer()
	}
	if s.err == nil {
		s.most = most * 97 / 100
		s.earlier()
	}
	if s.err == nil {
		s.most = most
		s.fewerClients()
		s.tidy()
	}
}
