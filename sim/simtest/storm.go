package simtest

import (
	"context"
	"errors"

	"lightcone/internal/search"
	"lightcone/internal/search/driver"
	"lightcone/internal/search/harness"
	"lightcone/internal/search/verdict"
	"lightcone/sim"
)

var errStorm = &sim.Error{What: "the messages do not stop", Node: sim.Nobody}

// overran reports whether a run has stopped at maxHuntEvents or in a storm. That need not be a bug, so the hunt is undecided.
func (h *hunter) overran(a *attempt) bool {
	return h.cfg.Limits.Events == 0 && a.res.Verdict == sim.LimitReached && (a.res.Events >= maxHuntEvents || errors.Is(a.res.Err, errStorm))
}

// overrunVerdict returns the verdict on a hunt that has ended at a run which has overrun.
func overrunVerdict(kind verdict.Search, res *sim.Result) verdict.Verdict {
	run := &verdict.Overrun{Seed: res.Seed, Events: res.Events, Now: res.Now}
	return verdict.Decide(verdict.Facts{Search: kind, Overrun: run})
}

// reportStorm explains a run that has overrun.
func (h *hunt) reportStorm(ctx context.Context, tried search.Tried) error {
	res := attemptOf(tried.Outcome).res
	summary := search.Summary{Failure: overrunVerdict(verdict.Hunt, res).Err().Error()}
	d := *h.driver
	d.Minimize = step(h.minimizeStorm)
	d.Measure = nil
	d.Report = step(func(ctx context.Context, f *finding) error {
		summary.Next = []string{"replay: " + harness.ReplayLine(h.t, f.Seed), h.diagram(f)}
		return h.explain(ctx, f, summary)
	})
	d.Announce(search.FailuresOf(tried.Seed, tried.Run)...)
	ctx, cancel := harness.WithinTimeout(ctx, h.t, harness.ReportShare)
	defer cancel()
	f := &driver.Finding{Seed: tried.Seed, Run: tried.Run}
	d.Examine(ctx, f)
	return errors.New(f.Text())
}

// storming is the system that minimizes a storm. Full runs would take too long, so a run fails if its start is busy enough.
type storming struct {
	*swarm
	events uint64 // the length of that start
	load   uint64 // see loadOf
}

const stormSymptom = "message storm"

// loadOf returns the messages of a run for each timeout. Timers pace a healthy protocol, but not a storm.
func loadOf(a *attempt) uint64 { return a.res.Stats.Delivered / (a.res.Stats.Timeouts + 1) }

// Run implements search.System.
func (s storming) Run(ctx context.Context, t search.Trial) (*search.Outcome, error) {
	t.MaxEvents = s.events
	a, err := s.execute(t, watch{ctx: ctx, describe: true})
	if err != nil {
		return nil, err
	}
	o := a.outcome()
	o.SetSymptoms()
	if a.res.Verdict == sim.LimitReached && loadOf(a) >= s.load {
		o.SetSymptoms(search.Symptom{Verdict: sim.LimitReached, Text: stormSymptom})
	}
	return o, nil
}

// Repeat implements search.Repeater.
func (s storming) Repeat(ctx context.Context, t search.Trial, first *search.Outcome, times int) error {
	t.MaxEvents = s.events
	return s.swarm.Repeat(ctx, t, first, times)
}

// minimizeStorm leaves the finding as it is, unless a run with fewer faults overruns too.
func (h *hunt) minimizeStorm(ctx context.Context, f *finding) error {
	const shortestStart, clearLoad = 10_000, 50
	t := f.Run.Trial
	t.Faults = f.Run.Outcome.Faults
	t.Until = max(f.Run.Outcome.End, 1)
	load := min(loadOf(attemptOf(f.Run.Outcome))/2, clearLoad)
	for events := uint64(shortestStart); events < 2*f.Run.Outcome.Events && events < maxHuntEvents; events *= 4 {
		s := h.search()
		s.System = storming{h.swarm, events, load}
		m, err := s.Minimize(ctx, t, stormSymptom, search.Limits{Budget: search.DefaultBudget / 2})
		if errors.Is(err, search.ErrNotReproduced) { // the storm begins later
			continue
		}
		if err != nil {
			return err
		}
		whole, err := h.execute(m.Best.Trial, watch{ctx: ctx})
		if err != nil {
			return err
		}
		if h.hunter.overran(whole) {
			m.Best.Trial.MaxEvents = events // the summary and the diagram show how it begins
			attemptOf(m.Best.Outcome).res.Err = errStorm
			f.Minimized = m
			return nil
		}
	}
	return nil
}
