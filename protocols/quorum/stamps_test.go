package quorum_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/quorum"
	"lightcone/sim"
)

// Wherever the crash falls, the writer must not give its next value a timestamp that a replica has seen.
func TestTimestampIsDurableBeforeItLeaves(t *testing.T) {
	slowDisk := func(cfg *sim.Config) { cfg.Disk = sim.LatentDisk{Min: 5 * ms, Max: 5 * ms} }
	for crashAfter := ms; crashAfter < 12*ms; crashAfter += ms {
		c := abdCluster(t, quorum.ABDConfig{Servers: 3, SingleWriter: true, WriteBack: true}, slowDisk)
		c.send(0, put(1, "x", "b"))
		c.wait(crashAfter)
		c.restart(0)
		c.send(0, put(2, "x", "a"))
		c.wait(50 * ms)
		require.Equal(t, "a", c.ask(1, get(3, "x")).Result.Value, "crash after %v", crashAfter)
	}
}

var hybridStore = with(three, func(c *quorum.Config) { c.Versions = quorum.Hybrid })

// The coordinator is no replica of the key, so only its own record has the first stamp.
func TestHybridClockPassesItsOwnStampsAfterARestart(t *testing.T) {
	config := with(hybridStore, func(c *quorum.Config) { c.Servers = 4 })
	coordinator := (config.Replicas("x")[2] + 1) % 4
	c := dynamoCluster(t, config)
	c.wait(2 * time.Second)
	c.ask(coordinator, put(1, "x", "old"))
	c.do(sim.StepWall{Node: coordinator, By: -time.Second})
	c.restart(coordinator)
	c.ask(coordinator, put(2, "x", "new"))
	require.Equal(t, "new", c.ask(coordinator, get(3, "x")).Result.Value)
}

func TestHybridClockPassesStoredStampsAfterARestart(t *testing.T) {
	c := dynamoCluster(t, hybridStore)
	c.do(sim.StepWall{Node: 0, By: time.Second})
	c.ask(0, put(1, "x", "old"))
	c.restart(1)
	c.ask(1, put(2, "x", "new"))
	require.Equal(t, "new", c.ask(1, get(3, "x")).Result.Value)
}

func TestHybridClockWorksBeforeTimeZero(t *testing.T) {
	config := with(hybridStore, func(c *quorum.Config) { c.Servers = 5 })
	for first := range sim.NodeID(5) {
		c := dynamoCluster(t, config)
		for id := range sim.NodeID(5) {
			c.do(sim.StepWall{Node: id, By: -time.Hour})
		}
		c.ask(first, put(1, "x", "old"))
		c.ask((first+1)%5, put(2, "x", "new"))
		require.Equal(t, "new", c.ask(0, get(3, "x")).Result.Value)
	}
}

func TestStampIsTheWallClockRoundedDown(t *testing.T) {
	config := with(three, func(c *quorum.Config) { c.Resolution = 100 * ms })
	for wall, want := range map[time.Duration]time.Duration{
		-101 * ms: -200 * ms,
		-100 * ms: -100 * ms,
		-1:        -100 * ms,
		0:         0,
		99 * ms:   0,
		100 * ms:  100 * ms,
	} {
		var stamp quorum.Stamp
		watch := sim.ObserverFunc(func(e *sim.Event) {
			if m, ok := e.Value.(quorum.Write); ok {
				stamp = m.Versions[0].Stamp
			}
		})
		c := dynamoCluster(t, config, func(cfg *sim.Config) {
			cfg.Network = near{3} // a request arrives at once
			cfg.Observers = []sim.Observer{watch}
		})
		c.do(sim.StepWall{Node: 0, By: wall - time.Duration(c.Now())})
		c.ask(0, put(1, "x", "a"))
		require.Equal(t, sim.Local(want), stamp.Time, "at %v", wall)
	}
}
