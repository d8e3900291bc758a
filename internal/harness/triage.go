package harness

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/prose"
	"lightcone/internal/search"
	"lightcone/internal/search/known"
	"lightcone/internal/search/pool"
	"lightcone/internal/search/triage"
	"lightcone/sim"
)

// limits bounds the runs whose facts are compared, since [Triage.Rerun] must repeat them.
var limits = triage.Limits{Passes: 300, Failures: 100}

// Triage adds to triage.Triage what only a Go test needs: its flags, its report, and runs that were made elsewhere.
type Triage struct {
	*triage.Triage
	search *search.Search
	test   string
	known  *known.List
	output string // the file of -sim.write-known, or ""

	// SaveSighting writes the repro of a sighting, and returns the flag that runs it, or "". It may be nil.
	SaveSighting func(triage.Sighting) string
}

// NewTriage returns a Triage without runs.
func NewTriage(s *search.Search, test string, r Request) *Triage {
	list := r.Known.For(test)
	return &Triage{Triage: triage.New(s, list, &known.Matches{}, limits), search: s, test: test, known: list, output: r.WriteKnown}
}

// Excuses reports whether all failures of a run outside the hunt are known, and counts those that are.
func (t *Triage) Excuses(ctx context.Context, r search.Run) (bool, error) {
	fresh, err := t.Unknown(ctx, triage.RunOf(r))
	return err == nil && len(fresh) == 0, err
}

// AddRun adds the run of the next seed, and reports whether it has a failure that is not known.
func (t *Triage) AddRun(ctx context.Context, r search.Run) (isNew bool, err error) {
	fresh, err := t.Add(ctx, triage.RunOf(r))
	return len(fresh) > 0, err
}

// Rerun adds the seeds of a tally that starts at the seed first, with the same result as AddRun for each. It runs the seeds
// that it needs again, except those with one of the slow symptoms. Once the context is canceled, it adds only symptoms.
func (t *Triage) Rerun(ctx context.Context, tally *search.Tally, first uint64, trial func(seed uint64) search.Trial, slow []string) error {
	describe := func(s tallied) search.Run {
		r := search.Run{Trial: trial(s.seed), Outcome: &search.Outcome{}}
		r.Outcome.SetSymptoms(s.symptoms...)
		if !s.needed || slices.ContainsFunc(slow, r.Outcome.Shows) || ctx.Err() != nil {
			return r
		}
		// If the rerun differs, the tally stands. Reporting the failure reveals the nondeterminism.
		if o, err := t.search.System.Run(ctx, r.Trial); err == nil && o.Symptom == r.Outcome.Symptom {
			r.Outcome = o
		}
		return r
	}
	for r := range pool.InOrder(t.search.Workers, slices.Values(t.seedsOf(tally, first)), describe) {
		if _, err := t.AddRun(ctx, r); err != nil {
			return err
		}
	}
	return nil
}

// tallied is what a tally says about a seed.
type tallied struct {
	seed     uint64
	symptoms []search.Symptom
	needed   bool // its facts matter
}

// seedsOf returns a tally's failing seeds and its first passing seeds, in order.
func (t *Triage) seedsOf(tally *search.Tally, first uint64) (seeds []tallied) {
	failing := map[uint64]tallied{}
	counts := map[search.Symptom]int{}
	for _, f := range tally.Failures {
		f.Message = ""
		counts[f.Symptom]++
		s := failing[f.Seed]
		s.seed = f.Seed
		s.symptoms = append(s.symptoms, f.Symptom)
		s.needed = s.needed || t.known.Has(f.Symptom) || counts[f.Symptom] <= limits.Failures
		failing[f.Seed] = s
	}
	passes := 0
	for i := range tally.Runs {
		switch s, failed := failing[first+i]; {
		case failed && s.symptoms[0].Verdict != sim.Nondeterminism:
			seeds = append(seeds, s)
		case !failed && passes < limits.Passes:
			seeds = append(seeds, tallied{seed: first + i, needed: true})
			passes++
		}
	}
	return seeds
}

