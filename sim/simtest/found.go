package simtest

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"lightcone/internal/harness"
	"lightcone/internal/prose"
	"lightcone/internal/search"
	"lightcone/internal/timeline"
	"lightcone/sim"
	"lightcone/sim/rerun"
)

// finding is a failure that a test reports.
type finding struct {
	seed       uint64
	recurrence *search.Recurrence

	// These are set by minimize.
	original *attempt
	*search.Minimized

	reordered bool // the minimized run passes with FIFO links
}

// minimize repeats the failure of a seed, and minimizes it. It returns a *rerun.Mismatch if the original or the minimized
// run is not repeatable.
func (s *swarm) minimize(ctx context.Context, f *finding) error {
	t := s.trialOf(f.seed)
	o, err := described{s}.Run(ctx, t)
	if err != nil {
		return err
	}
	if _, found := o.Find(f.recurrence.Failure); !found {
		return &rerun.Mismatch{Seed: f.seed, One: "fails: " + f.recurrence.Failure, Other: "does not fail"}
	}
	return s.minimizeRun(ctx, f, search.Run{Trial: t, Outcome: o})
}

// minimizeRun minimizes a described run.
func (s *swarm) minimizeRun(ctx context.Context, f *finding, failed search.Run) error {
	if err := s.search().Confirm(ctx, failed); err != nil {
		return err
	}
	t, o := failed.Trial, failed.Outcome
	f.original = attemptOf(o)
	budget := shrinkBudget(o.Events)
	f.Minimized = &search.Minimized{First: failed, Best: failed, Budget: budget}
	if len(o.Faults) == 0 && len(o.MessageFaults) == 0 {
		return nil
	}
	t.Faults = o.Faults
	if own, isRun := t.Settings.(variedBy); isRun {
		// Removing a message fault changes all that follows, so it takes several tries. Only an invariant is sure to mean the
		// same in a shorter run.
		own.reshape = len(o.MessageFaults) > 0 && o.CutShort
		t.Settings = own
	} else {
		t.Until = max(o.End, 1)
	}
	symptom, _ := o.Find(f.recurrence.Failure)
	m, err := s.describedSearch().Minimize(ctx, t, cmp.Or(symptom.String(), o.Symptom), search.Limits{Budget: budget, Keep: f.recurrence})
	switch {
	case err == nil:
		f.Minimized = m
	case !errors.Is(err, search.ErrNotReproduced) && ctx.Err() == nil:
		return err
	}
	return nil
}

// shrinkBudget returns the budget for minimizing a run with some number of events. Short runs are cheap, and a hunt's run
// has many faults to remove.
func shrinkBudget(events uint64) int {
	const shortRun, longRun = 5_000, 200_000
	switch {
	case events <= shortRun:
		return 10_000
	case events <= longRun:
		return search.DefaultBudget
	}
	return 500
}

// mostLines is the length of a report, and fewestSteps is the room that its timeline has in any case.
const (
	mostLines   = 30
	fewestSteps = 12
)

// explain completes the summary of a minimized failure, and returns it as text. The caller will add some further lines.
func (s *swarm) explain(f *finding, summary search.Summary, further int) string {
	summary.Failure = f.original.failure()
	r := f.Reduction()
	if r.Before != (search.Size{}) {
		summary.Minimized = r.String()
	}
	summary.Minimized += s.timeline(f.Best, roomIn(summary, further), f.reordered)
	return harness.Report(summary)
}

// roomIn returns the number of lines that a summary and some further lines leave for the timeline.
func roomIn(summary search.Summary, further int) int {
	return max(mostLines-further-strings.Count(summary.String(), "\n"), fewestSteps)
}

// timeline tells a failing run in at most the given number of lines, which are indented. If reordered is set, the
// order of messages is known to matter.
func (s *swarm) timeline(failed search.Run, most int, reordered bool) string {
	a := attemptOf(failed.Outcome)
	recorded, err := s.record(failed, timelineEvents)
	if err != nil {
		return "" // the line about the diagram has the error
	}
	run := timeline.Run{Trace: recorded, Faults: a.faults, Failure: a.headline()}
	for _, m := range a.messageFaults {
		run.MessageFaults = append(run.MessageFaults, m.Name)
	}
	if a.res.Verdict >= sim.Violation {
		run.Last = a.res.Records
	}
	if a.res.Now > a.end && len(a.faults)+len(a.messageFaults) > 0 {
		text := "all faults end"
		if a.restarted != nil {
			text += ", which restarts " + prose.And(a.restarted)
		}
		run.More = []search.Line{{At: a.end, Text: text}}
	}
	if reordered {
		run.More = append(run.More, run.Overtakings()...)
	}
	lines := run.Lines(most - 1)
	lines = append(lines, timeline.Format(search.Line{At: a.res.Now, Text: "fails: " + a.headline()}))
	return "  " + strings.Join(lines, "\n  ")
}

// timelineEvents is the number of events before a failure that its timeline covers.
const timelineEvents = 200_000
