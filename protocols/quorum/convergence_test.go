package quorum_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/quorum"
	"lightcone/sim"
)

// states returns each replica's state of the key x, as the check "convergence" compares it.
func (c cluster) states(config quorum.Config) (states []string) {
	set := config.Replication().Sets(c.View())[0]
	for _, id := range set.Nodes {
		states = append(states, set.State(id)["x"])
	}
	return states
}

var (
	vectorStore       = with(three, func(c *quorum.Config) { c.Versions = quorum.Vector })
	collectingVectors = with(vectorStore, func(c *quorum.Config) { c.Grace = time.Second })
)

// The put reaches n2 before the collection at 1.5 s, and the other replicas after it. Only n2 keeps the tombstone.
func TestPutDuringACollectionLeavesNoDifference(t *testing.T) {
	c := dynamoCluster(t, collectingVectors, func(cfg *sim.Config) { cfg.Network = near{3} })
	c.ask(1, del(1, "x"))
	require.NoError(t, c.RunUntil(sim.Time(1495*ms)))
	c.ask(2, put(2, "x", "a"))
	c.wait(2 * time.Second)
	require.Equal(t, 2, c.counts().Collected)
	require.Equal(t, []string{"a", "a", "a"}, c.states(collectingVectors))
	require.NoError(t, quorum.Converged(c.View()))
}

func TestMissedTombstoneIsADifference(t *testing.T) {
	t.Run("if nothing is collected", func(t *testing.T) {
		c := dynamoCluster(t, vectorStore)
		c.isolate(2)
		c.ask(0, del(1, "x"))
		c.do(sim.Heal{})
		c.ask(1, put(2, "x", "a"))
		require.Equal(t, []string{"(deleted) | a", "(deleted) | a", "a"}, c.states(vectorStore))
		require.Equal(t, 1, quorum.Diverged(c.View()))
	})
	t.Run("if clients see it", func(t *testing.T) {
		c := dynamoCluster(t, collectingVectors)
		c.do(sim.StepWall{Node: 1, By: 100 * ms}) // the tombstone gets the greater stamp
		c.isolate(2)
		c.ask(1, del(1, "x"))
		c.do(sim.Heal{})
		c.ask(0, put(2, "x", "a"))
		c.wait(2 * time.Second)
		require.Equal(t, []string{"a | (deleted)", "a | (deleted)", "a"}, c.states(collectingVectors))
		require.Equal(t, 1, quorum.Diverged(c.View()))
	})
}

// A server that has lost its disk uses its first dot again.
func TestSiblingsWithTheSameDotConverge(t *testing.T) {
	config := with(vectorStore, func(c *quorum.Config) { c.SyncEvery = 100 * ms })
	newServer, _ := dynamo(config) // its invariants assume that no disk is lost
	c := newCluster(t, 3, newServer, nil)
	c.ask(0, put(1, "x", "a"))
	c.do(sim.Crash{Node: 0}, sim.LoseDisk{Node: 0}, sim.Recover{Node: 0})
	c.ask(0, put(2, "x", "b"))
	c.wait(time.Second)
	require.Equal(t, []string{"a | b", "a | b", "a | b"}, c.states(config))
	require.NoError(t, quorum.Converged(c.View()))
}
