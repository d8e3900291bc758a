package consensus_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/consensus"
)

// An operation takes four hops. The replication round trip is to the second nearest of the four other servers.
func TestLatencies(t *testing.T) {
	require.InDelta(t, 20, consensus.MeanLatency(5, func() float64 { return 5 }), 1e-9)
	trip := func(a, b int) time.Duration { return time.Duration(10*a+b) * time.Millisecond }
	require.Equal(t, 21*time.Millisecond, consensus.MajorityTrip(5, 2, trip))
	require.Zero(t, consensus.MajorityTrip(1, 0, trip))
}
