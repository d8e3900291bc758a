package simtest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/search"
	"lightcone/internal/search/harness"
	"lightcone/internal/search/timeline"
	"lightcone/internal/text/prose"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// explain completes the summary of a failure, and stores it as text.
func (s *swarm) explain(ctx context.Context, f *finding, summary search.Summary) error {
	if f.IsSaved { // minimizing has confirmed any other run
		if err := s.search().Confirm(ctx, f.Run); err != nil && !errors.Is(err, ctx.Err()) {
			return err
		}
	}
	summary.Failure = cmp.Or(summary.Failure, s.heading(f))
	summary.Evidence = timeline.Wrap(summary.Evidence)
	summary.Details = timeline.Wrap(summary.Details)
	summary.Next = slices.Concat(s.saveLog(f.Best), summary.Next)
	if s.request.Verbose {
		summary.Minimized = f.particulars()
	}
	story := s.storyOf(f)
	summary.Failure += story.text
	if err := s.redraw(f, story.run, summary); err != nil {
		summary.Next = append(summary.Next, fmt.Sprintf("diagram: the steps are not drawn: %v", err))
	}
	f.Summary = harness.Report(summary)
	return nil
}

// A story is the part of a summary that depends only on the minimized run.
type story struct {
	outcome *search.Outcome
	run     *timeline.Run
	text    string // has a leading newline
}

// storyOf returns the story of a finding's best run. It tells each run only once.
func (s *swarm) storyOf(f *finding) *story {
	if f.story != nil && f.story.outcome == f.Best.Outcome {
		return f.story
	}
	run := s.timeline(f, s.newWatcher)
	if s.request.Verbose {
		s.logAtOnce(strings.Join(s.transcript(f, run), "\n"))
	}
	// Choosing the steps runs handlers in states that never occurred. That may end the process, so it comes after a line from
	// which the user can go on.
	if run.Repeats() {
		s.warnOfRepeating(f)
	}
	text := settingsLine(attemptOf(f.Best.Outcome)) + "\n" + strings.Join(run.Lines(), "\n")
	f.story = &story{outcome: f.Best.Outcome, run: run, text: text}
	return f.story
}

// logAtOnce prints a text where it survives an exit of the process, which the log of a test does not.
func (s *swarm) logAtOnce(text string) {
	line := s.driver.Progress
	if line == nil { // a wrapper of the test may need standard output for itself
		s.t.Logf("%s", text)
		return
	}
	line.Print(line.Out, fmt.Sprintf("%s: %s\n", s.t.Name(), text))
}

// warnOfRepeating prints the line that a user needs if a repeated handler ends the process before the report. In a
// search, the announcement of the first failure has that warning, and the replay of its seed leads here.
func (s *swarm) warnOfRepeating(f *finding) {
	line := s.driver.Progress
	if line == nil || f.Bug != nil && !s.request.OneSeed {
		return
	}
	text := fmt.Sprintf("now repeating handlers of seed %d in states that never occurred", f.Seed)
	if symptom := attemptOf(f.Run.Outcome).symptoms()[0]; !line.HasPrinted(symptom.Identity()) {
		text = symptom.Describe() + "; " + text
	}
	if f.Repro != "" {
		text += "; saved: " + f.Repro
	}
	s.logAtOnce(text)
}

// particulars returns the lines that a summary does without: the work of minimizing, and the end of the minimized run.
func (f *finding) particulars() string {
	res := attemptOf(f.Best.Outcome).res
	text := fmt.Sprintf("event %d, virtual time %v, digest %016x\n", res.Records, res.Now, res.Digest)
	if r := f.Reduction(); !f.IsSaved && r.Before != (search.Size{}) {
		return r.String() + text
	}
	return text
}

