package trace

import (
	"cmp"
	"fmt"
	"strings"

	"lightcone/sim"
)

// Divergence describes the first difference between two runs.
type Divergence struct {
	Scenario string   // how the scenarios differ, if they do; the other fields are then unset
	Index    [2]int   // the index of the first differing event in each trace, or the trace's length if it has ended
	Event    uint64   // that event's ID, from a trace that has it
	Time     sim.Time // its time
	Fields   []string // the differing fields, such as "t is 5, not 6"; empty if one trace has ended
	Same     uint64   // the number of equal events before it

	a, b *Trace
}

// Diverge compares two runs of one scenario and returns their first difference, or nil if they are equal wherever both
// were fully recorded. If a trace omits the start of its run, the comparison starts at the first event that both traces
// have.
func Diverge(a, b *Trace) *Divergence {
	if what := differentRuns(&a.Header, &b.Header); what != "" {
		return &Divergence{Scenario: what, a: a, b: b}
	}
	i, j := align(a, b)
	lastA, lastB := a.extent().last, b.extent().last
	d := &Divergence{a: a, b: b}
	for ; i < lastA && j < lastB; i, j = i+1, j+1 {
		if fields := differences(&a.Events[i], &b.Events[j]); len(fields) > 0 {
			d.Index, d.Fields = [2]int{i, j}, fields
			d.Event, d.Time = a.Events[i].ID, min(a.Events[i].Time, b.Events[j].Time)
			return d
		}
		d.Same++
	}
	d.Index = [2]int{i, j}
	switch {
	case i < lastA && b.Header.LeftAfter == 0:
		d.Event, d.Time = a.Events[i].ID, a.Events[i].Time
	case j < lastB && a.Header.LeftAfter == 0:
		d.Event, d.Time = b.Events[j].ID, b.Events[j].Time
	default:
		return nil
	}
	return d
}

// align returns the indexes of the first event that both traces recorded fully, if either omits the start of its run.
func align(a, b *Trace) (i, j int) {
	if a.Header.LeftBefore == 0 && b.Header.LeftBefore == 0 {
		return 0, 0
	}
	x, y := a.extent(), b.extent()
	for i, j = x.first, y.first; i < x.last && j < y.last; {
		switch c := inOrder(&a.Events[i], &b.Events[j]); {
		case c < 0:
			i++
		case c > 0:
			j++
		default:
			return i, j
		}
	}
	return i, j
}

// inOrder compares the positions of two events in a run. A BadgeSet comes after the record whose ID it shares.
func inOrder(a, b *Event) int {
	if c := cmp.Compare(a.ID, b.ID); c != 0 {
		return c
	}
	return cmp.Compare(one(a.Kind == sim.BadgeSet), one(b.Kind == sim.BadgeSet))
}

// differentRuns describes how the scenarios in two headers differ, or returns "" if they are the same.
func differentRuns(a, b *Header) string {
	var s []string
	differ := func(what string, a, b any) {
		if a != b {
			s = append(s, fmt.Sprintf("%s is %v in the first and %v in the second", what, a, b))
		}
	}
	differ("the scenario", a.Scenario, b.Scenario)
	differ("the seed", a.Seed, b.Seed)
	differ("the number of nodes", a.Nodes, b.Nodes)
	differ("the recording level", a.Level, b.Level)
	return strings.Join(s, "; ")
}

// differences lists the fields in which two events differ.
func differences(a, b *Event) []string {
	var s []string
	differ := func(f field, a, b any) {
		if a != b {
			s = append(s, fmt.Sprintf("%s is %v, not %v", fieldNames[f], a, b))
		}
	}
	differ(fID, a.ID, b.ID)
	differ(fTime, a.Time, b.Time)
	differ(fKind, a.Kind, b.Kind)
	differ(fNode, a.Node, b.Node)
	differ(fLocal, a.Local, b.Local)
	differ(fWall, a.Wall, b.Wall)
	differ(fFrom, a.From, b.From)
	differ(fTo, a.To, b.To)
	differ(fK, a.K, b.K)
	differ(fCopy, a.Copy, b.Copy)
	differ(fCause, a.Cause, b.Cause)
	differ(fAt, a.At, b.At)
	differ(fLink, a.Link, b.Link)
	differ(fType, a.Value.Type, b.Value.Type)
	differ(fValue, brief(a.Value.Text), brief(b.Value.Text))
	if len(s) == 0 && a.Value.Text != b.Value.Text {
		s = append(s, "the values start the same but differ later")
	}
	if a.Value.JSON != "" && b.Value.JSON != "" {
		differ(fJSON, brief(a.Value.JSON), brief(b.Value.JSON))
	}
	differ(fText, a.Text, b.Text)
	differ(fRole, a.Role, b.Role)
	differ(fCut, cutText(a.Cut), cutText(b.Cut))
	differ(fStep, a.Step, b.Step)
	differ(fFate, a.Fate, b.Fate)
	return s
}

func cutText(c *sim.Cut) string {
	if c == nil {
		return "none"
	}
	return c.String()
}

// contextEvents is the number of events shown before the divergence.
const contextEvents = 3

func (d *Divergence) String() string {
	if d.Scenario != "" {
		return "the traces are from different runs: " + d.Scenario
	}
	var b strings.Builder
	fmt.Fprintf(&b, "the runs diverge at event %d, at %v, after %d equal events\n", d.Event, d.Time, d.Same)
	for i := max(d.Index[0]-contextEvents, 0); i < d.Index[0]; i++ {
		fmt.Fprintf(&b, "  both    %s\n", d.a.logLine(i))
	}
	for n, t := range []*Trace{d.a, d.b} {
		which := [...]string{"first ", "second"}[n]
		if d.Index[n] < len(t.Events) {
			fmt.Fprintf(&b, "  %s  %s\n", which, t.logLine(d.Index[n]))
		} else {
			fmt.Fprintf(&b, "  %s  ends at %v\n", which, t.Header.End)
		}
	}
	if len(d.Fields) > 0 {
		fmt.Fprintf(&b, "  in the first %s\n", strings.Join(d.Fields, ", "))
	}
	return b.String()
}

// Replayed describes how a replay, the second trace, differs from a recorded run, with the names of Options.Names. Unlike
// String, it shows only what a transcript would, and so goes on to the first events that read differently.
func (d *Divergence) Replayed(names []string) string {
	if d.Scenario != "" {
		return d.String()
	}
	line := func(t *Trace, i int) string {
		if i >= t.extent().last {
			return fmt.Sprintf("%v the trace ends", t.extent().to)
		}
		return fmt.Sprintf("%v %s", t.Events[i].Time, t.NamedSentence(i, names))
	}
	i, j := d.Index[0], d.Index[1]
	for ; line(d.a, i) == line(d.b, j); i, j = i+1, j+1 {
		if i >= d.a.extent().last {
			return "the first difference is in a detail of this event: " + line(d.a, d.Index[0])
		}
	}
	var b strings.Builder
	b.WriteString("the first events that differ:\n")
	for k := max(i-contextEvents, 0); k < i; k++ {
		fmt.Fprintf(&b, "  both      %s\n", line(d.a, k))
	}
	fmt.Fprintf(&b, "  recorded  %s\n  now       %s\n", line(d.a, i), line(d.b, j))
	return b.String()
}

// logLine formats event i as a log line: its time and a description.
func (t *Trace) logLine(i int) string {
	return fmt.Sprintf("%v %s", t.Events[i].Time, t.Sentence(i))
}
