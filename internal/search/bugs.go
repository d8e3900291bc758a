package search

import (
	"cmp"
	"context"
	"slices"
	"sort"
)

// Bug is a group of failures that have one symptom and need one class of faults. It is a good guess at one bug.
type Bug struct {
	Identity string
	// Needs is the class of faults without which each of the runs passes, and not just by luck. It is NoFault if the failure
	// happens without any fault, and empty if no single class is needed.
	Needs Class
	Distinction
	// Rank is the bug's position among those with its identity. The runs of a later one still fail without the faults that
	// the earlier ones need.
	Rank     int
	Failures []Failure // in seed order
	Evidence []Clue

	// Parent is a larger bug that seems to have the same cause, or nil. The first clue then says why. It is only a suggestion,
	// on which no verdict depends.
	Parent *Bug

	example *Failure // is known to need no fault; may be nil
	ownClue Fact     // sets the bug apart from the others with its identity; may be zero
	failing Census
}

// Group groups failures by their identity, in the order in which the identities first appear. Every way to run code groups its
// failures with this function, directly or through [Search.Bugs].
func Group(failures []Failure) (bugs []*Bug) {
	byIdentity := map[string]*Bug{}
	for _, f := range failures {
		identity := f.Identity()
		if byIdentity[identity] == nil {
			byIdentity[identity] = &Bug{Identity: identity}
			bugs = append(bugs, byIdentity[identity])
		}
		byIdentity[identity].Failures = append(byIdentity[identity].Failures, f)
	}
	return bugs
}

// Bugs groups failures, and divides each group by the class of faults that its runs need, and by their clues. It compares each
// result with the passing runs. Safety failures come first, then larger groups, and each group is followed by those that seem
// to share its cause. It takes a few runs for each failure.
//
// If the context is canceled, the remaining groups are divided by their clues alone.
func (s *Search) Bugs(ctx context.Context, failures []Failure, passing *Census) ([]*Bug, error) {
	var errs []error
	bugs := divided(failures, passing, func(group *Bug) []*Bug {
		byClass, err := s.split(ctx, group.Failures)
		if ctx.Err() != nil {
			return []*Bug{group}
		}
		if err != nil {
			errs = append(errs, err)
			return []*Bug{group}
		}
		return byClass
	})
	return bugs, cmp.Or(errs...)
}

// BugsWithoutRuns is like [Search.Bugs], but does not divide failures by the faults that they need, and so runs nothing.
func BugsWithoutRuns(failures []Failure, passing *Census) []*Bug {
	return divided(failures, passing, func(group *Bug) []*Bug { return []*Bug{group} })
}

func divided(failures []Failure, passing *Census, byClass func(group *Bug) []*Bug) []*Bug {
	var all []*Bug
	for _, group := range Group(failures) {
		bugs := separateAll(group.Identity, byClass(group), runsWithout(group, failures, passing))
		for rank, b := range bugs {
			b.Identity = group.Identity
			b.Rank = rank
			b.compare(passing)
		}
		all = append(all, bugs...)
	}
	sort.SliceStable(all, func(i, k int) bool {
		if a, b := all[i].Failures[0], all[k].Failures[0]; a.IsSafety() != b.IsSafety() {
			return a.IsSafety()
		}
		return len(all[i].Failures) > len(all[k].Failures)
	})
	return inFamilies(all, passing)
}

// runsWithout returns a census of the runs that lack a group's failure. If a frequent bug leaves few passing runs, the runs
// with only that bug are all that a rare one can be compared with.
func runsWithout(group *Bug, failures []Failure, passing *Census) *Census {
	c := passing.clone()
	skipped := map[uint64]bool{}
	for _, f := range group.Failures {
		skipped[f.Seed] = true
	}
	for _, f := range failures {
		if !skipped[f.Seed] {
			skipped[f.Seed] = true
			c.Add(f.Facts)
		}
	}
	return c
}

func (b *Bug) compare(passing *Census) {
	sort.SliceStable(b.Failures, func(i, k int) bool { return b.Failures[i].Seed < b.Failures[k].Seed })
	for _, f := range b.Failures {
		b.failing.Add(f.Facts)
	}
	if b.failing.Runs > 1 { // every single run has some rare facts
		b.Evidence = Evidence(b.Identity, &b.failing, passing)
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
			wereSeparated := b.Identity == parent.Identity && b.Needs == parent.Needs
			if !ok || b.Parent != nil || wereSeparated {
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

// sharedClue looks among another bug's clues for one that is typical of both bugs, and rare in passing runs. A type of
// fault is no such clue, since unrelated bugs often need the same one.
func (b *Bug) sharedClue(other *Bug, passing *Census) (Clue, bool) {
	const rarity = 10   // at most one in so many passing runs
	const minimum = 1.3 // a p-value of 5 % is enough, since only a few facts are tried
	for _, theirs := range other.Evidence {
		c := clueOf(theirs.fact(), &b.failing, passing)
		isRare := rarity*c.Passing <= c.OfPassing
		if c.Kind != Fault && isRare && theirs.isTypical() && c.isTypical() && c.strength() >= minimum {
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
		if b.IsTypical(f) {
			return f
		}
	}
	return b.Failures[0]
}

// Simplest returns the failure with the fewest faults among those that are as typical of the bug as its example.
func (b *Bug) Simplest() Failure {
	best := b.Example()
	faults := func(f Failure) int { return len(Outages(f.Trial.Faults)) }
	for _, f := range b.Failures {
		typical := b.IsTypical(f)
		if b.Needs == NoFault {
			typical = f.Facts != nil && faults(f) == 0
		}
		if typical && faults(f) < faults(best) {
			best = f
		}
	}
	return best
}

// IsTypical reports whether one of the bug's failures is described, and has the bug's first clue.
func (b *Bug) IsTypical(f Failure) bool {
	switch {
	case b.ownClue != (Fact{}):
		return f.Facts.Has(b.ownClue)
	case len(b.Evidence) > 0:
		return f.Facts.Has(b.Evidence[0].fact())
	}
	return f.Facts != nil
}

// Seeds returns the seeds of the bug's failures.
func (b *Bug) Seeds() []uint64 { return SeedsOf(b.Failures) }

// isRelated reports whether two different bugs seem to share a cause.
func (b *Bug) isRelated(other *Bug) bool {
	return b.Parent == other || other.Parent == b || b.Parent != nil && b.Parent == other.Parent
}

// Earliest returns the bug with the lowest failing seed, among the safety failures if there are any. Running more seeds rarely
// changes it.
func Earliest(bugs []*Bug) *Bug {
	earliest := bugs[0] // safety failures come first
	for _, b := range bugs {
		own, other := b.Failures[0], earliest.Failures[0]
		if own.IsSafety() == other.IsSafety() && own.Seed < other.Seed {
			earliest = b
		}
	}
	return earliest
}
