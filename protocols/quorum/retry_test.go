package quorum_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	"lightcone/protocols/quorum"
	"lightcone/sim"
)

// inEachStore runs a test on ABD, and on Dynamo with each kind of version.
func inEachStore(t *testing.T, test func(*testing.T, cluster)) {
	t.Run("abd", func(t *testing.T) {
		test(t, abdCluster(t, quorum.ABDConfig{Servers: 3, WriteBack: true, Timeout: 100 * ms}))
	})
	for _, versions := range allVersions {
		t.Run(string(versions), func(t *testing.T) {
			test(t, dynamoCluster(t, with(three, func(c *quorum.Config) { c.Versions = versions })))
		})
	}
}

func TestRetryOfAnAcknowledgedWriteNeedsNoQuorum(t *testing.T) {
	inEachStore(t, func(t *testing.T, c cluster) {
		c.ask(0, put(1, "x", "a"))
		c.isolate(0)
		require.Equal(t, kv.Reply{ID: 1}, c.ask(0, put(1, "x", "a")))
	})
}

func TestRetryFinishesAnUncertainWrite(t *testing.T) {
	inEachStore(t, func(t *testing.T, c cluster) {
		c.isolate(0)
		require.Equal(t, kv.Uncertain, c.ask(0, put(1, "x", "a")).Status)
		require.Equal(t, kv.Uncertain, c.ask(0, put(1, "x", "a")).Status, "still no quorum")
		c.do(sim.Heal{})
		require.Equal(t, kv.Reply{ID: 1}, c.ask(0, put(1, "x", "a")))
		c.isolate(0)
		require.Equal(t, "a", c.ask(1, get(2, "x")).Result.Value)
	})
}

func TestDuplicateAfterARestartUndoesNoLaterWrite(t *testing.T) {
	inEachStore(t, func(t *testing.T, c cluster) {
		c.ask(0, put(1, "x", "old"))
		c.ask(1, put(2, "x", "new"))
		c.restart(0)
		require.Equal(t, kv.Reply{ID: 1}, c.ask(0, put(1, "x", "old")))
		require.Equal(t, "new", c.ask(0, get(3, "x")).Result.Value)
	})
}

func TestRetriedDeleteKeepsItsResult(t *testing.T) {
	c := dynamoCluster(t, three)
	c.ask(0, put(1, "x", "a"))
	c.isolate(0)
	require.Equal(t, kv.Uncertain, c.ask(0, del(2, "x")).Status, "it ends in its read phase")
	c.do(sim.Heal{})
	found := kv.Reply{ID: 2, Result: kv.Result{Found: true}}
	c.send(0, del(2, "x")) // a duplicate of the next request
	require.Equal(t, found, c.ask(0, del(2, "x")))
	c.wait(10 * ms)
	require.Equal(t, 2, c.counts().Puts, "one put and one delete")
	require.Equal(t, found, c.ask(0, del(2, "x")))
	c.restart(0)
	require.Equal(t, found, c.ask(0, del(2, "x")))
}

// With its first stamp, the put would be a value that the collected tombstone had deleted.
func TestRetryAfterTheGracePeriodIsANewWrite(t *testing.T) {
	c := dynamoCluster(t, with(three, func(c *quorum.Config) { c.Grace = time.Second }))
	c.isolate(0)
	c.ask(0, put(1, "x", "a"))
	c.do(sim.Heal{})
	c.ask(1, del(2, "x"))
	c.wait(2 * time.Second)
	require.Equal(t, kv.Reply{ID: 1}, c.ask(0, put(1, "x", "a")))
}
