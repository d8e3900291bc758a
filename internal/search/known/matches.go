package known

import (
	"cmp"
	"fmt"
	"strings"

	"lightcone/internal/search"
	"lightcone/internal/text/prose"
)

// Matches counts the runs that each entry of a list has covered. The zero Matches is ready to use.
type Matches struct {
	runs     map[*Entry]int
	outgrown map[*Entry]search.Count // the count at which the entry stopped covering runs
	examples map[*Entry]string
}

// Add counts a run that an entry covers. now is the failure's count among the seeds so far, with this one. It is zero for a
// run that is no sample, such as that of a kept case. Add reports whether the entry still excuses the failure.
func (m *Matches) Add(e *Entry, now search.Count) (excused bool) {
	if m.runs == nil {
		m.runs = map[*Entry]int{}
		m.outgrown = map[*Entry]search.Count{}
	}
	if _, was := m.outgrown[e]; was {
		return false
	}
	if e.IsOutgrown(now) {
		m.outgrown[e] = now
		return false
	}
	m.runs[e]++
	return true
}

// SetExample records a failure that an entry has matched, unless the entry has one.
func (m *Matches) SetExample(e *Entry, s search.Symptom) {
	if m.examples == nil {
		m.examples = map[*Entry]string{}
	}
	if _, has := m.examples[e]; !has {
		m.examples[e] = exampleOf(s)
	}
}

// exampleOf returns a real message for a symptom, or "" if its identity masks nothing.
func exampleOf(s search.Symptom) string {
	if s.Title() == s.Identity() {
		return ""
	}
	return strings.ToValidUTF8(s.Describe(), "?")
}

// shown returns an entry with a real message in place of a masked one.
func (m *Matches) shown(e *Entry) *Entry {
	shown := *e
	shown.Failure = cmp.Or(m.examples[e], e.example, e.Failure)
	return &shown
}

// Runs returns the number of runs that an entry has excused.
func (m *Matches) Runs(e *Entry) int { return m.runs[e] }

// beforeOutgrown returns the number of runs that an equal entry had excused when it was outgrown, and false if none was.
func (m *Matches) beforeOutgrown(e *Entry) (excused int, was bool) {
	for other := range m.outgrown {
		if *other == *e {
			return m.runs[other], true
		}
	}
	return 0, false
}

// Report lists the entries with the numbers of runs that they have matched, and then those that matched nothing.
func (m *Matches) Report(l *List) string {
	matched, unused := m.Lines(l)
	return matched + strings.Join(unused, "")
}

// Lines returns the two parts of Report: the lines of the entries that have matched, and a line for each other entry.
func (m *Matches) Lines(l *List) (text string, unused []string) {
	if l == nil {
		return "", nil
	}
	var matched strings.Builder
	for _, e := range l.Entries {
		switch now, isOutgrown := m.outgrown[e]; {
		case isOutgrown:
			fmt.Fprintf(&matched, "%s:%d: counts as new, since it failed %d of the first %d runs, up from %d of %d: %v\n",
				l.File, e.Line, now.Failed, now.Runs, e.Rate.Failed, e.Rate.Runs, m.shown(e))
			matched.WriteString("    if that is expected, raise the entry's rate\n")
		case m.runs[e] > 0:
			fmt.Fprintf(&matched, "known, in %s: %v (%s)\n", prose.Count(m.runs[e], "run"), m.shown(e), e.Reason)
		default:
			unused = append(unused, fmt.Sprintf("%s:%d: matched nothing: %v\n", l.File, e.Line, m.shown(e)))
		}
	}
	return matched.String(), unused
}
