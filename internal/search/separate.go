package search

import (
	"slices"
	"sort"
	"strings"
)

// This file divides failures that have one identity and need one class of faults, by their effects and log lines.

// Distinction tells a bug from others with the same identity. Its facts are in the form of [Fact.String]. The zero
// Distinction fits every run.
type Distinction struct {
	With    []string // the bug's runs have all of these
	Without []string // and none of these
}

// Fits reports whether a run with some facts belongs to the bug.
func (d Distinction) Fits(facts Facts) bool {
	has := func(text string) bool { return facts.Has(parseFact(text)) }
	lacks := func(text string) bool { return !has(text) }
	return !slices.ContainsFunc(d.With, lacks) && !slices.ContainsFunc(d.Without, has)
}

const (
	// fewestApart is the size of the smallest group that a clue can set apart. One or two odd runs may be chance, unless the
	// two share a clue of their own.
	fewestApart    = 3
	fewestWithClue = 2
	// fewestComparable is the number of runs that it takes to tell an unusual log line from a usual one.
	fewestComparable = 10
	// maxParts limits the damage of a program that logs something different in each run.
	maxParts = 3
)

// separator divides one bug.
type separator struct {
	identity string
	// baseline has the runs without this failure. comparable has only those with the class of faults that the bug needs,
	// since any effect of a crash is more frequent in runs with a crash.
	baseline, comparable *Census
	// siblings has the bugs with the same identity that need other faults.
	siblings []*Bug
}

// separateAll divides each of the bugs with one identity. baseline has the runs without that identity.
func separateAll(identity string, bugs []*Bug, baseline *Census) (all []*Bug) {
	for _, b := range bugs {
		s := separator{identity: identity, baseline: baseline, comparable: baseline}
		s.siblings = slices.DeleteFunc(slices.Clone(bugs), func(other *Bug) bool { return other == b })
		if slices.Contains(Classes(), b.Needs) {
			s.comparable = baseline.having(b.Needs)
		}
		all = append(all, s.separate(b)...)
	}
	return all
}

// separate returns the groups into which clues divide a bug, or else the bug itself.
func (s separator) separate(b *Bug) []*Bug {
	// A bug that needs no fault leaves some of its runs in every group, and they are no bug of their own.
	hasStrays := slices.ContainsFunc(s.siblings, func(other *Bug) bool { return other.Needs == NoFault })
	parts := s.divide(b, maxParts, hasStrays || s.comparable.Runs < fewestComparable || s.isExplained(b))
	if len(parts) == 2 { // two bugs may share the clue that sets them apart from a third
		parts = append(s.divide(parts[0], 2, true), parts[1])
	}
	return parts
}

// divide sets apart the runs with one clue after the other, and leaves the rest as the last group. If each is set, the rest
// must have a clue of its own too.
func (s separator) divide(b *Bug, most int, each bool) []*Bug {
	rest := &Bug{Needs: b.Needs, Distinction: b.Distinction}
	var undescribed []Failure
	for _, f := range b.Failures {
		if f.Facts == nil {
			undescribed = append(undescribed, f)
		} else {
			rest.Failures = append(rest.Failures, f)
		}
	}

	var parts []*Bug
	var apart Census // the runs of the parts
	for len(parts)+1 < most {
		clue, found := s.separatingClue(rest.Failures, &apart)
		if !found {
			break
		}
		var part *Bug
		part, rest = rest.dividedBy(clue)
		parts = append(parts, part)
		for _, f := range part.Failures {
			apart.Add(f.Facts)
		}
	}
	if parts == nil {
		return []*Bug{b}
	}
	if clue, found := s.typicalClue(rest.Failures, &apart); found {
		rest.ownClue = clue
	} else if each || len(rest.Failures) < fewestApart {
		return []*Bug{b}
	}
	parts[0].Failures = append(parts[0].Failures, undescribed...)
	return append(parts, rest)
}

