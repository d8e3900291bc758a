package program

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"lightcone/internal/host"
	"lightcone/internal/host/kernel"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// Line is a line of a run's timeline, which merges the logs of all nodes with the faults and the operations.
type Line struct {
	At   sim.Time
	Node sim.NodeID // sim.Nobody if the line is about no single node
	Kind LineKind
	Text string

	serial int           // counts the lines in the order in which they became known, from 1
	place  int           // the serial of the line that this one is shown with: its own, or for a loss that of the crash
	output kernel.Output // zero unless the program has written the line
	offset int           // in that output
}

// LineKind says where a line comes from.
type LineKind string

// The kinds of line.
const (
	LogLine       LineKind = "log"
	OperationLine LineKind = "op"
	FaultLine     LineKind = "fault"  // a fault, its repair, or what it has destroyed
	SystemLine    LineKind = "system" // an exit, a restart or the end of the run
)

// The limits of a timeline. Above either, it forgets its older half.
const (
	maxTimelineLines = 1 << 20
	maxTimelineBytes = 128 << 20
)

// timeline collects the lines of a run. It is also the observer of faults, and does nothing until it is turned on.
type timeline struct {
	on      bool
	machine *kernel.Machine
	names   []string
	added   func(*Line) // may be nil

	lines      []*entry
	serial     int
	size       int
	unfinished map[sim.NodeID]*entry // the lines that have no newline yet
	crashes    map[sim.NodeID]*entry // the latest of each node
}

// entry is a line whose text may still grow.
type entry struct {
	Line
	text []byte
}

// KeepTimeline makes the run fill Result.Timeline. Call it before Advance.
func (r *Run) KeepTimeline() {
	t := &r.timeline
	t.on = true
	t.machine = r.machine
	t.unfinished = map[sim.NodeID]*entry{}
	t.crashes = map[sim.NodeID]*entry{}
	for _, n := range r.cfg.Nodes {
		t.names = append(t.names, n.Name)
	}
}

func (t *timeline) add(node sim.NodeID, kind LineKind, text string) *entry {
	if len(t.lines) >= maxTimelineLines || t.size > maxTimelineBytes {
		t.forgetOlderHalf()
	}
	t.serial++
	e := &entry{text: []byte(text)}
	e.Line = Line{At: t.machine.World.Now(), Node: node, Kind: kind, serial: t.serial, place: t.serial, output: t.machine.Output()}
	t.lines = append(t.lines, e)
	t.size += len(text)
	if t.added != nil {
		t.added(&e.Line)
	}
	return e
}

func (t *timeline) forgetOlderHalf() {
	half := len(t.lines) / 2
	for _, e := range t.lines[:half] {
		t.size -= len(e.text)
	}
	t.lines = slices.Delete(t.lines, 0, half)
}

// log adds the text of kernel.Config.Log.
func (t *timeline) log(node sim.NodeID, text []byte) {
	switch {
	case !t.on:
	case t.machine.Output().Event == 0:
		t.logOfSystem(node, text)
	default:
		offset := 0
		for part := range bytes.Lines(text) {
			t.logPart(node, part, offset)
			offset += len(part)
		}
	}
}

// logPart adds a line, or a part of one, that starts at an offset in the output of the current event.
func (t *timeline) logPart(node sim.NodeID, part []byte, offset int) {
	if bytes.HasPrefix(part, sdkPrefix) {
		return
	}
	e := t.unfinished[node]
	if e == nil {
		e = t.add(node, LogLine, "")
		e.offset = offset
	}
	e.text = append(e.text, part...)
	t.size += len(part)
	t.unfinished[node] = e
	if bytes.HasSuffix(part, []byte("\n")) || isWholeReport(e.text) {
		delete(t.unfinished, node)
	}
}

func (t *timeline) logOfSystem(node sim.NodeID, text []byte) {
	delete(t.unfinished, node)
	kind := SystemLine
	if bytes.HasPrefix(text, []byte(kernel.HitPrefix)) {
		kind = FaultLine
	}
	for line := range bytes.Lines(bytes.TrimSpace(text)) {
		t.add(node, kind, string(line))
	}
}

// Wants implements sim.Chooser. It leaves out lost packets, which TCP sends again, and what remounted reports better.
func (*timeline) Wants(k sim.Kind) bool {
	if k == sim.Held || k == sim.Released { // the hold has a line, so its packets need none
		return false
	}
	return k.Fault() && k != sim.Drop && k != sim.WriteLost && k != sim.Recovered
}

// Observe implements sim.Observer.
func (t *timeline) Observe(e *sim.Event) {
	switch {
	case !t.on:
	case e.Kind == sim.Crashed && t.machine.KeepsPower(e.Node):
		t.goesDown(e.Node, SystemLine, "the process ends")
	case e.Kind == sim.Crashed, e.Kind == sim.Custom && e.Text == kernel.PowerFails:
		t.goesDown(e.Node, FaultLine, kernel.PowerFails)
	default:
		t.add(e.Node, FaultLine, t.describeFault(e))
	}
}

// describeFault puts a fault into the words of a transcript, without the subject that the line has in its own column.
func (t *timeline) describeFault(e *sim.Event) string {
	var r trace.Recorder
	r.Observe(e)
	sentence := r.Trace().NamedSentence(0, t.names)
	subject, rest, _ := strings.Cut(sentence, " ")
	if e.Node != sim.Nobody && strings.TrimSuffix(subject, ":") == t.names[e.Node] {
		return rest
	}
	return sentence
}

func (t *timeline) goesDown(node sim.NodeID, kind LineKind, text string) {
	delete(t.unfinished, node)
	t.crashes[node] = t.add(node, kind, text)
}

// remounted adds a node's restart. Only now is it known what the crash has destroyed, but that belongs with the crash.
func (t *timeline) remounted(node sim.NodeID) {
	crash := t.crashes[node]
	if crash == nil {
		return
	}
	for _, text := range t.machine.Lost(node) {
		loss := t.add(node, FaultLine, text)
		loss.At = crash.At
		loss.place = crash.place
	}
	t.add(node, SystemLine, "restarts")
}

// finish adds the end of the run, and returns the lines in order. The failure may be nil.
func (t *timeline) finish(f *host.Failure) Timeline {
	if !t.on {
		return Timeline{}
	}
	if f == nil {
		t.add(sim.Nobody, SystemLine, "the run ends")
	} else {
		t.add(f.Node, SystemLine, "the run ends: "+strings.ReplaceAll(f.Symptom, "\n", " "))
	}
	slices.SortStableFunc(t.lines, func(a, b *entry) int { return cmp.Compare(a.place, b.place) })
	result := Timeline{names: t.names, forgotten: t.serial - len(t.lines)}
	pending := pendingOperations{}
	for _, e := range t.lines {
		e.Text = string(bytes.TrimRight(e.text, "\r\n"))
		if text := pending.describe(e.Node, e.text); text != "" {
			e.Kind = OperationLine
			e.Text = text
		}
		result.Lines = append(result.Lines, e.Line)
	}
	return result
}
