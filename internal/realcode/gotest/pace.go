package gotest

import (
	"context"
	"slices"
	"strings"
	"time"

	"lightcone/internal/host/guest"
	"lightcone/internal/host/schedule"
)

// This file decides how much slower a test's machine gets when it is busy; see kernel.Direction.BusyTime.
//
// A test that loops until a deadline needs the slowdown, or it does far more work than on a real machine. A test that must
// finish much work before a deadline would fail because of it. The two look alike until the deadline has passed, so probes
// tell them apart. A test gets a pace only if it passes at that pace, and if its work depends on the pace. The probes see only
// one seed, so a failure of another seed is checked too: see withoutFailureDueToPace.
//
// The probes do not depend on the seed that asks for them, so a seed gives the same run in a survey and in a replay.

// pace is a value of BusyTime, and the seed of its probes.
type pace struct {
	busyTime time.Duration
	seed     uint64 // its strategy has no delays
}

// paces starts with the slowest.
var paces = []pace{
	{busyTime: 60 * time.Microsecond, seed: 1},
	{busyTime: 15 * time.Microsecond, seed: 3},
}

// paceRatio is the factor between a pace and those with which it is compared.
const paceRatio = 3

func (p pace) slower() pace { return pace{busyTime: p.busyTime * paceRatio, seed: p.seed} }
func (p pace) faster() pace { return pace{busyTime: p.busyTime / paceRatio, seed: p.seed} }

// probeKey names a run of some tests at a pace.
type probeKey struct {
	p          *pkg
	only, skip string
	pace       pace
}

// probeResult is what a session remembers of a probe.
type probeResult struct {
	passed bool
	slowed bool
	work   uint64
}

// pacer runs the processes that one job needs.
type pacer struct {
	s   *session
	p   *pkg
	job guest.Job
	cpu time.Duration
}

// executePaced is like execute, but lowers the job's BusyTime to what its tests need and tolerate. The result includes the
// CPU time of the probes.
func (s *session) executePaced(ctx context.Context, p *pkg, job guest.Job) (*execution, error) {
	c := &pacer{s: s, p: p, job: job}
	run := c.runAlone
	if job.Ordered {
		run = c.runSequence
	}
	e, err := run(ctx)
	e.cpu = c.cpu
	return e, err
}

func (c *pacer) execute(ctx context.Context, job guest.Job) (*execution, error) {
	e, err := c.s.execute(ctx, c.p, job)
	c.cpu += e.cpu
	return e, err
}

func (c *pacer) executeAt(ctx context.Context, busyTime time.Duration) (*execution, error) {
	job := c.job
	job.BusyTime = busyTime
	return c.execute(ctx, job)
}

// runSequence tries ever faster paces while the slowdown may be the cause of a failure. Each sequence is different, so
// probes would double the cost.
func (c *pacer) runSequence(ctx context.Context) (e *execution, err error) {
	for _, busyTime := range pacesUpTo(c.job.BusyTime) {
		e, err = c.executeAt(ctx, busyTime)
		if err != nil || !e.Slowed || e.passed() {
			break
		}
	}
	return e, err
}

// runAlone runs a job at the pace of its probes, or faster if that pace makes it fail.
func (c *pacer) runAlone(ctx context.Context) (*execution, error) {
	e, err := c.runAtProbedPace(ctx)
	if err != nil || !e.Slowed || e.passed() {
		return e, err
	}
	return c.withoutFailureDueToPace(ctx, e)
}

// withoutFailureDueToPace returns a run that passes if the slowdown has caused the failure of the given run, and otherwise the
// given run.
//
// Any change of the pace gives another schedule, which seldom has the same race. So the slowdown is the cause only if the
// same failures recur at a slower pace, and the tests pass at a faster one. The slower run comes first, since it costs least.
func (c *pacer) withoutFailureDueToPace(ctx context.Context, failing *execution) (*execution, error) {
	failures := failing.ownFailures()
	if slices.ContainsFunc(failures, func(f *outcome) bool { return f.symptom == raceSymptom }) {
		return failing, nil
	}
	// A much slower run could miss an earlier deadline, and never get to the same failure.
	used := failing.job.BusyTime
	slower, err := c.executeAt(ctx, 2*used)
	if err != nil || !allRecur(failures, slower.ownFailures()) {
		return failing, err
	}
	for _, busyTime := range pacesUpTo(used - 1) { // the faster ones
		faster, err := c.executeAt(ctx, busyTime)
		if err != nil || faster.passed() {
			return faster, err
		}
		if !faster.Slowed {
			break
		}
	}
	return failing, nil
}

// ownFailures returns every way in which a test of the process has failed by itself.
func (e *execution) ownFailures() (failures []*outcome) {
	for _, o := range e.outcomes() {
		failures = append(failures, o.failures()...)
	}
	return failures
}

