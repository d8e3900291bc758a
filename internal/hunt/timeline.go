package hunt

import (
	"cmp"
	"slices"
	"strings"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/search/timeline"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// Timeline tells the failed run of a protocol as a failure summary does: its faults, and the steps that lead to the failure.
// It executes the run once more. It returns nil for programs and services, and if the run has not failed or has no trace.
func Timeline(o *scenario.Outcome) []string { return tell(o).lines }

// told is a run with the lines of its summary.
type told struct {
	run   *timeline.Run
	lines []string
}

func tell(o *scenario.Outcome) told {
	failed := scenario.FirstFailed(o.Verdicts, sim.Liveness)
	if o.Trace == nil || o.Plan.Scenario.System() != nil || failed.Verdict < sim.Liveness || failed.Verdict == sim.Nondeterminism {
		return told{}
	}
	run := timelineOf(o, failed.Name)
	if edits := o.Plan.Edits(); edits != nil {
		run.MessageFaults = edits.Mishaps
	}
	return told{run, append(stackLines(o), run.Lines()...)}
}

// Transcript is like [Timeline], but returns every fault and every step, with its changes and messages. It also takes a
// run that has not failed.
func Transcript(o *scenario.Outcome) []string {
	if o.Trace == nil || o.Plan.Scenario.System() != nil {
		return nil
	}
	return watched(o, scenario.FirstFailed(o.Verdicts, sim.Liveness).Name, false).Transcript()
}

// stackLines returns the calls that have led to a panic, if there was one.
func stackLines(o *scenario.Outcome) []string {
	if e, ok := o.Result.Err.(*sim.Error); ok && e.Stack != "" {
		return strings.Split(timeline.Stack(e.Stack), "\n")
	}
	return nil
}

// timelineOf describes a run that fails a check, except for its message faults. A run without a trace has no steps.
func timelineOf(o *scenario.Outcome, check string) *timeline.Run {
	run := watched(o, check, true)
	run.Trace = withoutRoutineOperations(o.Plan.Scenario, run.Trace, run.Marked)
	return run
}

// watched is like timelineOf, but keeps the notes of the clients. If folds is false, it also keeps the lower layers.
func watched(o *scenario.Outcome, check string, folds bool) *timeline.Run {
	run := &timeline.Run{
		Trace:   &trace.Trace{},
		Faults:  happened(o),
		Panic:   timeline.PanicOf(o.Result),
		Stalled: verdictOf(o, check).Verdict == sim.Liveness,
		Rename:  func(text string) string { return namingClients(o.Plan.Scenario, text) },
	}
	if o.Trace == nil {
		return run
	}
	run.Marked = markedEvents(o)
	run.Failure = failureText(o, check, run.Marked)
	run.End = o.Result.Now
	if event := culprit(o); event >= 0 && !run.Stalled {
		run.Last = o.Trace.Events[event].ID
	}
	run.Repeat = func(p sim.Property) bool { return repeat(o, p) }
	run.Passes = func(change sim.Observer) bool { return passesWith(o, change) }
	run.Trace, run.Watcher = watch(o, run.Last, folds)
	return run
}

// watch repeats a run, and records the events and the variables on the way to the event at which it fails, or to its end if
// that is 0. If the run cannot be repeated, watch returns its own trace.
func watch(o *scenario.Outcome, failure uint64, folds bool) (*trace.Trace, *timeline.Watcher) {
	const before = 100_000
	last := cmp.Or(failure, o.Result.Records)
	watcher := timeline.NewWatcher(last-min(last, before), failure)
	if folds {
		watcher.FoldLowerLayers(o.Result, o.Plan.Config.Properties)
	}
	recorder := &trace.Recorder{Header: trace.Header{Nodes: o.Plan.Config.Nodes}, Keep: trace.Keep{Last: before, Landmarks: before}}
	upToFailure := sim.ObserverFunc(func(e *sim.Event) {
		if e.ID <= last+timeline.Aftermath {
			recorder.Observe(e)
		}
	})
	if !repeat(o, watcher.Property(), watcher, upToFailure) {
		return o.Trace, nil
	}
	return recorder.Trace(), watcher
}

// repeat executes a run again, with a further property that is checked first. It reports whether the run was the same.
func repeat(o *scenario.Outcome, first sim.Property, observers ...sim.Observer) bool {
	p, err := o.Plan.Again()
	if err != nil || o.Stopped() != nil {
		return false
	}
	p.Config.Observers = slices.Concat(p.Config.Observers, observers)
	p.Config.Properties = slices.Concat([]sim.Property{first}, p.Config.Properties)
	// Only strict mode ends a run that breaks the simulator's rules.
	again, err := p.Execute(scenario.Execution{Quick: true, Strict: o.Result.Verdict > sim.Violation})
	return err == nil && again.Result.Digest == o.Result.Digest
}

// passesWith reports whether a failed run passes once an observer changes it.
func passesWith(o *scenario.Outcome, change sim.Observer) bool {
	p, err := o.Plan.Again()
	if err != nil {
		return false
	}
	p.Config.Observers = append(slices.Clip(p.Config.Observers), change)
	changed, err := p.Execute(scenario.Execution{Quick: true, Strict: o.Result.Verdict > sim.Violation})
	return err == nil && scenario.FirstFailed(changed.Verdicts, sim.Liveness).Verdict < sim.Liveness
}

// verdictOf returns the verdict of a check. An invariant's detail lacks the time and the event, which the steps show.
func verdictOf(o *scenario.Outcome, check string) (found result.Verdict) {
	for _, v := range o.Verdicts {
		if v.Name == check {
			found = v
		}
	}
	for _, p := range o.Result.Properties {
		if p.Name == check && p.Verdict == sim.Violation {
			found.Detail = p.Detail
		}
	}
	return found
}

// markedEvents returns the IDs of the events that show a failure, such as the operations of a counterexample.
func markedEvents(o *scenario.Outcome) (ids []uint64) {
	for _, mark := range o.Picture.Marks {
		ids = append(ids, mark.Events...)
	}
	return ids
}

// withoutRoutineOperations returns a run's trace without what its clients report, except for the marked events. Clients
// report every request and response, which would crowd out the protocol's steps.
func withoutRoutineOperations(s *scenario.Scenario, t *trace.Trace, marked []uint64) *trace.Trace {
	isRoutine := func(e trace.Event) bool {
		if !isClient(s, e.Node) {
			return false
		}
		return e.Kind == sim.BadgeSet || e.Kind == sim.Note && !slices.Contains(marked, e.ID)
	}
	return &trace.Trace{Header: t.Header, Events: slices.DeleteFunc(slices.Clone(t.Events), isRoutine)}
}

// failureText returns a text that names every node that a failure involves. A stale read, for example, cannot know of the
// write that it has missed, so the writer's causal past matters too.
func failureText(o *scenario.Outcome, check string, marked []uint64) string {
	parts := []string{verdictOf(o, check).Detail}
	for _, id := range marked {
		if i, found := o.Trace.Index(id); found {
			parts = append(parts, o.Trace.Events[i].Node.String())
		}
	}
	return strings.Join(parts, " ")
}