// Failed returns the number of runs with a failure that is not known.
func (t *Triage) Failed() int { return len(search.SeedsOf(t.Failures())) }

// KnownText lists the test's known failures with their counts, and the entries that matched nothing. It may be "".
func (t *Triage) KnownText() string { return strings.TrimSpace(t.Triage.KnownText()) }

// Conclude returns a test's report: the groups if there are several, some summaries, and the failing seeds. It also obeys
// -sim.write-known. repro is as for search.BugsText.
func (t *Triage) Conclude(bugs []*search.Bug, runs uint64, repro func(*search.Bug) string, summaries string) string {
	text := t.frame(bugs, runs, repro, summaries)
	if t.output != "" {
		text += "\n    " + t.writeKnown(bugs, runs)
	}
	return text
}

// AddedLines returns how many lines Conclude adds to the summaries.
func (t *Triage) AddedLines(bugs []*search.Bug, runs uint64, repro func(*search.Bug) string) int {
	return strings.Count(t.frame(bugs, runs, repro, ""), "\n")
}

// frame puts the groups before some summaries, and the sightings and the failing seeds after them.
func (t *Triage) frame(bugs []*search.Bug, runs uint64, repro func(*search.Bug) string, summaries string) string {
	text := summaries
	if len(bugs) > 1 {
		text = search.BugsText(bugs, repro) + text
	}
	sightings := t.Sightings()
	save := func(i int) string {
		if t.SaveSighting == nil {
			return ""
		}
		return t.SaveSighting(sightings[i])
	}
	for line := range strings.Lines(triage.SightingsText(sightings, save)) {
		text += "\n    " + strings.TrimSpace(line)
	}
	if runs > 1 {
		text += "\n    " + search.FailedSeeds(t.Failures(), runs)
		if len(bugs) == 1 && bugs[0].Needs != "" {
			text += "; needs " + string(bugs[0].Needs)
		}
	}
	return text
}

func (t *Triage) writeKnown(bugs []*search.Bug, runs uint64) string {
	added, err := t.WriteKnown(t.output, t.test, bugs, int(runs))
	if err != nil {
		return fmt.Sprint("cannot write the known failures: ", err)
	}
	return fmt.Sprintf("added %s to %s; give each a reason, and pass the file to -sim.known", prose.Count(added, "known failure"), t.output)
}

// keptRuns is the most runs in each step of a kept case. It is no time, so that the result does not depend on the machine.
const keptRuns = 20

// RecheckKept looks for the failure of a kept case in a few more runs, since any edit may make the exact run miss a bug that
// is back. It returns nil unless it finds that failure, and the failure is not known.
func (t *Triage) RecheckKept(ctx context.Context, r *search.Recurrence, steps []search.Step) (*search.Rechecked, error) {
	c, err := t.search.Recheck(ctx, r, steps, search.Effort{Runs: keptRuns})
	if err != nil || c.Found == nil {
		return nil, err
	}
	if excused, err := t.Excuses(ctx, c.Found.Run); excused || err != nil {
		return nil, err
	}
	return c, nil
}

// Earliest returns the bug with the lowest failing seed, among the safety failures if there are any. Running more seeds rarely
// changes it.
func Earliest(bugs []*search.Bug) *search.Bug {
	earliest := bugs[0] // safety failures come first
	for _, b := range bugs {
		own, other := b.Failures[0], earliest.Failures[0]
		if own.IsSafety() == other.IsSafety() && own.Seed < other.Seed {
			earliest = b
		}
	}
	return earliest
}

// Simplest returns the failure with the fewest faults among those that are as typical of a bug as its example.
func Simplest(b *search.Bug) search.Failure {
	best := b.Example()
	faults := func(f search.Failure) int { return len(search.Outages(f.Trial.Faults)) }
	for _, f := range b.Failures {
		typical := b.IsTypical(f)
		if b.Needs == search.NoFault {
			typical = f.Facts != nil && faults(f) == 0
		}
		if typical && faults(f) < faults(best) {
			best = f
		}
	}
	return best
}
