package trace

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// heldRun is the run of everything with other faults: a hold that is healed into a second one, a block, and a hold
// that is never healed.
func heldRun() sim.Config {
	n0, n1, n2, n3 := []sim.NodeID{0}, []sim.NodeID{1}, []sim.NodeID{2}, []sim.NodeID{3}
	c := everything()
	c.Network = sim.ConstantDelay(8 * time.Millisecond)
	c.Drop = nil
	c.Faults = []sim.Fault{sim.Schedule{
		{Time: milli(30), Action: sim.Hold{Name: "h1", Type: "job", From: n2, To: n0, OneWay: true, For: 80 * time.Millisecond}},
		{Time: milli(60), Action: sim.Block{Name: "k", Type: "done", From: n0, To: n3}},
		{Time: milli(120), Action: sim.Heal{Name: "k"}},
		{Time: milli(150), Action: sim.Hold{Name: "h2", From: n2, OneWay: true}},
		{Time: milli(160), Action: sim.Heal{Name: "h1"}},
		{Time: milli(190), Action: sim.Hold{Name: "h3", Type: "done", From: n0, To: n1, OneWay: true}},
		{Time: milli(260), Action: sim.Heal{Name: "h2"}},
	}}
	return c
}

func heldTrace(t testing.TB, k Keep) *Trace {
	return record(t, heldRun(), k, Header{Title: "Holds and blocks"})
}

// endOfHeldRun keeps only events from after the start of the last hold.
var endOfHeldRun = Keep{Last: 90, Landmarks: 100}

func TestHeldMessagesSurviveEveryRecording(t *testing.T) {
	for name, tr := range map[string]*Trace{
		"whole":     heldTrace(t, Keep{}),
		"end":       heldTrace(t, endOfHeldRun),
		"bare end":  heldTrace(t, Keep{Last: 90}),
		"start":     heldTrace(t, Keep{Events: 100, Landmarks: 100}),
		"from":      heldTrace(t, Keep{Events: 40, From: milli(200), Landmarks: 100}),
		"of faults": record(t, heldRun(), Keep{}, Header{Level: Faults}),
	} {
		t.Run(name, func(t *testing.T) {
			require.NoError(t, tr.Check())
			file := encode(t, tr)
			back, err := Read(bytes.NewReader(file))
			require.NoError(t, err)
			require.Equal(t, string(file), string(encode(t, back)))
			require.NotEmpty(t, newLayout(back, Options{}, svgLimit).waits)
			for _, format := range Formats() {
				for _, mapping := range []Mapping{TrueTime, Rank, Compressed, OwnClock} {
					require.NotContains(t, draw(t, back, format, Options{Mapping: mapping}), "NaN\"")
				}
			}
		})
	}
}

func TestExportsTellOfHeldMessages(t *testing.T) {
	tr := heldTrace(t, Keep{})
	for _, format := range []string{"text", "transcript", "shiviz", "perfetto"} {
		out := draw(t, tr, format, Options{})
		require.Contains(t, out, "job 2 from n2 to n0 is held by h1", format)
		require.Contains(t, out, "job 2 from n2 to n0 is released, sent ", format)
	}
}

func TestMessagesOfALinkShareAWait(t *testing.T) {
	l := newLayout(heldTrace(t, Keep{}), Options{Mapping: TrueTime}, svgLimit)
	require.Len(t, l.waits, 2)
	jobs, responses := l.waits[0], l.waits[1]
	require.True(t, jobs.released)
	require.Equal(t, l.axis.scale(int64(milli(260))), jobs.x1, "the second hold catches what the first releases")
	require.Len(t, jobs.messages, 5, "n2 sends every 40ms: twice within the window of h1, and three times during h2")
	require.False(t, responses.released)
	require.Equal(t, 1.0, responses.x1)
}

func TestSVGShowsHoldsThatBeganBeforeIt(t *testing.T) {
	for name, svg := range map[string]string{
		"whole":  draw(t, heldTrace(t, Keep{}), "svg", Options{}),
		"window": draw(t, heldTrace(t, Keep{}), "svg", Options{From: milli(240)}),
		"end":    draw(t, heldTrace(t, endOfHeldRun), "svg", Options{}),
	} {
		for _, label := range []string{"5 × job to n0 held", "hold {n2} -/&gt; all", "hold {n0} -/&gt; {n1} type done", "still held"} {
			require.True(t, strings.Contains(svg, ">"+label+"</text>"), "%s lacks %q", name, label)
		}
		require.Equal(t, name == "whole", strings.Contains(svg, "block {n0} | {n3} type done"), name)
	}
}

func TestNoNodeSeesAHold(t *testing.T) {
	l := newLayout(heldTrace(t, Keep{}), Options{View: AsNode, As: 0}, svgLimit)
	require.Empty(t, l.waits)
	require.Empty(t, l.filters)
}

func TestFilterLabelKeepsItsType(t *testing.T) {
	names := nodeNames{"paris", "tokyo"}
	for text, want := range map[string]string{
		"hold all type as as h":         "hold all type as",
		"hold {n1} | {n0} type n1 as h": "hold {tokyo} | {paris} type n1",
	} {
		e := Event{Kind: sim.Custom, Text: text, Impairment: &sim.Impairment{Type: sim.Holding, Name: "h"}}
		require.Equal(t, want, faultLabel(&e, names))
	}
}
