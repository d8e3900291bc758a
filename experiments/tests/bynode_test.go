package tests

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/sim"
)

func TestEachNodeGetsItsOwnDiskLatency(t *testing.T) {
	s, err := experiments.Catalog().Read("a.yaml", []byte("protocol: raft\nnodes: 3\nduration: 1s\ndisk: {latency: [1ms, 0, 20ms]}"))
	require.NoError(t, err)
	p, err := s.Plan(1)
	require.NoError(t, err)
	for id, want := range []time.Duration{time.Millisecond, 0, 20 * time.Millisecond} {
		require.Equal(t, want, p.Config.Disk.Latency(0, sim.NodeID(id), "key", nil, new(sim.NewRand(1))))
	}
}

func TestZeroIsALevelInAnyUnit(t *testing.T) {
	for _, levels := range []string{"[0, 5ms, 10ms]", "{from: 0, to: 10ms, count: 3}"} {
		s, err := experiments.Catalog().Read("a.yaml", []byte("protocol: idle\nnodes: 2\nduration: 1s"), "vary.network.latency="+levels)
		require.NoError(t, err)
		factor := s.Vary.Factors()[0]
		require.True(t, factor.Numeric)
		require.Equal(t, "s", factor.Unit)
		require.Equal(t, 0.005, factor.Levels[1].Value)
	}
}