func (b *Bug) dividedBy(clue Fact) (with, without *Bug) {
	with = &Bug{Needs: b.Needs, Distinction: b.Distinction, ownClue: clue}
	with.With = append(slices.Clip(b.With), clue.String())
	without = &Bug{Needs: b.Needs, Distinction: b.Distinction}
	without.Without = append(slices.Clip(b.Without), clue.String())
	for _, f := range b.Failures {
		if f.Facts.Has(clue) {
			with.Failures = append(with.Failures, f)
		} else {
			without.Failures = append(without.Failures, f)
		}
	}
	return with, without
}

// isExplained reports whether nearly all runs of a bug share a clue. Any further clue is then probably a detail of that bug.
func (s separator) isExplained(b *Bug) bool {
	all := censusOf(b.Failures)
	clues := s.clues(all, &Census{})
	return len(clues) > 0 && all.Runs-all.with[clues[0]] < fewestApart
}

// separatingClue returns the clue that most of some failures have, and that leaves a rest.
func (s separator) separatingClue(failures []Failure, apart *Census) (Fact, bool) {
	all := censusOf(failures)
	for _, clue := range s.clues(all, apart) {
		if all.with[clue] >= fewestApart && all.Runs-all.with[clue] >= fewestWithClue {
			return clue, true
		}
		if apart.Runs > 0 { // the clue explains all that remain
			break
		}
	}
	return Fact{}, false
}

// typicalClue returns a clue that most of some failures have, and that the runs that were set apart mostly lack.
func (s separator) typicalClue(failures []Failure, apart *Census) (Fact, bool) {
	all := censusOf(failures)
	for _, fact := range s.clues(all, apart) {
		if clueOf(fact, all, apart).isTypical() {
			return fact, true
		}
	}
	return Fact{}, false
}

// clues returns the effects and log lines that stand out in some failing runs, both from the runs without the failure and
// from those that were set apart. The most frequent comes first.
func (s separator) clues(failing, apart *Census) (clues []Fact) {
	var siblings []*Census
	for _, b := range s.siblings {
		siblings = append(siblings, censusOf(b.Failures))
	}
	for fact, runs := range failing.with {
		if fact.Kind != Effect && fact.Kind != Logged || runs < fewestWithClue || restates(fact, s.identity) {
			continue
		}
		strength := max(clueOf(fact, failing, s.baseline).strength(), clueOf(fact, failing, apart).strength())
		isUnusual := strength >= minLoggedStrength && isMoreFrequent(fact, failing, s.comparable, unusualRatio(fact))
		// Independent bugs can hit the same run, so another group's runs may have the clue of this one, and the reverse.
		const apartRatio = 2
		isOwn := isMoreFrequent(fact, failing, apart, apartRatio)
		isForeign := slices.ContainsFunc(siblings, func(sibling *Census) bool {
			return 2*sibling.with[fact] > sibling.Runs && isMoreFrequent(fact, sibling, failing, apartRatio)
		})
		if isUnusual && isOwn && !isForeign {
			clues = append(clues, fact)
		}
	}
	sort.SliceStable(clues, func(i, k int) bool {
		a, b := clues[i], clues[k]
		if failing.with[a] != failing.with[b] {
			return failing.with[a] > failing.with[b]
		}
		return a.String() < b.String() // effects before log lines, and a general effect before its details
	})
	return clues
}

// unusualRatio returns how many times as frequent a clue must be in failing runs as in others. A log line needs more than an
// effect: there are many more of them, and most only accompany a failure.
func unusualRatio(fact Fact) int {
	if fact.Kind == Logged {
		return 5
	}
	return 3
}

// isMoreFrequent reports whether a fact is at least ratio times as frequent in some runs as in others.
func isMoreFrequent(fact Fact, in, others *Census, ratio int) bool {
	return in.with[fact]*others.Runs >= ratio*others.with[fact]*in.Runs
}

// restates reports whether a fact is a log line that only repeats a failure's identity.
func restates(fact Fact, identity string) bool {
	const shortest = 8 // a shorter text may be part of another by chance
	return fact.Kind == Logged && len(fact.Text) >= shortest && strings.Contains(identity, fact.Text)
}

func censusOf(failures []Failure) *Census {
	var c Census
	for _, f := range failures {
		c.Add(f.Facts)
	}
	return &c
}
