// Package driver takes a failure to a verdict, in the same steps for every way to run code. [Driver.Explain] explains the
// failures of a search, [Driver.Confirm] confirms a fix, and [Driver.CheckKept] checks a kept case.
//
// The context of each call is its budget, and an interrupt cancels it. The driver divides the time among its steps, and
// reports what it has once the context ends.
package driver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"lightcone/internal/search"
	"lightcone/internal/search/triage"
	"lightcone/internal/text/progress"
)

// Driver holds what one way to run code supplies.
type Driver struct {
	Name     string         // of the test or the scenario
	Triage   *triage.Triage // has the runs of the search, if there was one, and the known failures
	Progress *progress.Line // may be nil

	// IsBrief is for a report that follows soon, and is about another, smaller run. The announcement of a failure then lacks the
	// values of its run, and warns of repeated handlers. The rate lists no seeds.
	IsBrief bool
	// Replay returns the command that replays a seed. If a brief announcement is not soon followed by the end of Progress, the
	// values of its run and this command follow. It must be set with IsBrief.
	Replay func(seed uint64) string

	// Minimize makes the run of a finding smaller, and Measure adds the rates of fresh seeds to its Recurrence. If the
	// context ends, they keep what they have so far. Either may be nil.
	Minimize func(context.Context, *Finding) error
	Measure  func(context.Context, *Finding) error
	// Summarize is called between those two steps, so that a summary need not wait for the rate. It may be nil.
	Summarize func(context.Context, *Finding) error
	// Report tells the story of a finding, and writes its files. It is called even if the context has ended.
	Report func(context.Context, *Finding) error
	// Save writes the repro of a finding as it is, without any run. It may be nil if the caller does that.
	Save func(*Finding)
}

// Finding is a failure on its way to a report.
type Finding struct {
	Seed       uint64
	Bug        *search.Bug    // the group of a search that the finding stands for, or nil
	Run        search.Run     // set by the driver if there is no Bug
	Symptom    search.Symptom // the failure of that run
	Recurrence *search.Recurrence
	Name       string // of its files; see Stem
	IsSaved    bool   // the run is that of a repro or a kept case, and needs no new file
	Rate       string // says which seeds have failed; it follows the summary, unless the summary includes it

	// The way to run code sets these.
	Summary string
	Repro   string // the file or the flag that repeats the run
	Detail  any

	Err      error // why there is no summary
	CutShort bool  // minimizing or measuring has run out of time
}

// findingOf returns the finding for one failure of a run.
func findingOf(run search.Run, s search.Symptom, name string) *Finding {
	return &Finding{Seed: run.Trial.Seed, Run: run, Symptom: s, Recurrence: &search.Recurrence{Failure: s.Identity()}, Name: name}
}

// Stem returns the name of the finding's files, without an extension.
func (f *Finding) Stem() string { return cmp.Or(f.Name, fmt.Sprint("seed-", f.Seed)) }

// Text returns the summary, or the reason why there is none.
func (f *Finding) Text() string {
	if f.Err != nil {
		return f.Err.Error()
	}
	return f.Summary
}

// FreePath returns the first of path, path-2, path-3 and so on that is free. One seed may have several failures, at once or
// after an edit, and the files of one must not replace those of another.
func FreePath(path string, isFree func(path string) bool) string {
	free := path
	for n := 2; !isFree(free); n++ {
		free = fmt.Sprint(path, "-", n)
	}
	return free
}

// reportWait is how long a brief announcement waits for its report. Most reports are ready sooner, and then stand alone.
const reportWait = 3 * time.Second

// Announce prints the first failure with each identity at once, since the report may take minutes or be cut off.
func (d *Driver) Announce(fresh ...search.Failure) {
	for _, f := range fresh {
		start := fmt.Sprintf("%s: seed %d failed: ", d.Name, f.Seed)
		if !d.IsBrief {
			d.Progress.PrintOnce(f.Identity(), start+f.Describe())
			continue
		}
		if d.Progress.PrintOnce(f.Identity(), start+f.Title()+"; minimizing, which may run handlers in states that never occurred") {
			d.Progress.PrintLater(reportWait, start+f.Describe()+"\n    replay: "+d.Replay(f.Seed))
		}
	}
}

// previewWait is how long a summary waits for the rest of its report.
const previewWait = time.Second

// Preview minimizes a finding, and prints its summary while the caller measures its rate. A report that follows at once
// stands alone.
func (d *Driver) Preview(ctx context.Context, f *Finding, summary func(context.Context) string) {
	minimizing, cancel := search.Share(ctx, minimizingShare)
	defer cancel()
	d.try(minimizing, f, minimizingStep, d.Minimize)
	if f.Err == nil && d.Progress != nil {
		text := strings.ReplaceAll(summary(ctx), "\n", "\n    ")
		d.Progress.Withdraw() // the summary takes the place of the announcement's values
		d.Progress.PrintLater(previewWait, d.Name+": "+text)
	}
}

// Step names the work that begins, for the line of progress.
func (d *Driver) Step(format string, args ...any) {
	d.Progress.Set("%s: %s", d.Name, fmt.Sprintf(format, args...))
}

// These are the shares of a finding's remaining time that go to its first steps. Without rates, its repro could confirm no fix.
const (
	minimizingShare  = 0.6
	summarizingShare = 0.5
)

// Examine minimizes, measures and reports one finding.
func (d *Driver) Examine(ctx context.Context, f *Finding) {
	d.reduce(ctx, f)
	d.report(ctx, f)
}

func (d *Driver) reduce(ctx context.Context, f *Finding) {
	minimizing, cancel := search.Share(ctx, minimizingShare)
	defer cancel()
	d.try(minimizing, f, minimizingStep, d.Minimize)
	summarizing, cancel := search.Share(ctx, summarizingShare)
	defer cancel()
	d.try(summarizing, f, explainingStep, d.Summarize)
	d.try(ctx, f, measuringStep, d.Measure)
}

// The names of the steps say that a failure has been found, since they may last long.
const (
	minimizingStep = "minimizing the failure of"
	explainingStep = "explaining the failure of"
	measuringStep  = "measuring the rate of the failure of"
)

// try takes a step that a report can do without, so running out of time is no error.
func (d *Driver) try(ctx context.Context, f *Finding, name string, step func(context.Context, *Finding) error) {
	if step == nil || f.Err != nil {
		return
	}
	d.Step("%s seed %d", name, f.Seed)
	if err := step(ctx, f); !errors.Is(err, ctx.Err()) {
		f.Err = err
	}
	f.CutShort = f.CutShort || ctx.Err() != nil
}

func (d *Driver) report(ctx context.Context, f *Finding) {
	if f.Err == nil && d.Report != nil {
		d.Step("%s seed %d", explainingStep, f.Seed)
		f.Err = d.Report(ctx, f)
	}
	d.Progress.Set("")
}

func (d *Driver) save(f *Finding) *Finding {
	if d.Save != nil {
		d.Save(f)
	}
	return f
}
