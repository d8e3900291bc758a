package trace

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/sim"
)

// observeAll feeds the events of a trace to an observer, as a world would.
func observeAll(o sim.Observer, t *Trace) {
	for _, e := range t.Events {
		o.Observe(&sim.Event{ID: e.ID, Time: e.Time, Kind: e.Kind, Node: e.Node, Local: e.Local, Wall: e.Wall, From: e.From, To: e.To, K: e.K,
			Copy: e.Copy, Cause: e.Cause, At: e.At, Link: e.Link, Value: e.Value.Text, Text: e.Text, Role: e.Role, Cut: e.Cut, Step: e.Step, Fate: e.Fate})
	}
}

func recorded(t *Trace, k Keep) *Trace {
	r := &Recorder{Header: t.Header, Keep: k}
	observeAll(r, t)
	return r.Trace()
}

// statesAt replays all events to compute the state at a given time: which nodes are down or paused, their roles, and
// the active partitions.
func statesAt(t *Trace, at sim.Time) string {
	type state struct {
		down, paused bool
		role         string
	}
	nodes := make([]state, t.Header.Nodes)
	var cuts []string
	for _, e := range t.Events {
		if e.Time > at {
			break
		}
		switch e.Kind {
		case sim.Crashed:
			nodes[e.Node] = state{down: true}
		case sim.Recovered:
			nodes[e.Node].down = false
		case sim.Paused, sim.Resumed:
			nodes[e.Node].paused = e.Kind == sim.Paused
		case sim.BadgeSet:
			nodes[e.Node].role = e.Role
		case sim.CutMade:
			cuts = append(cuts, e.Text)
		case sim.CutHealed:
			if i := slices.Index(cuts, e.Text); i >= 0 {
				cuts = slices.Delete(cuts, i, i+1)
			}
		}
	}
	return fmt.Sprint(nodes, cuts)
}

// A trace that hit a limit or started late shows the same node states as the complete trace at every moment. Within the
// fully recorded span, no event is missing.
func TestStatesAreKnownBeyondTheRecord(t *testing.T) {
	beyond, later := 0, 0
	seeds := long.Size(15, 60)
	for seed := range uint64(seeds) {
		run := randomTrace(seed, 4, 2000)
		full := recorded(run, Keep{})
		from := sim.Time(0)
		if seed%3 > 0 {
			from = full.Header.End * sim.Time(seed%7) / 7
		}
		part := recorded(run, Keep{Events: 50 + int(seed), From: from, Landmarks: 2000})
		x := part.extent()
		for at := x.from; at <= x.until; at += 7 {
			require.Equal(t, statesAt(full, at), statesAt(part, at), "seed %d at %d of %+v", seed, at, x)
		}
		require.Equal(t, full.Header.End, x.until)
		var want []Event
		for _, e := range full.Events {
			if whole := part.Whole(); e.ID >= whole[0].ID && e.ID <= whole[len(whole)-1].ID {
				want = append(want, e)
			}
		}
		require.LessOrEqual(t, len(want)-len(part.Whole()), 1, "a badge at an end")
		require.NoError(t, part.Check())
		require.Equal(t, len(full.Events), len(part.Events)+int(part.Header.LeftBefore+part.Header.LeftAfter))
		if from > 0 {
			require.LessOrEqual(t, part.Whole()[0].Time, from)
			later++
		}
		beyond += len(part.Events) - x.last
		again, err := Read(strings.NewReader(draw(t, part, "jsonl", Options{})))
		require.NoError(t, err)
		require.Equal(t, part, again, "seed %d", seed)
	}
	require.Greater(t, beyond, 1000*seeds/60)
	require.Greater(t, later, seeds/3)
}

// A window that is recorded late is drawn the same as it would be from a complete trace.
func TestLateWindowsAreDrawnAsEarlyOnes(t *testing.T) {
	for seed := range uint64(30) {
		run := randomTrace(seed, 4, 3000)
		full := recorded(run, Keep{})
		from := full.Header.End / 2
		late := recorded(run, Keep{Events: 600, From: from, Landmarks: 2000})
		require.NotZero(t, late.Header.LeftBefore)
		o := Options{From: from, To: from + 100}
		require.Greater(t, late.extent().to, o.To)
		a, b := newLayout(full, o, 2000), newLayout(late, o, 2000)
		require.Equal(t, spansOf(a), spansOf(b), "seed %d", seed)
		require.Equal(t, len(a.bands), len(b.bands))
		require.Equal(t, len(a.glyphs), len(b.glyphs))
		require.Equal(t, len(a.arrows), len(b.arrows))
	}
}

func spansOf(l *layout) (list []string) {
	for _, s := range l.spans {
		list = append(list, fmt.Sprintf("%d %.6f %.6f %d %s %s", s.row, s.x0, s.x1, s.state, l.sel.trace.Sentence(s.from), s.label))
	}
	slices.Sort(list)
	return list
}

