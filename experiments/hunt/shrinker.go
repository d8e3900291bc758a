package hunt

import (
	"cmp"
	"errors"
	"fmt"

	"lightcone/experiments/scenario"
	"lightcone/experiments/swarm"
	"lightcone/sim"
)

// ShrinkRuns is how many runs a Shrinker may make by default.
const ShrinkRuns = 3000

// Shrinker makes all of a failing run small: faults, settings, nodes, operations, mishaps of messages, durations. The same check
// falls in the end. What is left does not depend on the number of cores.
//
// Of a run in which something did not come true in time, or that was not judged, only faults are left out: a run with less time or
// fewer operations would fail for that alone.
type Shrinker struct {
	Execution scenario.Execution // of the run that is left; Strict and Watch are those of all
	Most      int                // runs, of which a long one counts for up to 20; 0: ShrinkRuns
	Workers   int                // how many runs at once; 0: as many as there are cores
}

// Shrink shrinks the first failure of a hunt.
func (h Shrinker) Shrink(d *Hunted) (*Shrunk, error) {
	if len(d.Failures) == 0 {
		return nil, errors.New("experiments: the hunt has no failure, want one to shrink")
	}
	f, most := d.Failures[0], cmp.Or(h.Most, ShrinkRuns)
	t, err := d.failing()
	if err != nil {
		return nil, err
	}
	if whole := f.First.Verdict >= sim.Violation || f.First.Name == scenario.CheckProgress; !t.edited && !(whole && t.Scenario.Editable()) {
		shrunk, err := fewestFaults(t.Scenario, t.seed, f.First.Name, h.Execution, most)
		if err == nil {
			shrunk.rest = &rest{seed: f.Seed, settings: t.Set()}
		}
		return shrunk, err
	}
	t.edited = true
	s := &search{x: h.Execution, workers: h.Workers, verdict: f.First, most: most, luck: 1, events: unbounded}
	if !s.tryEach(change{trial: t}) {
		return nil, cmp.Or(s.err, fmt.Errorf("experiments: %q fell at seed %d, and not when the run was made again, want the same run twice (--strict and detvet look for the cause)", f.First.Name, f.Seed))
	}
	was := s.best.size()
	s.events = 2*s.best.outcome.Result.Events + room(0)
	s.all(most)
	p, err := s.best.plan(unbounded)
	if err := cmp.Or(s.err, err); err != nil {
		return nil, err
	}
	o, err := p.Execute(h.Execution)
	if err != nil {
		return nil, err
	}
	is := s.best.size()
	return &Shrunk{Outcome: o, Check: f.First.Name, Of: was.Faults, Left: is.Faults, Runs: s.runs, Most: most, Before: was, After: is,
		rest: &rest{f.Seed, s.best.BesidePlan(), &s.best.trial, f.First, s.best.mishaps}}, nil
}

// failing returns the run of the first failure.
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

// all searches in two parts. A change early in a run changes all after it, so the large changes come first, and are tried with more
// and more luck. Then single messages and operations go, by their numbers, which ties the run to its draws.
func (s *search) all(most int) {
	s.most = most * 6 / 10
	faults := s.best.size().Faults
	for ; s.luck <= 64 && (s.luck == 1 || s.best.size().Lines() > shortStory); s.luck *= 4 {
		s.sooner()
		if s.calm(); s.luck == 1 {
			s.afresh(most/20, faults)
		}
		s.shorter()
		s.fewerFaults(max(4, 64/s.luck))
		if s.luck == 1 {
			s.plainer()
		}
	}
	s.most, s.luck = min(s.most, s.spent+most/10), 8
	if s.plainer(); s.err != nil {
		return
	}
	s.most, s.luck = most*19/20, 1
	s.named()
	for parts, taken := 8, -1; taken != s.taken || parts <= 512; parts = min(4*parts, 1<<20) {
		taken = s.taken
		s.fewerMishaps(parts)
		s.fewerFaults(parts)
		s.fewerOperations(min(parts, 32))
		s.sooner()
		s.plainer()
	}
	if s.err == nil {
		s.most = most
		s.fewerClients()
		s.tidy()
	}
}
