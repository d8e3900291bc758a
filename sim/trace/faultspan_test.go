package trace

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// impaired is a run in which a node is slow, another lies, and the network is disturbed until the end.
func impaired() *traceBuilder {
	s := newTraceBuilder("Ailing", "", "", "")
	begin := func(at time.Duration, node sim.NodeID, text string) {
		s.add(at, Event{Kind: sim.Custom, Node: node, Text: text, Impairment: impairmentFromText(text)})
	}
	begin(10*ms, 0, "slow n0 by 10 as a")
	begin(20*ms, 1, "lie n1 by corrupt")
	begin(30*ms, 0, "drift clock of n0 by 200ppm as b")
	begin(40*ms, sim.Nobody, "disturb all losing 0.2 as c")
	begin(50*ms, 1, "heal a") // ends nothing, since that fault is on another node
	begin(60*ms, 0, "heal a")
	begin(70*ms, 1, "heal ")
	begin(80*ms, 2, "step clock of n2 by 1s")
	s.deliver(100*ms, s.send(90*ms, 0, 2, "hello"))
	return s
}

// A lasting fault is drawn for its whole duration, with a distinct style for lies. An instant fault is drawn as a
// symbol.
func TestAilments(t *testing.T) {
	s := impaired()
	require.Equal(t, []faultSpan{{0, 5}, {1, 6}, {2, -1}, {3, -1}}, s.t.faultSpans())
	page := readPage(t, writePage(t, s.t, Options{}))
	require.Equal(t, []pageFault{{0, 5, false, sim.Slowed}, {1, 6, true, sim.Lying}, {2, -1, false, sim.Drifting}, {3, -1, false, sim.Disturbed}}, page.Ails)

	var b strings.Builder
	require.NoError(t, writeSVG(&b, s.t, Options{}))
	drawn := b.String()
	require.Equal(t, 3+1, strings.Count(drawn, `class="ails"`), "with that of the legend")
	require.Equal(t, 1+1, strings.Count(drawn, `class="lies"`))
	for _, label := range []string{">slow by 10<", ">lie by corrupt<", ">drift clock by 200ppm<", ">disturb all losing 0.2<", ">step clock by 1s<"} {
		require.Contains(t, drawn, label)
	}
	require.NotContains(t, drawn, ">heal a<")

	b.Reset()
	require.NoError(t, writeSVG(&b, s.t, Options{From: sim.Time(15 * ms), To: sim.Time(55 * ms)}))
	require.Contains(t, b.String(), ">slow by 10<", "it began before the window")

	b.Reset()
	require.NoError(t, writeText(&b, s.t, Options{}))
	for line, want := range map[string]string{" 20ms ": "╎◆│", " 60ms ": "◆╎│", " 70ms ": "╎◆│", " 80ms ": "╎│◆"} {
		at := strings.Index(b.String(), line)
		require.Positive(t, at, b.String())
		row, _, _ := strings.Cut(b.String()[at+len(line):], " n")
		require.Equal(t, want, strings.ReplaceAll(strings.TrimSpace(row), " ", ""), line)
	}
}

// A fault's Impairment, not its text, determines whether it lasts, even after a round trip through a file.
func TestImpairmentsDoNotDependOnWording(t *testing.T) {
	s := newTraceBuilder("Reworded", "", "")
	s.add(10*ms, Event{Kind: sim.Custom, Node: 0, Text: "n0 takes ten times as long", Impairment: &sim.Impairment{Type: sim.Slowed, Name: "a"}})
	s.add(20*ms, Event{Kind: sim.Custom, Node: 1, Text: "slow news day"})
	s.add(30*ms, Event{Kind: sim.Custom, Node: 0, Text: "n0 is fast again", Impairment: &sim.Impairment{Type: sim.Slowed, Name: "a", Healed: true}})
	var file strings.Builder
	require.NoError(t, Write(&file, s.t, "jsonl", Options{}))
	read, err := Read(strings.NewReader(file.String()))
	require.NoError(t, err)
	require.Equal(t, []faultSpan{{0, 2}}, read.faultSpans())
}

// Traces of version 0.2.0 have only the text of a fault.
func TestImpairmentsOfOlderTraces(t *testing.T) {
	read, err := Read(strings.NewReader(`{"lightcone":1,"seed":1,"nodes":1,"level":"full"}
{"id":1,"t":0,"kind":"init","node":0}
{"id":2,"t":10,"kind":"custom","node":0,"text":"slow n0 by 10 as a"}
{"id":3,"t":20,"kind":"custom","node":0,"text":"heal a"}
{"end":30,"events":3}
`))
	require.NoError(t, err)
	require.Equal(t, []faultSpan{{1, 2}}, read.faultSpans())
}