// A Writer keeps the same landmarks as a Recorder, and readers of version 1 know every key that it writes.
func TestWriterKeepsLandmarks(t *testing.T) {
	run := randomTrace(1, 4, 1000)
	var file bytes.Buffer
	k := Keep{Events: 100, Landmarks: 30}
	w, err := NewWriter(&file, run.Header, k)
	require.NoError(t, err)
	observeAll(w, run)
	require.NoError(t, w.Close(run.Header.End, ""))
	lines := strings.Split(strings.TrimSpace(file.String()), "\n")
	require.Regexp(t, `^\{"end":\d+,"events":\d+,"leftAfter":\d+,"limit":"events; whole to \d+; landmarks to \d+"\}$`, lines[len(lines)-1])
	got, err := Read(&file)
	require.NoError(t, err)
	want := recorded(run, k)
	require.Equal(t, want, got)
	require.Equal(t, 130, len(got.Events))
	require.Equal(t, "events", got.Header.Limit)

	_, err = NewWriter(&file, run.Header, Keep{From: 5})
	require.ErrorContains(t, err, "Keep.From is 5ns, want 0")
}

// A trace without landmarks, like those from the released version, is drawn only as far as it goes.
func TestLanesEndWhereTheRecordDoes(t *testing.T) {
	tr := tell("n0 init\nn1 init\nn0 badge\nn0 send n1\nn1 deliver n0")
	tr.Events[2].Role = "leader"
	tr.Header.Nodes, tr.Header.End, tr.Header.LeftAfter, tr.Header.Limit = 2, milli(60_000), 7, "events"
	for _, o := range []Options{{}, {To: milli(30_000)}, {From: milli(2), To: milli(30_000)}} {
		l := newLayout(tr, o, 100)
		require.Equal(t, milli(4), l.sel.to)
		require.Contains(t, strings.Join(l.notes, " "), "The trace ends at 4ms and omits 7 events after that.")
	}
	after := newLayout(tr, Options{From: milli(20_000), To: milli(30_000)}, 100)
	require.Empty(t, after.glyphs)
	require.Empty(t, after.spans)
	require.Equal(t, after.sel.from, after.sel.to)
}

// The axis ends at or shortly after the last event, even if the run continues without events.
func TestAxisEndsAtTheLastEvent(t *testing.T) {
	tr := tell("n0 init\nn1 init\nn0 send n1\nn1 deliver n0\nn0 note")
	tr.Header.End = milli(3_600_000)
	require.InDelta(t, float64(milli(4)), float64(choose(tr, Options{}, 100).to), float64(milli(4))/20)
	require.Equal(t, milli(90), choose(tr, Options{To: milli(90)}, 100).to)
	s := choose(tr, Options{}, 3)
	require.InDelta(t, float64(milli(2)), float64(s.to), float64(milli(2))/20)
	require.True(t, s.shown[2], "the last one is on the picture")
}

// The diagram does not show what happens to a message after the window, or the transit time of a message sent before
// recording began.
func TestMessagesBeyondTheWindow(t *testing.T) {
	tr := tell("n0 init\nn1 init\nn0 send n1\nn0 note\nn0 note\nn0 note")
	lost := tr.Events[2]
	lost.ID, lost.Link, lost.Kind, lost.Node, lost.Cause, lost.At = 4, 3, sim.Drop, sim.Nobody, sim.Loss, milli(5)
	tr.Events[3] = lost
	tr.Events[3].Time = tr.Events[2].Time
	require.NoError(t, tr.Check())
	open := newLayout(tr, Options{To: milli(4)}, 100)
	require.Len(t, open.arrows, 1)
	require.Equal(t, -1, open.arrows[0].end)
	whole := newLayout(tr, Options{}, 100)
	require.True(t, whole.arrows[0].lost)

	late := tell("n0 init\nn1 init\nn0 send n1\nn0 note\nn0 note\nn1 deliver n0")
	late.Events, late.Header.LeftBefore = late.Events[3:], 3
	svg := &drawing{layout: newLayout(late, Options{}, 100), canvas: newCanvas()}
	svg.measure()
	require.Equal(t, milli(3), svg.sel.from, "lanes begin with the record")
	from, to := svg.ends(&svg.arrows[0])
	require.InDelta(t, 26, to.x-from.x, 1e-9)
}

// This test compares the text diagram of a late window with one drawn by hand. The leader and the crashed nodes are
// known before the window's first event.
func TestTextOfALateWindow(t *testing.T) {
	tr := tell("n0 init\nn1 init\nn0 badge\nn1 crash\nn0 note\nn0 note\nn0 crash\nn1 recover\nn1 note")
	tr.Header.Nodes, tr.Header.Title, tr.Events[2].Role = 2, "by hand", "leader"
	tr.Events[5].Value = Value{Type: "string", Text: "hello"}
	late := recorded(tr, Keep{Events: 1, From: milli(5), Landmarks: 10})
	want := `
by hand
seed 0, 2 nodes, time axis: event order, evenly spaced; labels are true time

At 5ms: leader {n0}, down {n1}

      n0            n1
5ms   •             ░  n0 notes: hello
    (from here on only faults and role changes are recorded)
6ms   ▓             ░  n0 crashes
7ms   ░             △  n1 recovers

• note   ▓ crash   △ recovers

The trace starts at 5ms and omits 3 events before that.
After 5ms the trace has only faults and role changes, and omits 1 event.
`
	require.Equal(t, strings.TrimLeft(want, "\n"), draw(t, late, "text", Options{Mapping: Rank, From: milli(5)}))
}
