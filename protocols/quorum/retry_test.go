package quorum_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/declaretest"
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

// The restarted server no longer knows that the write has succeeded.
func TestDuplicateAfterARestartKeepsItsStampForHalfOfGrace(t *testing.T) {
	for age, want := range map[time.Duration]string{490 * ms: "new", 510 * ms: "old"} {
		c := dynamoCluster(t, collecting)
		c.ask(0, put(1, "x", "old"))
		c.restart(0)
		c.ask(1, put(2, "x", "new"))
		require.NoError(t, c.RunUntil(sim.Time(age)))
		c.ask(0, put(1, "x", "old"))
		require.Equal(t, want, c.ask(0, get(3, "x")).Result.Value, "after %v", age)
	}
}

// The put is retried just before it is too old to resend, and then stays a hint for as long as the assumptions allow.
func TestLateRetryWithinTheAssumedOutageRestoresNoDeletedValue(t *testing.T) {
	assumes := declaretest.Build(t, quorum.Protocol(), 3, func(p *quorum.Params) { p.Grace = time.Second }).Assumes
	require.Equal(t, 500*ms, assumes.MaxDelay)
	c := dynamoCluster(t, with(collecting, func(c *quorum.Config) {
		c.HandOff = 30 * ms
		c.HintEvery = 20 * ms
	}))
	c.wait(300 * ms)
	c.isolate(0)
	c.ask(0, put(1, "x", "a"))
	c.do(sim.Heal{})
	c.wait(30 * ms)
	c.ask(1, del(2, "x"))
	require.NoError(t, c.RunUntil(sim.Time(780*ms)))
	c.isolate(0)
	c.send(0, put(1, "x", "a"))
	c.wait(assumes.MaxOutage)
	c.do(sim.Heal{})
	c.wait(time.Second)
	require.False(t, c.ask(1, get(3, "x")).Result.Found)
}