// heading returns the seed, how many seeds have failed, and the failure of the minimized run.
func (s *swarm) heading(f *finding) string {
	best := attemptOf(f.Best.Outcome)
	start := fmt.Sprintf("seed %d (%s):", f.Seed, f.Rate)
	firstLine, _, _ := strings.Cut(best.violation(), "\n")
	rest := strings.TrimPrefix(best.violation(), firstLine) // it may be a stack or a table, which must not be wrapped
	switch {
	case f.Rate == "":
		return timeline.Wrap(fmt.Sprintf("seed %d: %s", best.res.Seed, firstLine)) + rest
	case !prose.AtMost(timeline.Width)(start + " " + firstLine):
		return start + "\n" + timeline.Wrap(firstLine) + rest
	}
	return start + " " + best.violation()
}

// transcript returns every step of a finding's timeline, also those of the lower layers.
func (s *swarm) transcript(f *finding, run *timeline.Run) []string {
	if run.Watcher.HasFolded() {
		run = s.unfoldedTimeline(f, s.newWatcher)
	}
	return run.Transcript()
}

func (s *swarm) newWatcher(from, last uint64) *timeline.Watcher {
	if s.noReruns {
		return timeline.NewPassiveWatcher(from, last)
	}
	return timeline.NewWatcher(from, last)
}

// timeline repeats the minimized run of a finding. If that fails, the result has no lines.
func (s *swarm) timeline(f *finding, newWatcher func(from, last uint64) *timeline.Watcher) *timeline.Run {
	return s.unfoldedTimeline(f, func(from, last uint64) *timeline.Watcher {
		watcher := newWatcher(from, last)
		watcher.FoldLowerLayers(attemptOf(f.Best.Outcome).res, s.properties)
		return watcher
	})
}

// unfoldedTimeline is like timeline, but does not ask the watcher to leave out lower layers.
func (s *swarm) unfoldedTimeline(f *finding, newWatcher func(from, last uint64) *timeline.Watcher) *timeline.Run {
	failed := f.Best
	a := attemptOf(failed.Outcome)
	var last uint64
	if a.res.Verdict >= sim.Violation {
		last = a.res.Records
	}
	watcher := newWatcher(a.res.Records-min(a.res.Records, timelineEvents), last)
	recorded, err := s.record(failed, timelineEvents, watch{observers: []sim.Observer{watcher}, properties: []sim.Property{watcher.Property()}})
	if err != nil {
		return &timeline.Run{Trace: &trace.Trace{}} // the line about the diagram has the error
	}
	run := &timeline.Run{
		Trace:     recorded,
		Watcher:   watcher,
		Faults:    a.faults,
		Minimized: f.IsSaved || f.IsFinished,
		Failure:   a.headline(),
		Last:      last,
		Panic:     timeline.PanicOf(a.res),
		Stalled:   a.res.Verdict == sim.Liveness,
		End:       a.res.Now,
	}
	run.Repeat = func(p sim.Property) bool {
		_, err := s.record(failed, 1, watch{properties: []sim.Property{p}})
		return err == nil // without the run, a step loses only its mark
	}
	run.Passes = func(change sim.Observer) bool { return s.passesWith(failed, change) }
	for _, m := range a.messageFaults {
		run.MessageFaults = append(run.MessageFaults, m.Name)
	}
	run.More = conditionLines(failed)
	if f.reordered && run.Last > 0 { // the last ones before a liveness failure are long after its cause
		run.More = append(run.More, run.Overtakings()...)
	}
	return run
}

// passesWith reports whether a failing run passes once an observer changes it.
func (s *swarm) passesWith(failed search.Run, change sim.Observer) bool {
	const share = 4 // as in record
	ctx, cancel := harness.WithinTimeout(context.Background(), s.t, share)
	defer cancel()
	w := watch{ctx: ctx, strict: attemptOf(failed.Outcome).strict, observers: []sim.Observer{change}}
	a, err := s.execute(failed.Trial, w)
	return err == nil && !a.failed()
}

// timelineEvents is the number of events before a failure that its timeline covers.
const timelineEvents = 200_000
