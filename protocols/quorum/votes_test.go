package quorum_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	"lightcone/protocols/quorum"
	"lightcone/sim"
)

// For every set of running servers and for every key, the store serves exactly if those servers have enough votes.
func TestVotesBelongToServersThatStoreEveryKey(t *testing.T) {
	votes := []int{3, 2, 1, 1}
	config := quorum.Config{Servers: 4, Quorums: quorum.Weighted{Votes: votes, R: 4, W: 4}, Timeout: 10 * ms}
	for up := quorum.Set(1); up < 16; up++ {
		c := dynamoCluster(t, config)
		total := 0
		var coordinator sim.NodeID
		for id, v := range votes {
			if up.Has(id) {
				total += v
				coordinator = sim.NodeID(id)
			} else {
				c.do(sim.Crash{Node: sim.NodeID(id)})
			}
		}
		serves := total >= 4
		require.Equal(t, serves, config.ServesAt(c.View(), coordinator), "up: %04b", up)
		require.Equal(t, serves, config.Covers(nil).Unserved(c.View(), coordinator) == 0, "up: %04b", up)
		for i := range uint64(12) {
			key := fmt.Sprint("k", i)
			require.Equal(t, serves, c.ask(coordinator, put(2*i+1, key, "a")).Status == kv.OK, "up: %04b, %s", up, key)
			require.Equal(t, serves, c.ask(coordinator, get(2*i+2, key)).Status == kv.OK, "up: %04b, %s", up, key)
		}
	}
}

func TestVotesFollowThePreferenceListOnALargerRing(t *testing.T) {
	config := quorum.Config{Servers: 4, Quorums: quorum.Weighted{Votes: []int{3, 1, 1}, R: 3, W: 3}, Timeout: 10 * ms}
	for _, key := range []string{"a", "b", "c", "d"} {
		c := dynamoCluster(t, config)
		first := config.Replicas(key)[0]
		c.isolate(first)
		require.Equal(t, kv.OK, c.ask(first, put(1, key, "a")).Status)
		require.Equal(t, kv.Uncertain, c.ask((first+1)%4, put(2, key, "b")).Status)
	}
}

func TestReplicaMayHaveNoVotesButNotFewer(t *testing.T) {
	require.NoError(t, quorum.Weighted{Votes: []int{3, 0}, R: 2, W: 2}.Validate())
	require.ErrorContains(t, quorum.Weighted{Votes: []int{4, -1}, R: 2, W: 2}.Validate(), "Votes[1] is -1")
}

func TestQuorumSystemHasOneTo63Replicas(t *testing.T) {
	for n, isValid := range map[int]bool{0: false, 1: true, 63: true, 64: false} {
		for _, system := range []interface{ Validate() error }{
			quorum.Threshold{N: n, R: n, W: n},
			quorum.Weighted{Votes: slices.Repeat([]int{1}, n), R: n, W: n},
			quorum.Grid{Rows: 1, Columns: n},
		} {
			require.Equal(t, isValid, system.Validate() == nil, "%T of %d replicas", system, n)
		}
	}
}
