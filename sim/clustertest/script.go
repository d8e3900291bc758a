package clustertest

import (
	"context"
	"slices"

	"lightcone/internal/host/minimize"
	"lightcone/internal/host/schedule"
	"lightcone/internal/search"
)

// maxScripted is the number of scheduling choices, and of decisions, up to which shrinkScript tries to remove some.
const maxScripted = 64

// shrinkScript removes more scheduling choices from a minimized finding. Without one choice, a strategy makes other
// choices in the rest of that event, so minimizing often stops early. The decisions of a script are independent.
//
// The delays and the time of the failure stay the same, so that the critical event is still that of the run.
func (s *suite) shrinkScript(ctx context.Context, f *finding) {
	best := f.minimized.Best
	choices := search.SizeOf(best.Outcome).Choices
	if f.job.Strategy == nil || choices < 2 || choices > maxScripted {
		return
	}
	recording := f.job
	recording.ListDecisions = true
	script := s.launch(ctx, recording).Decisions
	if len(script) == 0 || len(script) > maxScripted {
		return
	}
	trial := func(script schedule.Decisions) search.Trial {
		t := best.Trial
		scripted := settingsOf(t)
		scripted.base.Script = script
		t.Settings = scripted
		t.Choices = nil
		return t
	}
	recurs := func(o *search.Outcome) bool {
		return o.Shows(f.outcome.symptom()) && o.FailedAt == best.Outcome.FailedAt
	}
	k := minimize.Shrinker{Best: script, Runs: f.minimized.Runs, Budget: f.minimized.Budget}
	k.Fails = func(ctx context.Context, shorter schedule.Decisions) (uint64, bool) {
		if !slices.Equal(shorter.Delays(), script.Delays()) {
			return 0, false
		}
		o, err := s.Run(ctx, trial(shorter))
		if err != nil { // the context is canceled
			return 0, false
		}
		return o.Digest, recurs(o)
	}
	k.Shrink(ctx)
	f.minimized.Runs = k.Runs
	t := trial(k.Best)
	if o, err := s.Run(ctx, t); err == nil && recurs(o) && search.SizeOf(o).Choices < choices {
		f.minimized.Best = search.Run{Trial: t, Outcome: o}
		f.job = jobOf(t)
		f.outcome = outcomeOf(o)
	}
}
