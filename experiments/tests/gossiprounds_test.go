package tests

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/sweep"
)

// The study expects the number of rounds that the Markov chain predicts, as long as the chain models the scenario.
func TestGossipRoundsExpects(t *testing.T) {
	study, _ := experiments.Catalog().Study("gossip-rounds")
	expect := func(sets ...string) []sweepspec.Expectation {
		s, err := sweep.New(experiments.Catalog(), "gossip-rounds", sweep.Options{Set: sets})
		require.NoError(t, err)
		es, err := study.(sweep.Study).Expect(s, s.Point(0))
		require.NoError(t, err)
		return es
	}
	es := expect("vary.nodes=[100]", "vary.params.mode=[push]")
	require.Len(t, es, 1)
	require.Equal(t, "rounds until all know", es[0].Measure)
	require.InDelta(t, 12.3045, es[0].Expected, 1e-4)
	for _, other := range []string{"params.timing=poisson", "params.fanout=2", "params.sources=2", "params.stop=blind-coin", "network.loss=0.1",
		"clocks.drift=100ppm", "network.latency=constant(600ms)", "network.latency=uniform(100ms, 200ms)", "until=null"} {
		require.Empty(t, expect(other), other)
	}
}
