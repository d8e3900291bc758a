package gossip_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/declare"
	"lightcone/protocols/declare/declaretest"
	"lightcone/protocols/gossip"
	"lightcone/protocols/meter"
	"lightcone/sim"
)

// One of two nodes tells the other in the first round, and is told back in the second. Both then stop spreading the
// rumor.
func TestMeasuresOfGossip(t *testing.T) {
	in := declaretest.Build(t, gossip.Protocol(), 2, func(g *gossip.Params) {
		g.Stop, g.Round = "blind-counter", time.Second
	})
	w, err := sim.New(sim.Config{Nodes: 2, New: in.New, Network: sim.ConstantDelay(10 * time.Millisecond)})
	require.NoError(t, err)
	defer w.Close()
	m := meter.New(in, w)
	valuesAt := func(until time.Duration) map[string]float64 {
		return declaretest.ValuesAt(t, w, declare.Instance{Measures: func(sim.View) []declare.Measure { return m.Measures() }}, until)
	}
	early := valuesAt(9 * time.Millisecond)
	require.Equal(t, "rounds until all know", m.Measures()[0].Name)
	require.True(t, m.Measures()[0].Above)
	require.Equal(t, 0.5, early["residue"])
	require.Equal(t, map[string]float64{
		"rounds until all know": 1, "rounds until half know": 0, "messages": 1, "messages per node": 0.5, "rumour told per node": 0.5, "hops": 0.5, "residue": 0,
	}, valuesAt(500*time.Millisecond))
	require.Equal(t, 2.0, valuesAt(time.Minute)["messages"], "the other tells once too")
}
