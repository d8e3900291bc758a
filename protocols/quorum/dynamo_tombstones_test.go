package quorum_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/quorum"
	"lightcone/sim"
	"lightcone/sim/simtest"
)

var collecting = with(three, func(c *quorum.Config) { c.Grace = time.Second })

func TestEachReplicaCollectsATombstoneOnce(t *testing.T) {
	c := dynamoCluster(t, with(collecting, func(c *quorum.Config) { c.SyncEvery = 100 * ms }))
	c.ask(0, del(1, "x"))
	c.wait(250 * ms)
	c.restart(0) // its collections now fall between those of the others
	c.wait(5 * time.Second)
	require.Equal(t, 3, c.counts().Collected)
	require.Zero(t, quorum.Diverged(c.View()))
}

func TestExpiredTombstoneIsStoredOnlyIfItDeletesAValue(t *testing.T) {
	tombstone := []quorum.Version{{Deleted: true, Stamp: quorum.Stamp{Time: 2}}}
	for _, m := range []sim.Message{
		quorum.Write{Key: "x", Versions: tombstone},
		quorum.Handoff{Key: "x", Versions: tombstone},
		quorum.Fill{Entries: []quorum.Entry{{Key: "x", Versions: tombstone}}},
	} {
		isStored := func(age time.Duration, have ...quorum.Version) bool {
			server := quorum.NewDynamo(collecting)
			r := simtest.Record(t, server, 0, 10)
			r.Init()
			r.Receive(1, quorum.Write{Key: "x", Versions: have})
			before := server.Inspect()
			r.Sleep(age)
			r.Receive(1, m)
			return server.Inspect().Fields[0] != before.Fields[0]
		}
		require.True(t, isStored(900*ms), "%T before it expires", m)
		require.False(t, isStored(1100*ms), "%T", m)
		require.True(t, isStored(1100*ms, version("a", 1, 0)), "%T with a value to delete", m)
	}
}

func TestTombstonesOfConcurrentDeletesAreCollected(t *testing.T) {
	c := dynamoCluster(t, with(collecting, func(c *quorum.Config) { c.Versions = quorum.Vector }))
	c.send(0, del(1, "x"))
	c.send(1, del(2, "x"))
	c.wait(2 * time.Second)
	require.Equal(t, 3, c.counts().Collected)
}

func TestTinyGraceLetsTimeAdvance(t *testing.T) {
	c := dynamoCluster(t, with(three, func(c *quorum.Config) { c.Grace = time.Nanosecond }))
	c.ask(0, put(1, "x", "a"))
	c.ask(0, del(2, "x"))
	c.wait(10 * ms)
	require.Equal(t, 3, c.counts().Collected)
}

// The put does not follow the tombstone by its version: it has not read the tombstone, and its clock is behind.
func TestPutAfterACollectedDeleteIsNoResurrection(t *testing.T) {
	for _, versions := range allVersions {
		c := dynamoCluster(t, with(collecting, func(c *quorum.Config) { c.Versions = versions }))
		c.do(sim.StepWall{Node: 1, By: 10 * time.Second})
		c.ask(1, del(1, "x"))
		c.wait(2 * time.Second)
		require.Equal(t, 1, c.counts().Collected, "only on the clock of n1 has the tombstone expired")
		c.ask(0, put(2, "x", "a"))
		c.wait(10 * ms)
	}
}

func TestDeletedValueThatReturnsIsAViolation(t *testing.T) {
	for _, versions := range allVersions {
		c := dynamoCluster(t, with(collecting, func(c *quorum.Config) {
			c.Versions = versions
			c.Repair = true
		}))
		c.ask(0, put(1, "x", "a"))
		c.isolate(2)
		c.ask(0, del(2, "x"))
		c.wait(2 * time.Second)
		c.do(sim.Heal{})
		c.send(2, get(3, "x"))
		require.Equal(t, sim.Violation, c.verdict("versions never go backwards"), versions)
	}
}

func TestDeleteOnTooFewReplicasIsAViolation(t *testing.T) {
	for _, config := range []quorum.Config{three, collecting} {
		config.Bug = quorum.AckEarly
		c := dynamoCluster(t, config)
		c.send(0, del(1, "x"))
		require.Equal(t, sim.Violation, c.verdict("an acknowledged write is on a write quorum"), "grace %v", config.Grace)
	}
}
