package gossip_test

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/gossip"
)

// chainRounds returns the mean number of aligned rounds until all n nodes know the rumor, with one source and one
// partner per round. This is the hitting time of the Markov chain on the number of informed nodes. With k of n
// informed, pull informs each of the others with probability k/(n-1), and push informs the distinct boxes that k balls
// hit out of n-1. The distribution is computed ball by ball, in n^3 steps.
func chainRounds(mode gossip.Mode, n int) float64 {
	others := float64(n - 1)
	rounds := make([]float64, n+1)
	for k := n - 1; k >= 1; k-- {
		p := make([]float64, n-k+1) // the distribution of the number that hear in this round
		p[0] = 1
		if mode != gossip.Push {
			for range n - k {
				hit := float64(k) / others
				for j := n - k; j >= 0; j-- {
					p[j] *= 1 - hit
					if j > 0 {
						p[j] += p[j-1] * hit
					}
				}
			}
		}
		if mode != gossip.Pull {
			for range k {
				for j := n - k; j >= 0; j-- {
					p[j] *= 1 - float64(n-k-j)/others
					if j > 0 {
						p[j] += p[j-1] * float64(n-k-j+1) / others
					}
				}
			}
		}
		sum := 1.0
		for j := 1; j <= n-k; j++ {
			sum += p[j] * rounds[k+j]
		}
		rounds[k] = sum / (1 - p[0])
	}
	return rounds[1]
}

// The published figures for push match this chain up to sampling error, if partners are chosen among the other nodes.
// Choosing among all nodes would give 12.41 and 18.05.
func TestChain(t *testing.T) {
	require.InEpsilon(t, 12.31, chainRounds(gossip.Push, 100), 0.001)
	require.InEpsilon(t, 18.03, chainRounds(gossip.Push, 1000), 0.001)

	// Three nodes. With push, the first call always hits, and then both informed nodes miss the third with probability
	// 1/4. With pull, each of the two others learns the rumor in the first round with probability 1/2.
	require.InDelta(t, 1+4./3, chainRounds(gossip.Push, 3), 1e-12)
	require.InDelta(t, (1+1./2*1)/(1-1./4), chainRounds(gossip.Pull, 3), 1e-12)
}

// Rounds matches the same chain, even where it approximates.
func TestRoundsAreThoseOfTheChain(t *testing.T) {
	for _, m := range []gossip.Mode{gossip.Push, gossip.Pull, gossip.PushPull} {
		require.InDelta(t, chainRounds(m, gossip.ChainExact), gossip.Rounds(m, gossip.ChainExact), 1e-9, m)
		require.InDelta(t, chainRounds(m, 300), gossip.Rounds(m, 300), 5e-4, m)
	}
}

// Push takes more than floor(log2 n) + ln n - 1.116 rounds and fewer than ceil(log2 n) + ln n + 2.765 (Doerr and
// Kuennemann, Tight Analysis of Randomized Rumor Spreading in Complete Graphs, ANALCO 2014), even where Rounds
// approximates the chain. Ten times as many nodes take log2 10 + ln 10 more rounds; for large n, the constant term
// varies by only 0.0002 (Daknama, Panagiotou, Reisser, Asymptotics for Push on the Complete Graph, Stochastic Processes
// and their Applications 137, 2021).
func TestRoundsOfMany(t *testing.T) {
	rounds := map[int]float64{}
	for _, n := range []int{1000, 10_000, 100_000} {
		rounds[n] = gossip.Rounds(gossip.Push, n)
		require.Greater(t, rounds[n], math.Floor(math.Log2(float64(n)))+math.Log(float64(n))-1.116)
		require.Less(t, rounds[n], math.Ceil(math.Log2(float64(n)))+math.Log(float64(n))+2.765)
	}
	require.InDelta(t, math.Log2(10)+math.Ln10, rounds[100_000]-rounds[10_000], 0.005)
}
