package hunt

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/release/origin"
	"lightcone/internal/search"
	"lightcone/sim"
)

// Triage holds a hunt's failures in groups that are probably one bug each, and a repro for each group.
type Triage struct {
	Bugs []*search.Bug // safety failures first, and then the largest

	hunted *Hunted
	files  map[*search.Bug][]result.File // the repro comes first
}

// Triage groups the failures of a finished hunt, which takes a few runs for each. If the context is canceled, it groups them
// by their symptoms alone.
func (d *Hunted) Triage(ctx context.Context) (*Triage, error) {
	bugs, err := d.failures.bugs(ctx)
	return &Triage{Bugs: bugs, hunted: d, files: map[*search.Bug][]result.File{}}, err
}

// BySymptom is like [Hunted.Triage], but runs nothing, and so does not tell which faults the failures need.
func (d *Hunted) BySymptom() *Triage {
	t := d.Ungrouped()
	t.Bugs = d.failures.BugsWithoutRuns()
	return t
}

// Ungrouped returns a Triage whose groups its [Triage.Driver] will fill in.
func (d *Hunted) Ungrouped() *Triage {
	return &Triage{hunted: d, files: map[*search.Bug][]result.File{}}
}

// ShrinkFirst is like [Shrinker.Shrink]. It also measures how often the failure recurs, and what the failing runs have in
// common.
func (t *Triage) ShrinkFirst(h Shrinker) (*Shrunk, error) {
	return t.examine(h, t.firstFinding())
}

// firstBug returns the group of the hunt's first failure.
func (t *Triage) firstBug() *search.Bug {
	return t.Bugs[slices.IndexFunc(t.Bugs, func(b *search.Bug) bool { return t.isFirstFailure(b.Failures[0]) })]
}

func (t *Triage) isFirstFailure(f search.Failure) bool {
	first := t.hunted.Failures[0]
	return f.Seed == first.Seed && f.Identity() == symptomOf(first.First).Identity()
}

// Each further group is minimized with a smaller budget than the first failure, and only a few are.
const (
	maxOthersShrunk = 3
	otherShrinkRuns = 300
)

// Others returns the groups that are worth minimizing besides that of the first failure.
func (t *Triage) Others() (others []*search.Bug) {
	for _, b := range t.Bugs {
		if !t.isFirst(b) && b.Parent == nil && b.Example().Facts != nil && len(others) < maxOthersShrunk {
			others = append(others, b)
		}
	}
	return others
}

// isFirst reports whether the hunt's first failure stands for a group.
func (t *Triage) isFirst(b *search.Bug) bool { return t.isFirstFailure(b.Example()) }

func (t *Triage) example(b *search.Bug) Failure {
	f := b.Example()
	return Failure{Seed: f.Seed, First: verdictWith(t.hunted.failures.runs[f.Seed].verdicts, f.Symptom)}
}

// AddRepros gives each group a repro that is not minimized. It runs nothing, so the repros exist even if no time is left.
func (t *Triage) AddRepros(scenario.Execution) error {
	for _, b := range t.Bugs[:min(len(t.Bugs), maxRepros)] {
		if repro := t.unminimized(b, t.example(b)); repro != nil && !t.isFirst(b) {
			t.files[b] = []result.File{{Name: t.fileName(b) + ".json", Data: repro.JSON()}}
		}
	}
	return nil
}

// FirstRepro returns the repro of the hunt's first failure, which is not minimized. It returns nil if that would not replay.
func (t *Triage) FirstRepro() *scenario.Repro {
	return t.unminimized(t.firstBug(), t.hunted.Failures[0])
}

func (t *Triage) unminimized(b *search.Bug, f Failure) *scenario.Repro {
	kept := t.hunted.failures.runs[f.Seed].repro
	if kept == nil || f.First.Verdict == sim.Nondeterminism {
		return nil
	}
	repro := *kept
	repro.Property = f.First.Name
	repro.Hunt = t.originOf(b, f)
	return &repro
}

func (t *Triage) fileName(b *search.Bug) string {
	return fmt.Sprint("group-", slices.Index(t.Bugs, b)+1)
}

// originOf describes how the hunt found a failure of a group.
func (t *Triage) originOf(b *search.Bug, f Failure) *origin.Hunt {
	d := t.hunted
	o := d.origin
	o.Check = f.First.Name
	o.Recurrence = d.failures.Recurrence(b, t.Bugs, uint64(d.Total()))
	if trial, err := d.trialOf(f); err == nil { // otherwise there will be no repro
		o.Sampled = settingsOf(trial).Set()
		o.Strain = int(settingsOf(trial).Strain())
		o.Style = settingsOf(trial).savedStyle()
		o.Liveness = needsWholeRun(trial, f.First)
	}
	return &o
}

