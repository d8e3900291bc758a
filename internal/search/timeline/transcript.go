package timeline

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/search"
	"lightcone/internal/text/prose"
	"lightcone/internal/text/spell"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// Transcript returns the whole run: every fault, and every step with its changes, writes and messages.
func (r *Run) Transcript() []string {
	r.Watcher = cmp.Or(r.Watcher, NewWatcher(0, 0))
	all := r.handlers()
	if all == nil {
		return nil
	}
	lines := []string{"every step:"}
	if first := all[0]; first.Kind != sim.Init || first.Time > 0 {
		lines[0] = fmt.Sprintf("every step from %v on:", search.Briefly(first.Time))
	}
	failing := r.failing(all)
	for i := range r.Trace.Events {
		e := &r.Trace.Events[i]
		switch {
		case len(all) > 0 && all[0].Event == e:
			text := r.wholeStepText(all[0])
			if all[0] == failing && r.isPanicOfNode() {
				text += ", and panics"
			}
			lines = append(lines, r.uncut(e.Time, text)...)
			all = all[1:]
		case r.Last > 0 && e.ID > r.Last:
		case e.Kind.Fault() && e.Kind != sim.Recovered: // a step says that the node restarts
			lines = append(lines, r.uncut(e.Time, "fault: "+r.Trace.Sentence(i))...)
		}
	}
	return append(lines, r.outsidePanic()...)
}

func (r *Run) wholeStepText(h *handler) string {
	var parts []string
	for _, s := range h.effects {
		parts = append(parts, s.String())
	}
	if changes := slices.Concat(h.changes, h.ticks); len(changes) > 0 {
		parts = append(parts, strings.Join(prose.Strings(changes, change.String), ", "))
	}
	parts = append(parts, sendTexts(h.sends)...)
	trigger := h.trigger(wholeContent(h.Event))
	return strings.TrimSuffix(trigger+": "+strings.Join(parts, "; "), ": ")
}

// sendTexts returns a text for each distinct message, with its receivers.
func sendTexts(sends []*trace.Event) (texts []string) {
	receivers := map[string][]sim.NodeID{}
	for _, e := range sends {
		text := wholeContent(e)
		if receivers[text] == nil {
			texts = append(texts, text)
		}
		receivers[text] = append(receivers[text], e.To)
	}
	for i, text := range texts {
		texts[i] = fmt.Sprintf("sends %s to %s", text, teller.Nodes(receivers[text]))
	}
	return texts
}

// wholeContent returns the text of a message, or its type if that text is blank.
func wholeContent(e *trace.Event) string {
	if text := e.Value.Text; strings.TrimSpace(spell.Line(text, len(text))) != "" {
		return text
	}
	return typeName(e)
}

// uncut is like format, but takes as many lines as the text needs.
func (r *Run) uncut(at sim.Time, text string) []string {
	lines := prose.Wrap(spell.Line(r.rename(text), len(text)+textWidth), "", prose.AtMost(textWidth))
	for i, line := range lines {
		margin := strings.Repeat(" ", timeWidth)
		if i == 0 {
			margin = fmt.Sprintf("  %-8v ", search.Briefly(at))
		}
		lines[i] = margin + line
	}
	return lines
}
