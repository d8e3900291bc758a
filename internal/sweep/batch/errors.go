package batch

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"
)

// MismatchError reports that a file holds runs with a different key.
type MismatchError struct {
	Name        string       // the journal or shard file
	Differences []Difference // the lines of Task.About that differ
}

// Difference is one line of Task.About in the file and in the current task. A missing line is empty.
type Difference struct{ There, Wanted string }

func (e *MismatchError) Error() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s holds the runs of a different sweep and was left unchanged", e.Name)
	if len(e.Differences) > 0 { // Task.About may abbreviate the part of the key that differs
		b.WriteString("; what differs:")
	}
	for _, d := range e.Differences {
		there, wanted := d.short()
		fmt.Fprintf(&b, "\n  there:  %s\n  wanted: %s", there, wanted)
	}
	return b.String()
}

// Differences returns the lines that are in only one of two lists, whose order may differ between versions. If both have
// equally many such lines, it pairs them.
func Differences(there, wanted []string) (list []Difference) {
	onlyThere := without(there, wanted)
	onlyWanted := without(wanted, there)
	for _, line := range onlyThere {
		list = append(list, Difference{There: line})
	}
	for i, line := range onlyWanted {
		if len(onlyThere) == len(onlyWanted) {
			list[i].Wanted = line
		} else {
			list = append(list, Difference{Wanted: line})
		}
	}
	return list
}

func without(lines, others []string) []string {
	return slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return slices.Contains(others, line) })
}

// shownBefore is the number of runes of a long line that are displayed before the first difference. shown is the total
// number displayed.
const shownBefore, shown = 40, 120

// short returns the parts of both lines around their first difference.
func (d Difference) short() (there, wanted string) {
	a, b := []rune(d.There), []rune(d.Wanted)
	parts := 0
	for parts < min(len(a), len(b)) && a[parts] == b[parts] {
		parts++
	}
	from := 0
	if max(len(a), len(b)) > shown {
		from = max(0, parts-shownBefore)
	}
	return excerpt(a, from), excerpt(b, from)
}

func excerpt(line []rune, from int) string {
	if len(line) == 0 {
		return "(nothing)"
	}
	text := string(line[min(from, len(line)):])
	if from > 0 {
		text = "..." + text
	}
	if utf8.RuneCountInString(text) > shown {
		text = string([]rune(text)[:shown]) + "..."
	}
	return text
}

// ChangedError reports that a run gave a different record than before, although its key is the same. Either the program
// changed without a new version, or its runs are nondeterministic.
type ChangedError struct {
	Name          string // the journal or shard file
	Job           Job
	Recorded, Got string // records
}

func (e *ChangedError) Error() string {
	recorded, got := Difference{e.Recorded, e.Got}.short()
	return fmt.Sprintf("%v came out differently than in %s: the program that made it was another one\n  there: %s\n  now:   %s",
		e.Job, e.Name, recorded, got)
}
