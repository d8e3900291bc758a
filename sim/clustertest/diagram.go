package clustertest

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/host/kernel"
	"lightcone/internal/search/harness"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/trace"
)

// The sizes of the diagrams.
const (
	recordedEvents = 100_000 // from the end of the run; faults are recorded from its start
	excerptItems   = 36      // the messages and notes that fit across a screen, with their labels
	excerptMarks   = 6       // faults with a caption
	excerptWidth   = 1400    // pixels
)

// recording holds the events for the diagrams of a run.
type recording struct {
	s      *simulation
	last   trace.Recorder // the end of the run
	faults trace.Recorder // the faults and roles of the whole run
}

func newRecording(s *simulation) *recording {
	header := trace.Header{Seed: s.job.Seed, Nodes: len(s.names), Lanes: s.names, Level: trace.Messages}
	return &recording{s, trace.Recorder{Header: header, Keep: trace.Keep{Last: recordedEvents}}, trace.Recorder{Keep: trace.Keep{Last: recordedEvents}}}
}

func (r *recording) Observe(e *sim.Event) {
	if e = kernel.Drawn(e); e == nil {
		return
	}
	if e.Kind == sim.Custom {
		named := *e
		named.Text, e = r.s.named(e.Text), &named
	}
	r.last.Observe(e)
	if setsState(e.Kind) {
		r.faults.Observe(e)
	}
}

// setsState reports whether events of kind k change how a node's line is drawn in a diagram: starts, role changes and
// faults.
func setsState(k sim.Kind) bool { return k == sim.Init || k == sim.BadgeSet || k >= sim.Crashed }

// trace returns the last events of the run, preceded by all earlier faults.
func (r *recording) trace() *trace.Trace {
	t := r.last.Trace()
	if len(t.Events) > 0 {
		first := t.Events[0].ID
		earlier := slices.DeleteFunc(r.faults.Trace().Events, func(e trace.Event) bool { return e.ID >= first })
		t.Events, t.Header.First = append(earlier, t.Events...), first
	}
	return t
}

// mark sets the caption of a fault's event.
func (s *simulation) mark(event uint64, caption string) {
	s.marks = slices.DeleteFunc(s.marks, func(m trace.Mark) bool { return m.Events[0] == event })
	s.marks = append(s.marks, trace.Mark{Events: []uint64{event}, Caption: trace.Caption(caption)})
}

// failureMark marks where the run failed: the last response of a counterexample, or else the last event of the node at
// fault.
func (s *simulation) failureMark(t *trace.Trace) (trace.Mark, bool) {
	caption, _, _ := strings.Cut(s.failure.Error(), "\n")
	node, at := sim.NodeID(slices.Index(s.names, s.failure.NodeName)), s.machine.World.Now()
	if last := s.lastOfCounterexample(); last != nil {
		node, at, caption = sim.NodeID(last.Client), last.Return, s.failure.Symptom
	}
	for _, anyNode := range []bool{node < 0, true} {
		for _, e := range slices.Backward(t.Events) {
			if e.Time <= at && e.Node != sim.Nobody && e.Kind != sim.BadgeSet && (anyNode || e.Node == node) {
				if e.Time < at { // the failure is at a timer, or at the end of the run
					caption = fmt.Sprintf("later, at %v: %s", at, caption)
				}
				return trace.Mark{Events: []uint64{e.ID}, Caption: trace.Caption(caption)}, true
			}
		}
	}
	return trace.Mark{}, false
}

// lastOfCounterexample returns the operation of a failed consistency check that returned last, or nil.
func (s *simulation) lastOfCounterexample() (last *check.Operation) {
	if s.witness == nil {
		return nil
	}
	for i, op := range s.witness.Ops {
		if op.Return != sim.Never && (last == nil || op.Return > last.Return) {
			last = &s.witness.Ops[i]
		}
	}
	return last
}

