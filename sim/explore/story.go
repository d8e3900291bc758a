package explore

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/sim"
	"lightcone/sim/spell"
	"lightcone/sim/trace"
)

// shortRun is up to how many steps a story has all of them.
const shortRun = 5

// Story tells the run in few lines, by the numbers and times of its steps: faults, lies, notes, changes of role, and the last step.
// A run that has none of these before its last step is told whole.
func (r *Run) Story() []string {
	if lines := r.tell(false); len(r.Steps)-1 > shortRun && len(lines) > 1 {
		return lines
	}
	return r.Transcript()
}

// Transcript tells every step of the run.
func (r *Run) Transcript() []string { return r.tell(true) }

func (r *Run) tell(all bool) (lines []string) {
	width := 0
	for _, s := range r.Steps {
		width = max(width, len(s.At.String()))
	}
	t := teller{Run: r, roles: make([]string, r.Trace.Header.Nodes)}
	for i, s := range r.Steps {
		margin := fmt.Sprintf("%3d  %*v  ", i, width, s.At)
		for _, sentence := range t.step(i, all || i == len(r.Steps)-1) {
			lines = append(lines, margin+sentence)
			margin = strings.Repeat(" ", width+7)
		}
	}
	return lines
}

// teller goes through the trace of a run.
type teller struct {
	*Run
	next  int // event
	roles []string
}

// step returns what matters of the i-th step; if whole, also what the step is.
func (t *teller) step(i int, whole bool) (said []string) {
	s := t.Steps[i]
	if cause, ok := t.Trace.Index(s.Link); ok && s.Do == Wait && whole {
		return []string{fmt.Sprintf("%v is paused, and this waits: %s", s.Node, t.Trace.Sentence(cause))}
	}
	if s.Do == Start && slices.ContainsFunc(t.drifts, func(ppm int) bool { return ppm != 0 }) {
		said = []string{fmt.Sprintf("the clocks drift by %v ppm", t.drifts)}
	}
	for ; t.next < len(t.Trace.Events) && t.Trace.Events[t.next].ID <= t.records[i]; t.next++ {
		if e := &t.Trace.Events[t.next]; t.matters(e) || i > 0 && len(said) == 0 && (whole || s.Do == CatchUp) {
			said = append(said, t.sentence(e))
		}
	}
	return said
}

// sentence says what the next event is.
func (t *teller) sentence(e *trace.Event) string {
	switch {
	case e.Kind == sim.Custom && strings.HasPrefix(e.Text, sim.Lie{Node: e.Node, How: byChoice}.String()):
		return fmt.Sprintf("%v is a liar", e.Node)
	case e.Kind == sim.Drop && e.Cause == sim.Omission:
		return fmt.Sprintf("%v keeps %q from %v", e.From, spell.Line(e.Value.Text, 80), e.To)
	case t.late(e):
		return fmt.Sprintf("%v sends %s to %v, which is late", e.From, spell.Line(e.Value.Text, 80), e.To)
	}
	return t.Trace.Sentence(t.next)
}

// late reports whether an event sends a message that may take longer than its window.
func (t *teller) late(e *trace.Event) bool {
	return e.Kind == sim.Send && slices.Contains(t.delayed, e.Name())
}

// matters reports whether the next event belongs in the story.
func (t *teller) matters(e *trace.Event) bool {
	switch e.Kind {
	case sim.BadgeSet:
		was := t.roles[e.Node]
		t.roles[e.Node] = e.Role
		return was != "" && was != e.Role
	case sim.Deliver:
		sent := t.Trace.Cause(t.next)
		return e.Copy > 0 || sent >= 0 && t.Trace.Events[sent].Value != e.Value
	}
	return e.Kind == sim.Note || e.Kind.Fault() || t.late(e)
}

// Picture returns how the Trace is best drawn: a step for each event, since many share an instant, and the failure marked.
func (r *Run) Picture() trace.Options {
	o := trace.Options{Mapping: trace.Rank}
	if n := len(r.records); r.Failure != nil && n > 1 && r.records[n-1] > r.records[n-2] {
		o.Marks = []trace.Mark{{Events: []uint64{r.records[n-2] + 1}, Caption: r.Failure.String()}}
	}
	return o
}
