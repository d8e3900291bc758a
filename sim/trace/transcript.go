package trace

import (
	"bufio"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"lightcone/internal/text/prose"
)

// writeTranscript writes a readable log of the run, with one line per event.
func writeTranscript(w io.Writer, t *Trace, o Options) error {
	s := choose(t, o, len(t.Events))
	out := bufio.NewWriter(w)
	fmt.Fprintf(out, "%s, seed %d, %s\n\n", titleOf(t, o), t.Header.Seed, prose.Count(t.Header.Nodes, "node"))
	if opening := s.opening(o.Names); opening != "" {
		fmt.Fprintf(out, "%s\n\n", opening)
	}
	events := s.events()
	times := make([]string, len(events))
	wide := 0
	for n, i := range events {
		times[n] = stamp(t, i, o.Mapping)
		wide = max(wide, utf8.RuneCountInString(times[n]))
	}
	for n, i := range events {
		if i >= s.extent.last && (n == 0 || events[n-1] < s.extent.last) {
			fmt.Fprintf(out, "%s  %s\n", strings.Repeat(" ", wide), sparseNotice)
		}
		pad := strings.Repeat(" ", wide-utf8.RuneCountInString(times[n]))
		sentence := narrator{t, o.Names}.sentence(i)
		fmt.Fprintf(out, "%s%s  %s%s%s\n", pad, times[n], sentence, s.aside(i), markNumbers(s.marked[i]))
	}
	writeRemarks(out, s, o, s.remarks(o, t.Header.Nodes))
	return out.Flush()
}

// stamp formats the time of event i for a mapping: true time, or the node's clock reading.
func stamp(t *Trace, i int, m Mapping) string {
	e := &t.Events[i]
	switch {
	case m == OwnClock && e.Node >= 0:
		return e.Local.String()
	case m == WallClock && e.Node >= 0:
		return e.Wall.String()
	}
	return e.Time.String()
}

// aside returns a remark for a Send with collapsed messages, or for a late delivery.
func (s *selection) aside(i int) string {
	switch {
	case s.like != nil && s.like[i] > 0:
		return fmt.Sprintf(" (and %d similar ones until %v)", s.like[i], s.until[i])
	case s.late[i]:
		return ", too late: its timeout had already expired"
	}
	return ""
}

// markNumbers formats references to marks, which are numbered from 1.
func markNumbers(marks []int) string {
	var b strings.Builder
	for _, m := range marks {
		fmt.Fprintf(&b, " [%d]", m+1)
	}
	return b.String()
}
