package trace

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

func TestCrossStandsNextToTheNodeThatLostTheMessage(t *testing.T) {
	s := newTraceBuilder("n4 is cut off", "a", "b", "c", "d", "e")
	for id := range sim.NodeID(5) {
		s.on(0, id, sim.Init, "")
	}
	s.add(ms, Event{Kind: sim.CutMade, Text: "cut", Cut: &sim.Cut{Name: "cut", From: []sim.NodeID{4}, To: []sim.NodeID{0, 1, 2, 3}}})
	s.end(10*ms, s.send(10*ms, 0, 4, "in"), Event{Kind: sim.Drop, Cause: sim.Partition, At: sim.Time(15 * ms)})
	s.end(20*ms, s.send(20*ms, 4, 0, "out"), Event{Kind: sim.Drop, Cause: sim.Partition, At: sim.Time(25 * ms)})
	s.end(28*ms, s.send(26*ms, 0, 3, "dead"), Event{Kind: sim.Drop, Cause: sim.Dead, At: sim.Time(28 * ms)})
	s.t.Header.End = sim.Time(30 * ms)

	arrows := newLayout(s.t, Options{}, 100).arrows
	require.Len(t, arrows, 3)
	for i, lane := range []float64{4, 4, 3} {
		a := arrows[i]
		cross := float64(a.from) + a.stop*float64(a.to-a.from)
		require.InDelta(t, lane, cross, 0.49, a.label)
		require.Less(t, cross, lane, a.label)
	}
}
