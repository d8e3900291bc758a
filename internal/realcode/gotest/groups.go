package gotest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/search"
	"lightcone/internal/text/spell"
)

// This file turns the bugs into which package search groups a test's failures into what the report explains.

// group is the failures of one bug in one kind of process, apart from the known ones.
type group struct {
	target
	bug   *search.Bug // over all kinds of processes
	tally *tally

	failures   []*failure
	seeds      []uint64
	runs       int        // in which the test could have failed
	candidates []*outcome // the failures to shrink, the most convincing first
	variants   []*outcome // an example of each group that this one stands for
}

// groups returns the groups of a test, by kind of process and then in the order of search.Search.Bugs. It sets r.bugs.
func (r *record) groups() (groups []*group) {
	// The known failures are grouped too, so that a new one with their identity is told from them.
	var all []search.Failure
	for _, t := range r.tallies() {
		for _, f := range t.failures {
			all = append(all, f.Failure)
		}
	}
	bugs := search.BugsWithoutRuns(all, &r.passing) // a test has no faults to remove

	for _, t := range r.tallies() {
		var own []*group
		for _, b := range bugs {
			g := r.groupOf(b, t)
			if g == nil {
				continue
			}
			if !slices.Contains(r.bugs, b) {
				r.bugs = append(r.bugs, b)
			}
			if main := g.standInAmong(own); main != nil {
				main.variants = append(main.variants, g.candidates[0])
			} else {
				own = append(own, g)
			}
		}
		groups = append(groups, own...)
	}
	return groups
}

// groupOf returns the part of a bug that a tally has counted, or nil if that has nothing new to show.
func (r *record) groupOf(b *search.Bug, t *tally) *group {
	g := &group{target: target{r.name, b.Identity, b.Distinction}, bug: b, tally: t, runs: r.seedsIn(t)}
	for _, f := range t.failures {
		isMember := f.identity == b.Identity && (f.Facts == nil && b.Rank == 0 || f.Facts != nil && b.Fits(f.Facts))
		switch {
		case !isMember:
		case f.isNew():
			g.failures = append(g.failures, f)
			g.seeds = append(g.seeds, f.Seed)
		default:
			g.exclude(f.entry.Distinction())
		}
	}
	outcomes := outcomesOf(g.failures)
	g.candidates = candidatesOf(filter(outcomes, g.fits))
	if len(g.candidates) == 0 { // the new failures have the facts of an entry too, and differ in some that it excludes
		g.Distinction = b.Distinction
		g.candidates = candidatesOf(outcomes)
	}
	if len(g.candidates) == 0 {
		return nil
	}
	return g
}

// exclude keeps a group from recognizing the runs that a known entry covers, if there were too few runs to divide the bug.
func (g *group) exclude(known search.Distinction) {
	if n := len(known.With); n > 0 && !slices.Contains(g.Without, known.With[n-1]) {
		g.Without = append(slices.Clip(g.Without), known.With[n-1])
	}
}

// candidatesOf returns the two failures with the shortest delays, and the one with the longest. A single long delay often
// shrinks further than many short ones.
func candidatesOf(sorted []*outcome) []*outcome {
	const mildest = 2
	if len(sorted) <= mildest {
		return sorted
	}
	return append(slices.Clip(sorted[:mildest]), sorted[len(sorted)-1])
}

// standInAmong returns the earlier group under which the report lists this one, or nil. One bug may fail at one line with many
// messages, so a third message needs runs of its own.
func (g *group) standInAmong(earlier []*group) *group {
	const maxPlain, enoughRuns = 2, 5
	alike := filter(earlier, func(other *group) bool { return other.candidates[0].symptom == g.candidates[0].symptom })
	if len(alike) < maxPlain {
		return nil
	}
	if i := slices.IndexFunc(alike, g.hasRunsOf); i >= 0 {
		return alike[i]
	}
	if len(g.seeds) < enoughRuns && !g.candidates[0].ended {
		return alike[0]
	}
	return nil
}

func (g *group) hasRunsOf(other *group) bool {
	return g.tally == other.tally && slices.Equal(g.seeds, other.seeds)
}

// title describes a group in one line, with what tells it from others with its message.
func (g *group) title() string {
	return joinFindings(spell.Line(g.candidates[0].title(), longestTitle), g.distinction())
}

const longestTitle = 120

func (g *group) distinction() string {
	var parts []string
	for _, fact := range g.With {
		parts = append(parts, "with "+fact)
	}
	for _, fact := range g.Without {
		parts = append(parts, "without "+fact)
	}
	return strings.Join(parts, "; ")
}

// variantLines lists the failures that a group stands for.
func (g *group) variantLines() (lines []string) {
	const limit = 5
	for i, o := range g.variants {
		if i == limit {
			return append(lines, fmt.Sprintf("and %d more like these", len(g.variants)-limit))
		}
		lines = append(lines, fmt.Sprintf("seed %d has a similar failure: %s", o.in.job.Seed, spell.Line(o.title(), longestTitle)))
	}
	return lines
}

// recurrence returns what the survey has shown about a group, and about the test's other failures.
func (r *record) recurrence(g *group) *search.Recurrence {
	own := &search.Bug{Identity: g.identity, Distinction: g.Distinction}
	isOwn := map[*failure]bool{}
	for _, f := range g.failures {
		own.Failures = append(own.Failures, f.Failure)
		isOwn[f] = true
	}
	c := own.Recurrence(nil, g.runs)
	example := g.candidates[0]
	for _, t := range r.tallies() {
		for _, f := range t.failures {
			switch {
			case isOwn[f]:
			case t == cmp.Or(g.tally, &r.alone):
				c.SetApart(own, f.identity, "", 1)
			case f.identity != g.identity && !slices.Contains(c.Others, f.identity):
				c.Others = append(c.Others, f.identity)
			}
			// One line of a test can fail with several messages.
			sharesLine := f.outcome != nil && f.outcome.symptom == example.symptom && symptomPlace.MatchString(example.symptom)
			if sharesLine && f.identity != g.identity && !slices.Contains(c.Related, f.identity) {
				c.Related = append(c.Related, f.identity)
			}
		}
	}
	return c
}
