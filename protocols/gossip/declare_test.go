package gossip_test

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/declaretest"
	"lightcone/protocols/gossip"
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
	early := declaretest.ValuesAt(t, w, in, 9*time.Millisecond)
	require.True(t, math.IsNaN(early["rounds until all know"]))
	require.Equal(t, 0.5, early["residue"])
	require.Equal(t, map[string]float64{
		"rounds until all know": 1, "rounds until half know": 0, "messages": 1, "messages per node": 0.5, "rumour told per node": 0.5, "hops": 0.5, "residue": 0,
	}, declaretest.ValuesAt(t, w, in, 500*time.Millisecond))
	require.Equal(t, 2.0, declaretest.ValuesAt(t, w, in, time.Minute)["messages"], "the other tells once too")
}