// writeDiagrams writes two diagrams. One fits on a screen and has the faults, the failure and the messages nearest to
// them. The other has every message, and opens on the failure.
func (s *simulation) writeDiagrams(name string) error {
	t := s.recording.trace()
	t.Header.Title = fmt.Sprintf("%s, seed %d: %s", s.t.Name(), s.job.Seed, s.failure.Symptom)
	t.Header.End = max(t.Header.End, s.machine.World.Now())
	marks := slices.DeleteFunc(slices.Clone(s.marks), func(m trace.Mark) bool {
		_, found := t.Index(m.Events[0])
		return !found
	})
	marks = marks[max(len(marks)-excerptMarks, 0):]
	full := trace.Options{Mapping: trace.Compressed, Names: s.names}
	failed := len(t.Events) - 1
	if m, ok := s.failureMark(t); ok {
		marks = slices.Insert(marks, 0, m)
		failed, _ = t.Index(m.Events[0])
		trace.At(t.Events[failed].Time, m.Events[0], m.Caption).Show(t, &full)
	}
	full.Marks = marks
	return errors.Join(
		harness.WriteDiagram(name, excerpt(t, marks, failed), trace.Options{Mapping: trace.Rank, Marks: marks, Width: excerptWidth, Names: s.names}),
		harness.WriteDiagram(name+"-full", t, full),
	)
}

// excerpt returns a trace with all faults and role changes, and with only the messages and notes that are nearest to
// the marks. It ends with the failure at the given index or with the last mark, and labels each gap.
func excerpt(t *trace.Trace, marks []trace.Mark, failed int) *trace.Trace {
	keep, last := nearest(t, marks, failed)
	short := &trace.Trace{Header: t.Header}
	h := &short.Header
	h.First, h.LeftBefore = 0, 0
	roles := map[sim.NodeID]string{}
	gap, omitted := 0, 0 // the index of the current gap's label, and its number of messages
	for i, e := range t.Events[:last+1] {
		changes := setsState(e.Kind) && (e.Kind != sim.BadgeSet || roles[e.Node] != e.Role)
		if e.Kind == sim.BadgeSet || e.Kind == sim.Crashed {
			roles[e.Node] = e.Role
		}
		switch {
		case keep[i] || changes:
			short.Events, h.End = append(short.Events, e), e.Time
			if keep[i] && e.Kind == sim.Send {
				omitted = 0
			}
		case e.Kind == sim.Send:
			if omitted++; omitted == 1 {
				gap = len(short.Events)
				short.Events = append(short.Events, trace.Event{ID: e.ID, Time: e.Time, At: e.Time, Kind: sim.Custom,
					Node: sim.Nobody, From: sim.Nobody, To: sim.Nobody, Text: "1 message omitted"})
			} else {
				short.Events[gap].Text = fmt.Sprintf("%d messages omitted", omitted)
			}
		}
	}
	return short
}

// nearest selects the events for a short diagram: the highlighted ones (marks), and up to excerptItems messages and
// notes around them. It expands around each mark in turn, and only backward from the failure. It also returns the index
// of the last event selected.
func nearest(t *trace.Trace, marks []trace.Mark, failed int) (keep []bool, last int) {
	type cursor struct{ at, step int }
	cursors := []cursor{{failed, -1}}
	keep, last = make([]bool, len(t.Events)), failed
	for _, m := range marks {
		i, _ := t.Index(m.Events[0])
		keep[i], last = true, max(last, i)
		if i != failed {
			cursors = append(cursors, cursor{i, -1}, cursor{i, 1})
		}
	}
	end := last
	for room, moved := excerptItems, true; room > 0 && moved; {
		moved = false
		for k := range cursors {
			c := &cursors[k]
			for ; c.at >= 0 && c.at <= end; c.at += c.step {
				if kind := t.Events[c.at].Kind; !keep[c.at] && (kind == sim.Send || kind == sim.Note) {
					keep[c.at], moved, room = true, true, room-1
					break
				}
			}
		}
	}
	// A message is kept whole: its send, and its deliveries or losses.
	for i := range t.Events {
		if send := t.Cause(i); send >= 0 && t.Events[i].Message() && (keep[i] || keep[send]) {
			keep[send], keep[i] = true, i <= end
		}
	}
	return keep, end
}
