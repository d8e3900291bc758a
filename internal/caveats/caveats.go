// Package caveats says where the notes of a run or a sweep appear, and chooses the few that it prints by default.
//
// It ranks notes by their text, because that is all that the saved results of any version have. A note that it does not
// know is taken to change how the results read.
package caveats

import (
	"regexp"
	"sort"
	"unicode/utf8"
)

// Lines is the number of lines that the notes may take on a screen.
const Lines = 3

// The ranks of notes, the most important first.
const (
	untested = iota // the runs show nothing, or not what their author meant
	gap             // the two figures of availability differ
	overload        // the numbers describe an overloaded system
	doubtful        // the runs passed, but perhaps by luck
	ordinary
	routine // the output already shows it, or the scenario asked for it
)

var phrases = []struct {
	rank    int
	pattern *regexp.Regexp
}{
	{untested, regexp.MustCompile(`got a response, so|no client had an answer|nothing was tested`)},
	{untested, regexp.MustCompile(`ha[sd] no effect|never happened|was not injected|has no time within`)},
	{gap, regexp.MustCompile(ClientsGotLess + "|" + ClientsGotMore)},
	{overload, regexp.MustCompile(`saturated|bottleneck|swamped|ends with a backlog|backlog keeps growing`)},
	{doubtful, regexp.MustCompile(`claimed to be|outside the assumptions`)},
	{routine, regexp.MustCompile(`timing (shortened delays|prevented message loss)|so some values are too low|study's own trials|which had no (such event|outage)`)},
	// These relate metrics that only --verbose prints.
	{routine, regexp.MustCompile(`the uptime seen by clients|but clients were served for|for a random operation, see`)},
	{routine, regexp.MustCompile(`^Nothing to check in any run: effects-once\.$`)}, // most workloads have no appends
}

func rank(note string) int {
	for _, p := range phrases {
		if p.pattern.MatchString(note) {
			return p.rank
		}
	}
	return ordinary
}

// Brief returns the notes that change how the results read, the most important first, as far as they fit in Lines
// lines of the given width. It cuts off the details of a note before it leaves out another note. The first note is
// returned even if it does not fit.
func Brief(notes []string, width int) []string {
	var kept []string
	for _, note := range notes {
		if rank(note) != routine {
			kept = append(kept, note)
		}
	}
	sort.SliceStable(kept, func(i, j int) bool { return rank(kept[i]) < rank(kept[j]) })
	for n := min(len(kept), Lines); n > 0; n-- {
		brief := append([]string{}, kept[:n]...)
		for i := n - 1; i >= 0 && height(brief, width) > Lines; i-- {
			brief[i] = shortened(brief[i], width)
		}
		if height(brief, width) <= Lines || n == 1 {
			return brief
		}
	}
	return nil
}

// height returns the number of lines that the notes take on a screen of the given width.
func height(notes []string, width int) int {
	lines := 0
	for _, note := range notes {
		lines += (utf8.RuneCountInString(note) + width - 1) / width
	}
	return lines
}

// runCount matches the start of a sweep's note, which says in which runs it applies.
var runCount = regexp.MustCompile(`^In \d+ of \d+ runs?.*?: `)

var clauseEnd = regexp.MustCompile(`[:;.] |, so `)

// shortened returns as many clauses of a note as fit in width, or the whole note if not even the first fits.
func shortened(note string, width int) string {
	if utf8.RuneCountInString(note) <= width {
		return note
	}
	const (
		ellipsis = " ..."
		shortest = 30 // "In 10 of 100 runs" says nothing by itself
	)
	short := note
	count := len(runCount.FindString(note))
	for _, at := range clauseEnd.FindAllStringIndex(note, -1) {
		if n := utf8.RuneCountInString(note[:at[0]]); at[0] > count && n >= shortest && n+len(ellipsis) <= width {
			short = note[:at[0]] + ellipsis
		}
	}
	return short
}
