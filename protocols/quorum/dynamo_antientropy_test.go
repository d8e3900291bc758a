package quorum_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/quorum"
	"lightcone/sim"
)

// The store is empty, so each exchange is one message.
func TestSyncCountsOnlyWithAServerThatSharesARange(t *testing.T) {
	exchanges := 0
	observer := sim.ObserverFunc(func(e *sim.Event) {
		if _, ok := e.Value.(quorum.Compare); ok && e.Kind == sim.Send {
			exchanges++
		}
	})
	config := quorum.Config{Servers: 20, Quorums: quorum.Majority(3), SyncEvery: 10 * ms}
	c := dynamoCluster(t, config, func(cfg *sim.Config) { cfg.Observers = []sim.Observer{observer} })
	c.wait(50 * ms)
	require.Positive(t, exchanges)
	require.Equal(t, exchanges, c.counts().Syncs)
}

// In 100 rounds, a server misses one of its three peers with a probability of (2/3)^100.
func TestServerSyncsWithEveryPeerAndNeverWithItself(t *testing.T) {
	var hasSynced [4][4]bool
	observer := sim.ObserverFunc(func(e *sim.Event) {
		if _, ok := e.Value.(quorum.Compare); ok && e.Kind == sim.Send {
			hasSynced[e.From][e.To] = true
		}
	})
	config := quorum.Config{Servers: 4, Quorums: quorum.Majority(4), SyncEvery: ms}
	c := dynamoCluster(t, config, func(cfg *sim.Config) { cfg.Observers = []sim.Observer{observer} })
	c.wait(100 * ms)
	for from := range hasSynced {
		for to, got := range hasSynced[from] {
			require.Equal(t, from != to, got, "n%d with n%d", from, to)
		}
	}
}
