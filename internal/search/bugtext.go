package search

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/text/prose"
	"lightcone/internal/text/spell"
)

// BugsText lists groups of failures, a few lines for each. repro returns the file or the command that reproduces a bug, or "".
func BugsText(bugs []*Bug, repro func(*Bug) string) string {
	const longestLine = 200
	failures := 0
	for _, b := range bugs {
		failures += len(b.Failures)
	}
	var text strings.Builder
	fmt.Fprintf(&text, "%s in %s:\n", prose.Count(failures, "failure"), prose.Count(len(bugs), "group"))
	for i, b := range bugs {
		margin := ""
		if b.Parent != nil {
			margin = "    "
		}
		fmt.Fprintf(&text, "%s%2d. %s\n", margin, i+1, spell.Line(b.Example().Title(), longestLine))
		lines := []string{spell.Line(b.Example().Message, longestLine), b.overview(repro(b)), b.distinction(bugs)}
		if b.Parent != nil {
			lines = append(lines, fmt.Sprintf("may share the cause of group %d: %v", slices.Index(bugs, b.Parent)+1, b.Evidence[0]))
		} else {
			lines = append(lines, b.leadingClues()...)
		}
		for _, line := range lines {
			if line != "" {
				fmt.Fprintf(&text, "%s    %s\n", margin, line)
			}
		}
	}
	return text.String()
}

// overview returns a line with the bug's seeds, what it needs, and its repro.
func (b *Bug) overview(repro string) string {
	const shownSeeds = 6
	seeds := b.Seeds()
	parts := []string{prose.Count(len(seeds), "seed") + ": " + seedList(seeds, shownSeeds)}
	if b.Needs != "" {
		parts = append(parts, "needs "+string(b.Needs))
	}
	if repro != "" {
		parts = append(parts, "repro: "+repro)
	}
	return strings.Join(parts, "; ")
}

// distinction returns a line that says what sets the bug apart from others with its identity, or "". If that is its first
// clue, the line of that clue says enough.
func (b *Bug) distinction(all []*Bug) string {
	var parts []string
	for _, fact := range b.With {
		if len(b.Evidence) == 0 || b.Evidence[0].fact().String() != fact {
			parts = append(parts, "with "+exampleOf(fact, all))
		}
	}
	for _, fact := range b.Without {
		parts = append(parts, "without "+exampleOf(fact, all))
	}
	if parts == nil {
		return ""
	}
	return "the runs " + strings.Join(parts, "; ")
}

// leadingClues returns the first clue, and the first log line if that is another clue.
func (b *Bug) leadingClues() (lines []string) {
	firstLogged := slices.IndexFunc(b.Evidence, func(c Clue) bool { return c.Kind == Logged })
	for i, c := range b.Evidence {
		if i == 0 || i == firstLogged {
			lines = append(lines, c.String())
		}
	}
	return lines
}

// exampleOf returns a masked fact as a run of one of the bugs has logged it.
func exampleOf(masked string, bugs []*Bug) string {
	fact := parseFact(masked)
	for _, b := range bugs {
		if example := b.failing.examples[fact]; example != "" {
			return Fact{fact.Kind, example}.String() + " (or similar)"
		}
	}
	return masked
}
