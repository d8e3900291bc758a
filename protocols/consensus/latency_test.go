package consensus_test

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/consensus"
	"lightcone/sim"
)

// An operation takes four hops. The replication round trip is to the second nearest of the four other servers.
func TestLatencies(t *testing.T) {
	require.InDelta(t, 20, consensus.MeanLatency(5, func() float64 { return 5 }), 1e-9)

	// With delays of 0 or 1, equally likely, a round trip is at least 1 with probability 3/4, and 2 with probability 1/4. The
	// second shortest of four trips reaches a value if at least three trips do.
	threeOfFour := func(p float64) float64 { return p*p*p*p + 4*p*p*p*(1-p) }
	const clientHops = 2 * 0.5
	r := sim.NewRand(1)
	coin := func() float64 { return float64(r.IntN(2)) }
	require.InDelta(t, clientHops+threeOfFour(0.75)+threeOfFour(0.25), consensus.MeanLatency(5, coin), 0.02)

	trip := func(a, b int) time.Duration { return time.Duration(10*a+b) * time.Millisecond }
	require.Equal(t, 21*time.Millisecond, consensus.MajorityTrip(5, 2, trip))
	require.Zero(t, consensus.MajorityTrip(1, 0, trip))
}

func TestSingleServerIsItsOwnMajority(t *testing.T) {
	require.Equal(t, 2.0, consensus.MeanLatency(1, func() float64 { return 1 }))
	r := sim.NewRand(1)
	election := consensus.FirstElection{Servers: 1, Up: 1, Min: 150, Max: 150, Fast: 5, Slow: 5}
	require.Equal(t, consensus.Won{At: 150, Term: 1, Fastest: true}, election.Run(&r))
	election.Servers = 2
	require.Equal(t, consensus.Won{At: math.Inf(1)}, election.Run(&r), "one of two servers never wins")
}