// allRecur reports whether there are failures, and each is also among the later ones.
func allRecur(failures, later []*outcome) bool {
	for _, f := range failures {
		isSame := func(g *outcome) bool { return g.test == f.test && g.asSymptom().Identity() == f.asSymptom().Identity() }
		if !slices.ContainsFunc(later, isSame) {
			return false
		}
	}
	return len(failures) > 0
}

// pacesUpTo returns the values of BusyTime to try that are at most the given one, slowest first. The last is 0.
func pacesUpTo(busyTime time.Duration) (faster []time.Duration) {
	for _, p := range paces {
		if p.busyTime <= busyTime {
			faster = append(faster, p.busyTime)
		}
	}
	return append(faster, 0)
}

// runAtProbedPace runs a job at the pace that the probes of its tests decide on.
func (c *pacer) runAtProbedPace(ctx context.Context) (*execution, error) {
	first := paces[0]
	if c.job.BusyTime == 0 {
		return c.execute(ctx, c.job)
	}
	// The first probe stands for its seed if it passes, so that one seed of a test costs one run.
	if c.job.Seed == first.seed && c.job.Script == nil && c.s.Scheduler == "" {
		if e, err := c.runProbe(ctx, first); err != nil || e.passed() {
			return e, err
		}
	}
	// Most tests are never busy, and need no probe. Trying that first only saves time: a run that one pace has not slowed
	// is the same at every faster pace.
	var tried *execution
	if known, _ := c.known(first); !known.slowed {
		var err error
		tried, err = c.execute(ctx, c.job)
		if err != nil || !tried.Slowed && tried.passed() { // a failure may be slowed while it is being shrunk
			return tried, err
		}
	}
	busyTime, err := c.choose(ctx)
	switch {
	case err != nil:
		return &execution{}, err
	case tried != nil && busyTime >= c.job.BusyTime:
		return tried, nil
	case tried != nil && !tried.Slowed:
		tried.job.BusyTime = busyTime
		return tried, nil
	}
	return c.executeAt(ctx, min(busyTime, c.job.BusyTime))
}

// choose returns the BusyTime for the job's tests, or 0.
func (c *pacer) choose(ctx context.Context) (time.Duration, error) {
	for _, candidate := range paces {
		result, err := c.probe(ctx, candidate)
		if err != nil {
			return 0, err
		}
		if !result.passed {
			continue
		}
		if !result.slowed {
			return 0, nil
		}
		// The slowdown saves nothing if the work is fixed, and it would hide failures that need a fast machine.
		if fixed, err := c.hasFixedWork(ctx, candidate, result.work); fixed || err != nil {
			return 0, err
		}
		return candidate.busyTime, nil
	}
	return 0, nil
}

// hasFixedWork reports whether the tests, which do the given work at a pace, do about as much at another.
func (c *pacer) hasFixedWork(ctx context.Context, p pace, work uint64) (bool, error) {
	// A slower probe costs less, but one that fails may have left work undone.
	for _, other := range []pace{p.slower(), p.faster()} {
		result, err := c.probe(ctx, other)
		if err != nil {
			return false, err
		}
		if result.passed {
			least := min(work, result.work)
			return max(work, result.work) <= least+least/10, nil
		}
	}
	return false, nil
}

func (c *pacer) key(p pace) probeKey {
	return probeKey{c.p, strings.Join(c.job.Only, "\n"), strings.Join(c.job.Skip, "\n"), p}
}

// known returns the result of a probe, if it has run.
func (c *pacer) known(p pace) (result probeResult, ok bool) {
	value, _ := c.s.probes.Load(c.key(p))
	result, ok = value.(probeResult)
	return result, ok
}

// probe returns the result of a probe, which it runs if necessary.
func (c *pacer) probe(ctx context.Context, p pace) (probeResult, error) {
	if result, ok := c.known(p); ok {
		return result, nil
	}
	_, err := c.runProbe(ctx, p)
	result, _ := c.known(p)
	return result, err
}

// runProbe runs the job's tests at a pace, and remembers the result.
func (c *pacer) runProbe(ctx context.Context, p pace) (*execution, error) {
	job := c.s.job(c.p, p.seed, c.job.Only)
	job.Skip = c.job.Skip
	job.Strategy = schedule.ForTest(p.seed, "")
	job.BusyTime = p.busyTime
	e, err := c.execute(ctx, job)
	if err == nil {
		c.s.probes.Store(c.key(p), probeResult{passed: e.passed(), slowed: e.Slowed, work: e.Work})
	}
	return e, err
}

// passed reports whether no test has failed in a process.
func (e *execution) passed() bool {
	return !slices.ContainsFunc(e.outcomes(), func(o *outcome) bool { return o.status == failed })
}
