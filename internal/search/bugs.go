package search

import (
	"context"
	"slices"
	"sort"
)

// Bug is a group of failures that have one symptom and need one class of faults. It is a good guess at one bug.
type Bug struct {
	Identity string
	// Needs is the class of faults without which each of the runs passes, or NoFault. It is empty if no single class is.
	Needs Class
	// Rank is the bug's position among those with its identity. The runs of a later one still fail without the faults that
	// the earlier ones need.
	Rank     int
	Failures []Failure // in seed order
	Evidence []Clue

	// Parent is a larger bug that seems to have the same cause, or nil. The first clue then says why.
	Parent *Bug

	example *Failure // is known to need no fault; may be nil
	failing Census
}

// Bugs groups failures, and compares each group with the passing runs. The largest group comes first, and each is followed
// by those that seem to share its cause. It takes a few runs for each failure.
//
// If the context is canceled, the remaining failures are grouped by their symptoms alone.
func (s *Search) Bugs(ctx context.Context, failures []Failure, passing *Census) ([]*Bug, error) {
	var identities []string
	byIdentity := map[string][]Failure{}
	for _, f := range failures {
		if byIdentity[f.Identity] == nil {
			identities = append(identities, f.Identity)
		}
		byIdentity[f.Identity] = append(byIdentity[f.Identity], f)
	}
	var all []*Bug
	for _, identity := range identities {
		bugs, err := s.split(ctx, byIdentity[identity])
		if ctx.Err() != nil {
			bugs = []*Bug{{Failures: byIdentity[identity]}}
		} else if err != nil {
			return nil, err
		}
		for rank, b := range bugs {
			b.Identity = identity
			b.Rank = rank
			b.compare(passing)
		}
		all = append(all, bugs...)
	}
	sort.SliceStable(all, func(i, k int) bool { return len(all[i].Failures) > len(all[k].Failures) })
	return inFamilies(all, passing), nil
}

func (b *Bug) compare(passing *Census) {
	sort.SliceStable(b.Failures, func(i, k int) bool { return b.Failures[i].Seed < b.Failures[k].Seed })
	for _, f := range b.Failures {
		b.failing.Add(f.Facts)
	}
	if b.failing.Runs > 1 { // every single run has some rare facts
		b.Evidence = Evidence(&b.failing, passing)
	}
}

// inFamilies sets the parents of bugs that are sorted by size, and moves each bug behind its parent.
func inFamilies(bugs []*Bug, passing *Census) (ordered []*Bug) {
	for i, parent := range bugs {
		if parent.Parent != nil {
			continue
		}
		ordered = append(ordered, parent)
		for _, b := range bugs[i+1:] {
			shared, ok := b.sharedClue(parent, passing)
			if !ok || b.Parent != nil {
				continue
			}
			b.Parent = parent
			others := slices.DeleteFunc(b.Evidence, func(c Clue) bool { return c == shared })
			b.Evidence = append([]Clue{shared}, others...)
			ordered = append(ordered, b)
		}
	}
	return ordered
}

// sharedClue looks among another bug's clues for one that is typical of both bugs, and rare in passing runs.
func (b *Bug) sharedClue(other *Bug, passing *Census) (Clue, bool) {
	const rarity = 10 // at most one in so many passing runs
	const least = 1.3 // a p-value of 5 % is enough, since only a few facts are tried
	for _, theirs := range other.Evidence {
		c := clueOf(theirs.fact(), &b.failing, passing)
		isRare := rarity*c.Passing <= c.OfPassing
		if isRare && theirs.isTypical() && c.isTypical() && c.strength() >= least {
			return c, true
		}
	}
	return Clue{}, false
}

// isTypical reports whether at least three quarters of the failing runs have the fact.
func (c Clue) isTypical() bool { return 4*c.Failing >= 3*c.OfFailing }

// Example returns the failure to minimize: the first one that has the bug's first clue. Another may have joined the group by
// chance.
func (b *Bug) Example() Failure {
	if b.example != nil {
		return *b.example
	}
	for _, f := range b.Failures {
		if len(b.Evidence) > 0 && f.Facts[b.Evidence[0].fact()] {
			return f
		}
	}
	return b.Failures[0]
}

// Seeds returns the seeds of the bug's failures.
func (b *Bug) Seeds() (seeds []uint64) {
	for _, f := range b.Failures {
		seeds = append(seeds, f.Seed)
	}
	return seeds
}

// isRelated reports whether two bugs are the same, or seem to share a cause.
func (b *Bug) isRelated(other *Bug) bool {
	return b == other || b.Parent == other || other.Parent == b || b.Parent != nil && b.Parent == other.Parent
}
