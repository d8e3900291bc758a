package explore

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/text/spell"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// shortRun is the length, in steps, of the longest run whose summary lists every step.
const shortRun = 5

// Story summarizes the run in a few lines, with step numbers and times. It lists faults, lies, notes, role changes and
// the last step. If there is nothing to list before the last step, it lists every step.
func (r *Run) Story() []string {
	if r.isUntimed {
		return r.untimedSummary()
	}
	if lines := r.tell(false); len(r.Steps)-1 > shortRun && len(lines) > 1 {
		return lines
	}
	return r.Transcript()
}

// Transcript describes every step of the run.
func (r *Run) Transcript() []string {
	if r.isUntimed {
		return r.tellWithoutTime(func(*trace.Event) bool { return true })
	}
	return r.tell(true)
}

func (r *Run) tell(all bool) (lines []string) {
	width := 0
	for _, s := range r.Steps {
		width = max(width, len(s.At.String()))
	}
	t := narrator{Run: r, roles: make([]string, r.Trace.Header.Nodes)}
	for i, s := range r.Steps {
		margin := fmt.Sprintf("%3d  %*v  ", i, width, s.At)
		for _, sentence := range t.step(i, all || i == len(r.Steps)-1) {
			lines = append(lines, margin+sentence)
			margin = strings.Repeat(" ", width+7)
		}
	}
	return lines
}

// narrator walks through the trace of a run.
type narrator struct {
	*Run
	next  int // the index of the next event
	roles []string
}

// step describes the notable events of step i. If whole is set, it also describes the step itself.
func (t *narrator) step(i int, whole bool) (said []string) {
	s := t.Steps[i]
	if cause, ok := t.Trace.Index(s.Link); ok && s.Do == Wait && whole {
		return []string{fmt.Sprintf("%v is paused, so this is held back: %s", s.Node, t.Trace.Sentence(cause))}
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

// sentence describes the next event.
func (t *narrator) sentence(e *trace.Event) string {
	switch lie, _ := e.Action().(sim.Lie); {
	case lie.How == byChoice:
		return fmt.Sprintf("%v is a liar", e.Node)
	case e.Kind == sim.Drop && e.Cause == sim.Omission:
		return fmt.Sprintf("%v withholds %q from %v", e.From, spell.Line(e.Value.Text, 80), e.To)
	case t.late(e):
		return fmt.Sprintf("%v sends %s to %v, and the message is late", e.From, spell.Line(e.Value.Text, 80), e.To)
	}
	return t.Trace.Sentence(t.next)
}

// late reports whether an event sends a message that may take longer than its window.
func (t *narrator) late(e *trace.Event) bool {
	return e.Kind == sim.Send && slices.Contains(t.delayed, e.Name())
}

// matters reports whether the next event belongs in the summary.
func (t *narrator) matters(e *trace.Event) bool {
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

// Picture returns the best options for drawing the Trace: evenly spaced events, since many are simultaneous, with the
// failure marked.
func (r *Run) Picture() trace.Options {
	o := trace.Options{Mapping: trace.Rank}
	if n := len(r.records); r.Failure != nil && n > 1 && r.records[n-1] > r.records[n-2] {
		o.Marks = []trace.Mark{{Events: []uint64{r.records[n-2] + 1}, Caption: r.Failure.String()}}
	}
	return o
}
