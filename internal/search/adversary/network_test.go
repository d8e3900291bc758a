package adversary

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// Only the rerun of a failure probes the network, so any effect would look like nondeterminism.
func TestProbesDoNotCountAsMessagesInFlight(t *testing.T) {
	g := NewGuard(&Model{})
	network := g.Network(Noise{Latency: time.Millisecond}, nil)
	packet := &sim.Packet{To: 1}
	r := sim.NewRand(1)

	Clone(WithoutNoise(network)).Route(nil, packet, &r)
	require.Zero(t, g.lastArrival)

	copies := network.Route(nil, packet, &r)
	require.Equal(t, sim.Time(copies[0].Delay), g.lastArrival)
}
