package hunttest

import (
	"context"
	"errors"
	"fmt"
	"math"
	"testing"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/hunt"
	"lightcone/internal/search/harness"
	"lightcone/internal/search/harness/supervise"
	"lightcone/internal/search/slow"
	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// call is one call to Run or Swarm.
type call struct {
	t        testing.TB
	request  harness.Request
	scenario *scenario.Scenario
	strict   bool
}

// stopper is a scenario.Watch that ends the runs in progress once its context has ended.
type stopper struct{ ctx context.Context }

// Look implements scenario.Watch.
func (s *stopper) Look(*scenario.Plan, sim.Time, uint64) error { return s.ctx.Err() }

// execute makes one run, and computes only its verdicts. It fails if the context has ended meanwhile.
func execute(ctx context.Context, p *scenario.Plan, strict bool) (*scenario.Outcome, error) {
	o, err := p.Execute(scenario.Execution{Quick: true, Strict: strict, Watch: &stopper{ctx}})
	return o, errors.Join(err, ctx.Err())
}

// runWithin runs a hunt until it is complete or the context ends. In the second case, it returns the results so far if they
// have a failure, and otherwise the error of the context.
func runWithin(ctx context.Context, h *hunt.Hunt) (*hunt.Hunted, error) {
	watch := &stopper{ctx}
	h.Watch = watch
	h.Status = &hunt.Status{}
	wantsMore := h.More
	h.More = func() bool { return ctx.Err() == nil && (wantsMore == nil || wantsMore()) }
	_, err := h.Run()
	watch.ctx = context.Background() // the report reruns the failures with the same Watch
	if err != nil && !errors.Is(err, ctx.Err()) {
		return nil, err
	}
	found := h.Status.Stop()
	if len(found.Failures) == 0 && ctx.Err() != nil {
		return nil, ctx.Err()
	}
	return found, nil
}

// hunt runs a hunt with the time and the known failures that the flags give. It returns an error unless the hunt has passed.
func (c *call) hunt(ctx context.Context, h *hunt.Hunt, test hunt.Test) error {
	c.t.Helper()
	line := harness.NewProgress(c.t)
	defer line.Start()()
	h.Known = c.request.Known.For(c.t.Name())
	h.KeepGoing = h.KeepGoing || c.request.WriteKnown != ""
	h.Progress = func(d *hunt.Hunted) { d.Announce(line) }
	h.Slow = &slow.Watch{Name: c.t.Name(), Limit: supervise.SlowRunLimit(), Progress: line}
	if c.request.Hunt > 0 && !c.request.OneSeed {
		c.limitByTime(h)
	}
	searching, cancel := harness.WithinTimeout(ctx, c.t, harness.SearchShare)
	defer cancel()
	found, err := runWithin(searching, h)
	if err != nil {
		return err
	}
	if text := found.KnownFailures(); text != "" {
		c.t.Logf("%s", text)
	}
	if len(found.Failures) > 0 {
		return c.newReporter(h, found).explain(ctx, line)
	}
	found.Test = test
	found.Test.IsReplay = c.request.OneSeed
	if err := found.Doubts().Err(); err != nil {
		return err
	}
	if worst := found.Verdict(); scenario.Failed(worst) { // a swarm goes on after a run that is undecided
		return fmt.Errorf("%s: %v, want runs that can be checked: %q", found.Scenario.Name, worst, found.Notes())
	}
	c.logPass(found)
	return nil
}

// enoughFailures gives the rate of a failure to within about a half.
const enoughFailures = 20

// limitByTime makes a hunt last for the time of -sim.hunt, or until it has the rate of a failure.
func (c *call) limitByTime(h *hunt.Hunt) {
	var fewest uint64
	if c.request.Runs == 0 {
		fewest = h.Last // a short time must not make the test weaker than it is without the flag
		h.Last = math.MaxUint64
	}
	soFar := &hunt.Hunted{}
	announce := h.Progress
	h.Progress = func(d *hunt.Hunted) {
		soFar = d
		announce(d)
	}
	end := time.Now().Add(c.request.Hunt)
	h.More = func() bool {
		hasRate := len(soFar.Failures) >= enoughFailures && c.request.WriteKnown == "" // the entries must cover all seeds
		return !hasRate && (soFar.Last < fewest || time.Now().Before(end))
	}
}

// logPass logs how far a pass reaches.
func (c *call) logPass(found *hunt.Hunted) {
	c.t.Helper()
	result := found.Worth()
	if result == "" {
		result = "no new failure in " + prose.Count(found.Total(), "run")
	}
	caveats := found.Notes()
	if found.Novelty != nil {
		caveats = append(caveats, found.Novelty.String())
	}
	if names := found.Unseen(); len(names) > 0 {
		caveats = append(caveats, "not reached in any run: "+prose.And(names))
	}
	harness.LogPass(c.t, result, caveats)
}

// run takes the steps that the flags ask for, and fails the test with their report.
func run(t testing.TB, request harness.Request, front harness.Front) {
	t.Helper()
	if err := front.Run(t, request); err != nil {
		t.Errorf("%v", err)
	}
}
