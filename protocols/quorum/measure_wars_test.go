package quorum_test

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/quorum"
	"lightcone/sim"
)

// With equal message delays, only overlapping operations can be stale. A read or write at just the contacted replica
// takes two hops between client and server. A larger quorum adds one round trip.
func TestWARSWithEqualDelays(t *testing.T) {
	r := sim.NewRand(1, sim.ForStudy)
	for quorums, round := range map[[2]int]float64{{1, 1}: 0, {2, 2}: 1, {3, 3}: 1} {
		m := quorum.WARS{N: 3, R: quorums[0], W: quorums[1], Delay: func(*sim.Rand) float64 { return 5 }, Think: 10, Writes: 0.5}
		seen := m.Run(1000, &r)
		require.Zero(t, seen.Stale)
		for _, ms := range append(seen.Reads, seen.Writes...) {
			require.InDelta(t, 10+10*round, ms, 1e-9)
		}
	}
}

// With exponential delays of mean 1, N = 2, R = W = 1 and no think time, the share of stale reads can be calculated.
// The contacted server acknowledges a write immediately, and the other server gets it after E1. The acknowledgment
// reaches the client after E2, and the next read reaches a server after E3. With probability 1/2 that is the other
// server, and the read is stale if the write arrives there later: P(E1 > E2 + E3) = 1/4. Reads in between only give the
// write more time, so 1/8 is an upper bound, which is reached by reads that directly follow a write.
func TestWARSAgainstACalculation(t *testing.T) {
	r := sim.NewRand(1, sim.ForStudy)
	const ops = 400_000
	m := quorum.WARS{N: 2, R: 1, W: 1, Delay: func(r *sim.Rand) float64 { return -math.Log(1 - r.Float64()) }, Writes: 0.999}
	seen := m.Run(ops, &r)
	n := float64(len(seen.Reads))
	require.InDelta(t, 0.125, float64(seen.Stale)/n, 0.01+4*math.Sqrt(0.125*0.875/n))
}
