package triage

import (
	"context"
	"slices"

	"lightcone/internal/search"
	"lightcone/internal/search/pool"
	"lightcone/sim"
)

// Rerun adds the seeds of a tally that starts at the seed first, with the same result as Add for each. It runs the seeds
// that it needs again, except those with one of the slow symptoms. Once the context is canceled, it adds only symptoms.
func (t *Triage) Rerun(ctx context.Context, tally *search.Tally, first uint64, trial func(seed uint64) search.Trial, slow []string) error {
	describe := func(s tallied) search.Run {
		r := search.Run{Trial: trial(s.seed), Outcome: &search.Outcome{}}
		r.Outcome.SetSymptoms(s.symptoms...)
		ctx := ctx
		if slices.ContainsFunc(s.symptoms, t.known.Has) { // a lack of time must not turn a known failure into a new one
			ctx = context.WithoutCancel(ctx)
		}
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
		if _, err := t.Add(ctx, RunOf(r)); err != nil {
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
	counts := map[string]int{}
	for _, f := range tally.Failures {
		counts[f.String()]++
		s := failing[f.Seed]
		s.seed = f.Seed
		s.symptoms = append(s.symptoms, f.Symptom)
		s.needed = s.needed || t.known.Has(f.Symptom) || counts[f.String()] <= t.limits.Failures
		failing[f.Seed] = s
	}
	passes := 0
	for i := range tally.Runs {
		switch s, failed := failing[first+i]; {
		case failed && s.symptoms[0].Verdict != sim.Nondeterminism:
			seeds = append(seeds, s)
		case !failed && passes < t.limits.Passes:
			seeds = append(seeds, tallied{seed: first + i, needed: true})
			passes++
		}
	}
	return seeds
}
