package mutate

import (
	"cmp"
	"slices"

	"lightcone/internal/search/mutant"
)

// Shown is the most findings that an audit has.
const Shown = 5

// A Finding is a group of mutants that one new property or fault would probably catch.
type Finding struct {
	Example *Result
	Others  []*Result
}

// effect returns nil for a mutant that belongs to no finding.
func (r *Result) effect() *mutant.Effect {
	switch {
	case r.Verdict == NeverRan:
		return &mutant.Effect{Rank: mutant.NeverRuns}
	case r.Verdict == Unnoticed && r.Effect.Rank != mutant.Internal:
		return r.Effect
	}
	return nil
}

// findings groups the mutants that deserve a look, and returns the worst groups first. With onlyConfirmed, it leaves out each
// group whose example has not passed the whole hunts.
func findings(results []*Result, onlyConfirmed bool) (all []*Finding) {
	sorted := slices.DeleteFunc(slices.Clone(results), func(r *Result) bool { return r.effect() == nil })
	slices.SortStableFunc(sorted, func(a, b *Result) int {
		return cmp.Or(cmp.Compare(a.effect().Rank, b.effect().Rank), cmp.Compare(b.effect().Strength, a.effect().Strength))
	})
	for _, r := range sorted {
		isAlike := func(f *Finding) bool {
			return f.Example.effect().Rank == r.effect().Rank && f.Example.effect().Kind == r.effect().Kind
		}
		if i := slices.IndexFunc(all, isAlike); i >= 0 {
			all[i].Others = append(all[i].Others, r)
		} else {
			all = append(all, &Finding{Example: r})
		}
	}
	all = slices.DeleteFunc(all, func(f *Finding) bool {
		return onlyConfirmed && f.Example.Verdict == Unnoticed && !f.Example.IsConfirmed
	})
	return all[:min(len(all), Shown)]
}
