package simtest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"testing"
	"time"

	"lightcone/internal/harness"
	"lightcone/internal/search"
	"lightcone/internal/search/triage"
	"lightcone/sim"
	"lightcone/sim/rerun"
)

// hunt is one call to Hunt.
type hunt struct {
	*swarm
	hunter *hunter
	budget uint64 // in events, for the search; the other steps get shares of it

	coverage coverage // of the seeds that were searched
}

func newHunt(t testing.TB, cfg sim.Config, o HuntOptions, r harness.Request) (*hunt, error) {
	call := nextCall(t)
	invalid := o.validate(cfg.Nodes)
	executor, err := newHunter(cfg, o)
	if err := errors.Join(err, invalid); err != nil {
		return nil, err
	}
	observed := len(cfg.Observers) > 0
	shared := settings{
		lenient:  o.Lenient,
		parallel: !o.Serial && !observed,
		observed: observed,
		actions:  o.Actions,
		call:     call,
		skipped:  cfg.Seed << 32,
	}
	h := &hunt{swarm: newSwarm(t, executor, r, shared), hunter: executor, budget: cmp.Or(o.Events, DefaultHuntEvents)}
	if r.Short {
		h.budget /= 10
	}
	return h, nil
}

// setupEvents is the cost of creating a world, in events.
const setupEvents = 50

// work returns what the runs of a tally count toward the budget.
func work(t *search.Tally) uint64 { return t.Events + setupEvents*t.Runs }

// runsIn returns how many runs fit in some work, if they are like those of a tally.
func runsIn(budget uint64, like *search.Tally) int { return int(budget/(work(like)/like.Runs)) + 1 }

// seeds returns the seeds that the flags allow.
func (h *hunt) seeds() search.Seeds {
	seeds := search.Seeds{First: h.firstSeed(), Last: math.MaxUint64, Trial: h.seedTrial}
	switch {
	case h.request.OneSeed:
		seeds.Last = seeds.First
	case h.request.Runs > 0:
		seeds.Last = seeds.First + uint64(h.request.Runs) - 1
	}
	if h.request.Hunt > 0 {
		end := time.Now().Add(h.request.Hunt)
		seeds.More = func() bool { return time.Now().Before(end) }
	}
	return seeds
}

// enoughFailures gives the rate of a failure to within about a half.
const enoughFailures = 20

// searchSeeds runs seeds until the budget is used up, and returns the report of a failure. After the first failure it goes
// on briefly, since a fix can be confirmed only against a rate.
func (h *hunt) searchSeeds() error {
	h.t.Helper()
	ctx, cancel := h.withinTimeout(searchShare)
	defer cancel()
	budget := h.budget
	if h.request.Hunt > 0 || h.request.Runs > 0 {
		budget = math.MaxUint64
	}
	var tally search.Tally
	for tried := range h.search().Seeds(ctx, h.seeds()) {
		if tried.Err != nil {
			return tried.Err
		}
		if tried.Mismatch != nil {
			return nondeterministic(tried.Seed, tried.Mismatch) // other failures may not replay, so they are not reported
		}
		if err := h.hunter.overran(attemptOf(tried.Outcome)); err != nil {
			return fmt.Errorf("%w\n    replay: %s", err, harness.ReplayLine(h.t, tried.Seed))
		}
		tally.Add(tried.Seed, tried.Outcome, attemptOf(tried.Outcome).reached())
		h.coverage.add(attemptOf(tried.Outcome))
		isNew, err := h.isNew(tried)
		if err != nil {
			return err
		}
		if isNew && h.triage.Failed() == 1 {
			budget = max(budget, work(&tally)+h.budget/2)
		}
		if work(&tally) >= budget || h.triage.Failed() >= enoughFailures {
			break
		}
	}
	if text := h.triage.KnownText(); text != "" {
		h.t.Logf("%s", text)
	}
	if h.triage.Failed() > 0 {
		return h.reportBugs(&tally)
	}
	return h.pass(&tally, ctx.Err() != nil)
}

// isNew passes a run to the triage, and reports whether it has a failure that is not known.
func (h *hunt) isNew(tried search.Tried) (bool, error) {
	if tried.Outcome.Symptom == "" {
		h.triage.Record(&triage.Run{Seed: tried.Seed})
		return false, nil
	}
	ctx := context.Background()
	o, err := described{h.swarm}.Run(ctx, tried.Trial)
	if err != nil {
		return false, err
	}
	if m := search.Compare(tried.Trial, tried.Outcome, o); m != nil {
		// More reruns usually show the first event that differs.
		located := h.swarm.Repeat(ctx, tried.Trial, tried.Outcome, rerun.Confirm(o.Events))
		return false, nondeterministic(tried.Seed, cmp.Or(located, error(m)))
	}
	tried.Trial.Until = o.End // the triage edits the faults, and must keep their end
	return h.triage.AddRun(ctx, search.Run{Trial: tried.Trial, Outcome: o})
}

// The shares of the time until go test -timeout, in tenths, by which the search and the report must have ended.
const (
	searchShare = 8
	reportShare = 9
)

func (h *hunt) withinTimeout(tenths time.Duration) (context.Context, func()) {
	return context.WithTimeout(context.Background(), harness.TimeLeft(h.t)/10*tenths)
}
