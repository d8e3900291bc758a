package hunt

import (
	"cmp"
	"context"
	"errors"

	"lightcone/experiments/result"
	"lightcone/internal/search"
	"lightcone/internal/search/driver"
	"lightcone/internal/search/restage"
	"lightcone/internal/text/progress"
	"lightcone/internal/text/prose"
)

// Driver returns the steps with which the command and package hunttest explain the hunt. They also set t.Bugs. The
// Detail of a finding is its *[Shrunk], or nil if there was no time to minimize it. The first finding is the hunt's first
// failure, whose story the caller tells with report.
func (t *Triage) Driver(h Shrinker, line *progress.Line, report func(context.Context, *driver.Finding) error) (*driver.Driver, driver.Search) {
	failures := &t.hunted.failures
	h.triage = failures.Triage
	h.line = line
	d := &driver.Driver{Name: t.hunted.Scenario.Name, Triage: failures.Triage, Progress: line}
	d.Minimize = func(ctx context.Context, f *driver.Finding) error {
		own := h.WithContext(ctx)
		if line != nil && f.Name != firstName { // an interrupt reports the best run of the first failure
			own.Progress = nil
		}
		shrunk, err := t.minimize(own, f)
		if shrunk != nil {
			f.Detail = shrunk
		}
		return err
	}
	d.Measure = func(ctx context.Context, f *driver.Finding) error {
		shrunk, isMinimized := f.Detail.(*Shrunk)
		if !isMinimized {
			return nil
		}
		own := h.WithContext(ctx)
		own.origin = shrunk.Outcome.Hunt
		return t.measure(own, f.Bug, shrunk)
	}
	d.Report = func(ctx context.Context, f *driver.Finding) error {
		if f.Name == firstName {
			return report(ctx, f)
		}
		t.addFiles(f)
		return nil
	}
	group := func(ctx context.Context) (bugs []*search.Bug, err error) {
		failures.search.Progress = line
		t.Bugs, err = failures.bugs(ctx)
		return t.Bugs, errors.Join(err, t.AddRepros(h.Execution))
	}
	return d, driver.Search{Runs: uint64(t.hunted.Total()), Group: group, Choose: t.findings, Repro: func(*search.Bug) string { return "" }}
}

// GroupBySymptom can replace the Group of [Triage.Driver] if the hunt has a single failure. It runs nothing, and so does not tell
// which faults the failure needs.
func (t *Triage) GroupBySymptom(context.Context) ([]*search.Bug, error) {
	t.Bugs = t.hunted.failures.BugsWithoutRuns()
	return t.Bugs, nil
}

// firstName is the name of the repro of a hunt's first failure.
const firstName = "repro"

// IsFirst reports whether a finding of [Triage.Driver] is the hunt's first failure.
func IsFirst(f *driver.Finding) bool { return f.Name == firstName }

func (t *Triage) firstFinding() *driver.Finding {
	return &driver.Finding{Bug: t.firstBug(), Seed: t.hunted.Failures[0].Seed, Name: firstName}
}

func (t *Triage) otherFinding(b *search.Bug) *driver.Finding {
	return &driver.Finding{Bug: b, Seed: b.Example().Seed, Name: t.fileName(b)}
}

func (t *Triage) findings([]*search.Bug) []*driver.Finding {
	all := []*driver.Finding{t.firstFinding()}
	for _, b := range t.Others() {
		all = append(all, t.otherFinding(b))
	}
	return all
}

// examine takes the steps for a single finding.
func (t *Triage) examine(h Shrinker, f *driver.Finding) (*Shrunk, error) {
	d, _ := t.Driver(h, nil, func(context.Context, *driver.Finding) error { return nil })
	d.Examine(h.context(), f)
	shrunk, isMinimized := f.Detail.(*Shrunk)
	if !isMinimized {
		return nil, cmp.Or(f.Err, h.context().Err(), context.DeadlineExceeded)
	}
	return shrunk, f.Err
}

func (t *Triage) minimize(h Shrinker, f *driver.Finding) (*Shrunk, error) {
	h.bug = f.Bug
	if _, differs := t.hunted.Nondeterministic(); differs || f.Name == firstName { // Shrink refuses runs that differ
		h.origin = t.originOf(f.Bug, t.hunted.Failures[0])
		return h.Shrink(t.hunted)
	}
	failure := t.example(f.Bug)
	h.origin = t.originOf(f.Bug, failure)
	h.Most = min(cmp.Or(h.Most, otherShrinkRuns), otherShrinkRuns)
	h.Execution.Record = t.hunted.Scenario.System() == nil // the summary takes a protocol's steps from the trace
	trial, err := t.hunted.trialOf(failure)
	if err != nil {
		return nil, err
	}
	return h.shrink(trial, failure, restage.Stage.Minimize)
}

// addFiles replaces the repro of a further group with a minimized one, and adds its failure summary.
func (t *Triage) addFiles(f *driver.Finding) {
	if shrunk, isMinimized := f.Detail.(*Shrunk); isMinimized {
		shrunk.selectMessageFaults()
		t.files[f.Bug] = []result.File{
			{Name: f.Name + ".json", Data: shrunk.Outcome.Repro().JSON()},
			{Name: f.Name + ".txt", Data: []byte(shrunk.Story())},
		}
	}
}

// Announce shows the progress of a hunt, and its first failure at once. It is for [Hunt.Progress].
func (d *Hunted) Announce(line *progress.Line) {
	steps := driver.Driver{Name: d.Scenario.Name, Progress: line}
	if all := d.failures.Failures(); len(d.Failures) == 1 && all[0].Seed == d.Last {
		steps.Announce(all[0])
	}
	steps.Step("running seeds: %s, %d failed", prose.Count(d.Total(), "run"), len(d.Failures))
}
