package program

import (
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/trace"
)

// Timeline is the merged log of a finished run. Its lines are numbered from 1.
type Timeline struct {
	Lines []Line

	names     []string
	forgotten int // lines before the first
}

// Text returns all lines.
func (t Timeline) Text() []byte {
	text := t.Excerpt(1, len(t.Lines))
	if t.forgotten > 0 { // at the end, so that the numbers match those of an editor
		text = fmt.Appendf(text, "(%d earlier lines are left out)\n", t.forgotten)
	}
	return text
}

// Excerpt returns the lines from one number to another, each with its number, time, node and kind.
func (t Timeline) Excerpt(first, last int) (text []byte) {
	numberWidth := len(strconv.Itoa(len(t.Lines)))
	nameWidth := 0
	for _, name := range t.names {
		nameWidth = max(nameWidth, len(name))
	}
	for number := max(first, 1); number <= last; number++ {
		l := &t.Lines[number-1]
		name := "-"
		if l.Node != sim.Nobody {
			name = t.names[l.Node]
		}
		seconds := time.Duration(l.At).Seconds()
		text = fmt.Appendf(text, "%*d %11.6fs  %-*s  %-6s  %s\n", numberWidth, number, seconds, nameWidth, name, l.Kind, l.Text)
	}
	return text
}

// maxDrawn is the number of one event's lines that a diagram shows. A server that starts may log hundreds.
const maxDrawn = 4

// ForDiagram returns the log lines, without the reports. A diagram already marks the operations that matter.
func (t Timeline) ForDiagram() (logs []trace.LogLine) {
	drawn := map[uint64]int{} // by event
	for i, l := range t.Lines {
		o := l.output
		if l.Kind != LogLine || drawn[o.Event] == maxDrawn || meantAsReport.MatchString(l.Text) {
			continue
		}
		drawn[o.Event]++
		words := strings.Fields(messageOf(l.Text))
		text := fmt.Sprintf("L%d %s", i+1, strings.Join(words, " "))
		logs = append(logs, trace.LogLine{After: o.Record, Time: l.At, Node: l.Node, Local: o.Local, Wall: o.Wall, Text: text})
	}
	return logs
}

// timestamp matches the date and time at the start of a log line, after any process ID.
var timestamp = regexp.MustCompile(`^(\[\d+\] )?(time=)?\d{4}[/-]\d\d[/-]\d\d[ T]\d\d:\d\d:\d\d\S*\s+`)

// messageOf returns the part of a log line that is worth a short label.
func messageOf(line string) string {
	var structured struct{ Msg, Message string }
	if json.Unmarshal([]byte(line), &structured) == nil {
		return cmp.Or(structured.Msg, structured.Message, line)
	}
	return timestamp.ReplaceAllString(line, "")
}

// pendingOperations holds the operations that have been invoked.
type pendingOperations map[reportedOperation]check.Op

type reportedOperation struct {
	node sim.NodeID
	id   string
}

// describe puts a node's report of an operation into words. It returns "" for any other line.
func (pending pendingOperations) describe(node sim.NodeID, line []byte) string {
	r, isReport, err := Parse(line)
	if !isReport || err != nil {
		return ""
	}
	key := reportedOperation{node, r.ID}
	op, invoked := pending[key]
	switch {
	case r.Kind == Invoke:
		pending[key] = r.Op
		if r.Name != "" {
			return "invoke " + requestOf(r.Op) + " at " + r.Name
		}
		return "invoke " + requestOf(r.Op)
	case (r.Kind == Fail || r.Kind == Unknown) && invoked:
		return string(r.Kind) + " " + requestOf(op)
	case r.Kind == OK && invoked:
		if result, err := r.Result.of(op.Kind); err == nil {
			completed := check.Operation{Op: op, Outcome: check.OK, Result: result}
			return "ok " + completed.Label()
		}
	}
	return ""
}

func requestOf(op check.Op) string {
	unanswered := check.Operation{Op: op, Outcome: check.Unknown}
	return strings.TrimSuffix(unanswered.Label(), ": ?")
}