// measure records in a minimized run how often its failure recurs. If the hunt has no evidence on the bug, as with a single
// failure, those runs provide it.
func (t *Triage) measure(h Shrinker, b *search.Bug, s *Shrunk) error {
	if h.Reruns == 0 || h.ctx.Err() != nil || b.Example().Facts == nil {
		return nil
	}
	// An interrupt may save an earlier result, which shares the origin.
	measured := *h.origin
	measured.Recurrence = h.origin.Recurrence.Clone()
	w, err := newWidening(t.hunted.Scenario, &measured, s.Outcome, h)
	if err != nil {
		return err
	}
	evidence, err := w.search.Measure(h.ctx, measured.Recurrence, w.exact.Outcome.Facts, w.freshSteps(), search.Reruns(h.Reruns))
	if err != nil {
		return err
	}
	if measured.Recurrence.IsRare() && !t.hunted.Scenario.IsExternal() { // runs of programs cost too much
		if !h.Brief {
			s.rest.measuringErr = t.measureRare(h, measured.Recurrence, s) // the failure is worth reporting in any case
		}
		s.rest.isRare = measured.Recurrence.IsRare()
	}
	s.Outcome.Hunt = &measured
	if b.Evidence == nil {
		b.Evidence = evidence
		s.rest.evidence = evidence
	}
	return nil
}

// Files returns the repros and summaries of the groups, other than those of the hunt's first failure.
func (t *Triage) Files() (files []result.File) {
	for _, b := range t.Bugs {
		files = append(files, t.files[b]...)
	}
	return files
}

// ResultFiles returns the files of a failure's directory, including some others. If shrunk is nil, the failure has only the
// repro r. If r is nil too, there are no files.
func ResultFiles(shrunk *Shrunk, r *scenario.Repro, others []result.File) ([]result.File, error) {
	if shrunk != nil {
		shrunk.Outcome.Files = append(shrunk.Outcome.Files, others...)
		return shrunk.ResultFiles()
	}
	if r == nil {
		return nil, nil
	}
	files := append([]result.File{{Name: "repro.json", Data: r.JSON()}}, others...)
	m := result.Manifest{Format: result.ManifestFormat, Version: r.Version, Scenario: r.Scenario, Seed: r.Seed, Set: r.Set, Digest: r.Digest}
	m.Files = result.Listing(files)
	return append(files, result.File{Name: result.ManifestName, Data: result.Indented(m)}), nil
}

// Repro returns the path of a group's repro in the hunt's directory, or "" if there is no repro or no directory.
func (t *Triage) Repro(b *search.Bug, dir string) string {
	switch {
	case dir == "":
	case t.isFirst(b):
		return filepath.Join(dir, "repro.json")
	case t.files[b] != nil:
		return filepath.Join(dir, t.files[b][0].Name)
	}
	return ""
}

// Text lists the groups. dir is as for Repro.
func (t *Triage) Text(dir string) string {
	return search.BugsText(t.Bugs, func(b *search.Bug) string { return t.Repro(b, dir) })
}

// Summary returns the JSON form of the groups. dir is as for Repro.
func (t *Triage) Summary(dir string) (groups []GroupSummary) {
	for _, b := range t.Bugs {
		groups = append(groups, GroupSummary{
			Failure:   b.Identity,
			Message:   b.Example().Message,
			Needs:     string(b.Needs),
			With:      b.With,
			Without:   b.Without,
			Seeds:     b.Seeds(),
			Evidence:  b.Evidence,
			RelatedTo: slices.Index(t.Bugs, b.Parent) + 1,
			Repro:     t.Repro(b, dir),
		})
	}
	return groups
}

// workPerRerun converts [Shrinker.Reruns] to the work that each step may spend on a rare failure. With the default, both
// steps together take a few CPU seconds.
const workPerRerun search.Work = 40_000

// measureRare continues a hunt whose failure is too rare for a fix to be confirmed, and adds the runs to r. The hunt's own
// results stay as they are.
func (t *Triage) measureRare(h Shrinker, r *search.Recurrence, s *Shrunk) error {
	continued := *h.origin
	continued.First = t.hunted.Last + 1
	w, err := newWidening(t.hunted.Scenario, &continued, s.Outcome, h)
	if err != nil {
		return err
	}
	firstUnused := search.FirstFreshSeed + uint64(r.RunsOf(search.SameSettings))
	withSameSettings := func(seed uint64) (search.Trial, error) { return w.trialWith(w.sampled, seed) }
	sameSettings := search.Step{Kind: search.SameSettings, Runs: w.search.From(firstUnused, withSameSettings)}

	// In a swarm, the failing run's settings usually expose the bug most often, so they go first in case time runs out.
	for _, step := range []search.Step{sameSettings, w.wholeHunt()} {
		if err := w.search.MeasureMore(h.ctx, r, step, search.Work(h.Reruns)*workPerRerun); err != nil {
			return err
		}
	}
	return nil
}
