// Package triage sorts the runs of a hunt into passes, known failures and bugs, for every way to run code.
package triage

import (
	"context"
	"slices"

	"lightcone/internal/search"
	"lightcone/internal/search/known"
)

// Limits bounds the runs whose facts a [Triage] keeps, and so its memory and the runs of grouping.
type Limits struct {
	Passes   int
	Failures int // of each identity
}

// Triage collects the runs of consecutive seeds. Each failure of a run is matched and grouped on its own.
type Triage struct {
	search  *search.Search
	known   *known.List
	matches *known.Matches
	limits  Limits

	first, last uint64 // the seeds so far
	started     bool

	passing  search.Census
	failures []search.Failure     // those that are not known, in seed order
	counts   map[string]int       // of those failures, by identity
	covered  map[*known.Entry]int // the seeds that each entry has matched

	sightings sightings
}

// New returns a Triage without runs. The search must be able to run the trials of the failures. The list may be nil. Several
// values of Triage may count in the same matches.
func New(s *search.Search, list *known.List, matches *known.Matches, l Limits) *Triage {
	return &Triage{
		search:  s,
		known:   list,
		matches: matches,
		limits:  l,
		counts:  map[string]int{},
		covered: map[*known.Entry]int{},
	}
}

// Run is what a Triage needs of a run.
type Run struct {
	Seed     uint64
	Facts    search.Facts // of a run that has passed; may be nil
	Failures []search.Failure

	entries map[int]*known.Entry // by index in Failures
}

// RunOf returns the record of a run whose trial has the hunt's seed.
func RunOf(r search.Run) *Run {
	return &Run{Seed: r.Trial.Seed, Facts: r.Outcome.Facts, Failures: search.FailuresOf(r.Trial.Seed, r)}
}

// MayBeKnown reports whether [Triage.Match] could find an entry for a run.
func (t *Triage) MayBeKnown(r *Run) bool {
	return slices.ContainsFunc(r.Failures, func(f search.Failure) bool { return t.known.Has(f.Symptom) })
}

// Match looks up the failures of a run in the known failures, which may take a few runs. It does not change the Triage.
func (t *Triage) Match(ctx context.Context, r *Run) error {
	if len(r.Failures) == 0 {
		return nil
	}
	ctx = context.WithoutCancel(ctx) // an interrupt must not turn a known failure into a new one
	r.entries = map[int]*known.Entry{}
	for i, f := range r.Failures {
		entry, err := t.known.Match(ctx, t.search, f)
		if err != nil {
			return err
		}
		r.entries[i] = entry
	}
	return nil
}

// Record adds a run after [Triage.Match], and returns its failures that are not known.
func (t *Triage) Record(r *Run) (fresh []search.Failure) {
	if !t.started {
		t.first = r.Seed
		t.started = true
	}
	t.last = max(t.last, r.Seed)
	if len(r.Failures) == 0 && t.passing.Runs < t.limits.Passes {
		t.passing.Add(r.Facts)
	}
	for i, f := range r.Failures {
		if entry := r.entries[i]; entry != nil {
			t.covered[entry]++
			t.matches.SetExample(entry, f.Symptom)
			if t.matches.Add(entry, search.Count{Failed: t.covered[entry], Runs: t.Runs()}) {
				continue
			}
		}
		t.counts[f.Identity()]++
		if !t.IsKept(f) {
			f = search.Failure{Seed: f.Seed, Symptom: f.Symptom}
		}
		t.failures = append(t.failures, f)
		fresh = append(fresh, f)
	}
	return fresh
}

// IsKept reports whether there was room for the facts and the trial of a failure that has just been recorded.
func (t *Triage) IsKept(f search.Failure) bool { return t.counts[f.Identity()] <= t.limits.Failures }

// Add matches and records the run of the next seed.
func (t *Triage) Add(ctx context.Context, r *Run) (fresh []search.Failure, err error) {
	if err := t.Match(ctx, r); err != nil {
		return nil, err
	}
	return t.Record(r), nil
}

// Applies reports whether an entry that matches a failure may excuse it.
type Applies func(search.Run, search.Symptom, *known.Entry) bool

// Unknown returns those of some failures that are not known, for a run outside the hunt, such as that of a kept case. It
// counts the others as matches.
func (t *Triage) Unknown(ctx context.Context, run search.Run, failures []search.Symptom, applies Applies) (fresh []search.Symptom, err error) {
	for _, s := range failures {
		entry, err := t.known.Match(ctx, t.search, search.FailureOf(run.Trial.Seed, run, s))
		if err != nil {
			return nil, err
		}
		if entry == nil || !applies(run, s, entry) || !t.matches.Add(entry, search.Count{}) {
			fresh = append(fresh, s)
			continue
		}
		t.matches.SetExample(entry, s)
	}
	return fresh, nil
}

// Runs returns the number of seeds so far. A caller may leave out passing ones between the first and the last.
func (t *Triage) Runs() int {
	if !t.started {
		return 0
	}
	return int(t.last-t.first) + 1
}

// Failures returns the failures that are not known, in seed order. The caller may replace one.
func (t *Triage) Failures() []search.Failure { return t.failures }

// Failed returns the number of runs with a failure that is not known.
func (t *Triage) Failed() int { return len(search.SeedsOf(t.Failures())) }

// Identities returns the number of identities among those failures.
func (t *Triage) Identities() int { return len(t.counts) }

// Bugs groups the failures that are not known. See search.Search.Bugs.
func (t *Triage) Bugs(ctx context.Context) ([]*search.Bug, error) {
	return t.search.Bugs(ctx, t.failures, &t.passing)
}

// BugsWithoutRuns is like Bugs, but does not divide failures by the faults that they need, and so runs nothing.
func (t *Triage) BugsWithoutRuns() []*search.Bug {
	return search.BugsWithoutRuns(t.failures, &t.passing)
}

// Recurrence is like the method of search.Bug, and also tells the bug from the known failures.
func (t *Triage) Recurrence(b *search.Bug, all []*search.Bug, runs uint64) *search.Recurrence {
	r := b.Recurrence(all, int(runs))
	if t.known == nil {
		return r
	}
	for _, e := range t.known.Entries {
		if t.matches.Runs(e) == 0 {
			continue
		}
		r.SetApart(b, e.Failure, e.Needs, t.matches.Runs(e))
		with := e.Distinction().With
		if e.Failure != b.Identity || len(with) == 0 {
			continue
		}
		// The bug may be the entry's own failure, once that has outgrown its rate, or share the entry's clue.
		own := search.Distinction{With: with[len(with)-1:]}
		if !slices.ContainsFunc(b.Failures, func(f search.Failure) bool { return own.Fits(f.Facts) }) {
			r.Without = slices.Concat(r.Without, own.With)
		}
	}
	return r
}

// KnownText lists the known failures with their counts, and the entries that matched nothing. It may be "".
func (t *Triage) KnownText() string { return t.matches.Report(t.known) }

// KnownLines returns the two parts of KnownText. See known.Matches.Lines.
func (t *Triage) KnownLines() (matched string, unused []string) { return t.matches.Lines(t.known) }

// WriteKnown adds bugs to a list of known failures. See known.Matches.Append.
func (t *Triage) WriteKnown(file, test string, bugs []*search.Bug, runs int) (changed int, err error) {
	return t.matches.Append(file, test, bugs, runs)
}
