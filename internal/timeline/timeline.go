// Package timeline tells a failing run in a few lines: the faults that it needs, and the steps that lead to the failure.
//
// A step is one handler, with its message and the variables that it has changed. conflict.go marks the steps that violate an
// invariant, and loop.go finds what a run without progress keeps doing. weights.go chooses the other steps. All of them go by
// what is unusual in the run, and know nothing of any protocol.
package timeline

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/prose"
	"lightcone/internal/search"
	"lightcone/sim"
	"lightcone/sim/spell"
	"lightcone/sim/trace"
)

// Run is a failing run.
type Run struct {
	Trace         *trace.Trace
	Watcher       *Watcher // if it is nil, the steps have no variables
	Faults        sim.Schedule
	MessageFaults []sim.MessageName
	More          []search.Line // further faults that the caller has described
	Unlisted      int           // the number of faults that the caller has left out
	Minimized     bool          // so the failure needs its faults

	Failure  string   // its message; the nodes that it names count as involved
	Last     uint64   // the ID of the event at which the failure shows; 0 if it has none, as for liveness
	Marked   []uint64 // the IDs of the notes in a counterexample
	Panicked bool
	Stalled  bool // a liveness property is violated
	End      sim.Time

	Rename func(text string) string // replaces the IDs of nodes; may be nil
}

// Width is the length of a summary's lines. With the margins of a subtest's log, they have 140 characters.
const Width = 124

const (
	timeWidth         = len("> 1.234ms  ")
	textWidth         = Width - timeWidth
	mostFaults        = 8
	mostMessageFaults = 4
	mostSteps         = 18
	mostStepLines     = 21 // with their heading
)

// Lines returns the faults and then the steps, each under a heading and in time order.
func (r *Run) Lines() []string {
	r.Watcher = cmp.Or(r.Watcher, NewWatcher(0))
	return append(r.needs(), r.steps()...)
}

func (r *Run) needs() []string {
	// A crash or a partition explains more than the fault of one message.
	outages := slices.Concat(r.faultLines(), r.More)
	messages := r.messageLines()
	faults := latest(outages, mostFaults)
	faults = slices.Concat(faults, latest(messages, min(mostFaults-len(faults), mostMessageFaults)))
	// Minimizing cannot remove a single lie, so lies get only the room that is left.
	lies := r.lies()
	faults = slices.Concat(faults, latest(lieLines(lies), max(mostFaults-len(faults), fewestLies)))
	sortByTime(faults)

	var lines []string
	for _, l := range faults {
		l.Text = r.rename(l.Text)
		lines = append(lines, format(l, false)...)
	}
	if left := r.Unlisted + len(outages) + len(messages) + len(lies) - len(faults); left > 0 {
		lines = append(lines, "  (the repro has "+prose.Count(left, "other fault")+")")
	}
	switch {
	case lines == nil:
		return nil
	case r.Minimized:
		return slices.Insert(lines, 0, "needs:")
	}
	return slices.Insert(lines, 0, "faults:")
}

func (r *Run) steps() []string {
	all := r.handlers()
	if all == nil {
		return nil
	}
	usual := habitsOf(all)
	if r.Last > 0 {
		r.markConflict(all)
		r.weigh(all, usual)
		return r.stepLines(all, mostSteps, usual)
	}
	l := r.loopOf(all)
	progress := l.progress(all)
	r.markStuck(progress, l)
	r.weigh(progress, usual)
	lines := append(r.stepLines(progress, mostSteps/2, usual), r.loopLines(l, usual)...)
	return append(lines, r.lastState(all[len(all)-1], l)...)
}

// stepLines tells at most some number of the handlers, or fewer if many take two lines.
func (r *Run) stepLines(all []*handler, most int, usual habits) []string {
	chosen := choose(all, most)
	if len(chosen) == 0 {
		return nil
	}
	lines := []string{"steps:"}
	for _, h := range chosen {
		text := r.stepText(h, usual)
		if r.Panicked && h == r.failing(all) {
			text += ", and panics"
		}
		lines = append(lines, format(search.Line{At: h.Time, Text: text}, h.marked)...)
	}
	if len(lines) > mostStepLines {
		return r.stepLines(all, len(chosen)-1, usual)
	}
	return lines
}

// lastState says how a run has ended whose failure has no event.
func (r *Run) lastState(last *handler, l loop) []string {
	const mostLines = 3
	text := r.rename(r.Watcher.lastBadges(r.Trace.Header.Nodes))
	heading := "finally: "
	if r.Stalled {
		heading = "stuck: "
		if l.starts == nil && !last.isIdle() {
			text = strings.TrimPrefix(fmt.Sprintf("%s; the last step is at %v", text, search.Briefly(last.Time)), "; ")
		}
	}
	if text == "" {
		return nil
	}
	return prose.Wrap(spell.Line(heading+text, mostLines*textWidth), "  ", prose.AtMost(Width))
}

func (r *Run) rename(text string) string {
	if r.Rename == nil {
		return text
	}
	return r.Rename(text)
}

// format returns a line with its mark and its time in columns. A long text gets a second line, and is cut there, since a note
// may hold a whole log.
func format(l search.Line, marked bool) []string {
	mark := " "
	if marked {
		mark = ">"
	}
	parts := prose.Wrap(l.Text, "", prose.AtMost(textWidth))
	if clause := strings.LastIndex(parts[0], "; "); len(parts) > 1 && clause > textWidth/2 {
		parts = slices.Replace(parts, 0, 1, parts[0][:clause+1], parts[0][clause+2:])
	}
	lines := []string{fmt.Sprintf("%s %-8v %s", mark, search.Briefly(l.At), spell.Line(parts[0], textWidth))}
	if len(parts) > 1 {
		lines = append(lines, strings.Repeat(" ", timeWidth)+spell.Line(strings.Join(parts[1:], " "), textWidth))
	}
	return lines
}

// Wrap breaks the lines of a text that are longer than Width, and indents their continuations.
func Wrap(text string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		if !prose.AtMost(Width)(line) {
			margin := line[:len(line)-len(strings.TrimLeft(line, " "))]
			lines[i] = margin + strings.Join(prose.Wrap(line, "    ", prose.AtMost(Width-len(margin))), "\n"+margin)
		}
	}
	return strings.Join(lines, "\n")
}

func sortByTime(lines []search.Line) {
	slices.SortStableFunc(lines, func(a, b search.Line) int { return cmp.Compare(a.At, b.At) })
}

func latest(lines []search.Line, most int) []search.Line {
	sortByTime(lines)
	return lines[max(0, len(lines)-most):]
}
