package quorum_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	"lightcone/protocols/quorum"
	"lightcone/sim"
)

// On a slow disk, a write must not be handed off before its stamp is durable. Otherwise another write could get the
// same stamp after a crash, and servers that saw the first write would confuse the two.
func TestNobodyHearsOfAStampThatCanBeForgotten(t *testing.T) {
	for _, name := range []string{"vectors", "sloppy vectors", "hybrid clock"} {
		newServer, properties := dynamo(stores[name])
		for seed := range uint64(20) {
			cfg := world(5, 3, newServer, properties, kv.ClientConfig{})
			cfg.Seed, cfg.Disk = seed, sim.LatentDisk{Min: 20 * ms, Max: 200 * ms}
			cfg.Faults = []sim.Fault{randomFaults(seed, 5, 8, 3*time.Second)}
			w, err := sim.New(cfg)
			require.NoError(t, err)
			require.NoError(t, w.Run().Err, "%s, seed %d", name, seed)
		}
	}
}

// The round trip exceeds HandOff, so every replica gets a stand-in at first. Whichever servers are down, a request
// succeeds exactly if three distinct servers respond.
func TestSloppyQuorumNeedsOnlyEnoughServers(t *testing.T) {
	config := quorum.Config{Servers: 5, Quorums: quorum.Threshold{N: 3, R: 3, W: 3}, Sloppy: true, HandOff: 30 * ms, HintEvery: time.Second}
	slowNetwork := func(cfg *sim.Config) { cfg.Network = sim.ConstantDelay(40 * ms) }
	for up := quorum.Set(1); up < 32; up++ {
		for coordinator := range sim.NodeID(5) {
			if !up.Has(int(coordinator)) {
				continue
			}
			c := dynamoCluster(t, config, slowNetwork)
			for id := range sim.NodeID(5) {
				if !up.Has(int(id)) {
					c.do(sim.Crash{Node: id})
				}
			}
			for _, m := range []kv.Request{put(1, "x", "a"), get(2, "x")} {
				require.Equal(t, up.Len() >= 3, c.ask(coordinator, m).Status == kv.OK, "%v at %v, up: %05b", m, coordinator, up)
			}
		}
	}
}

func TestOneLostWriteMakesOneHint(t *testing.T) {
	config := quorum.Config{Servers: 3, Quorums: quorum.Majority(3), Sloppy: true, HandOff: 30 * ms, HintEvery: 100 * ms}
	c := dynamoCluster(t, config, func(cfg *sim.Config) { cfg.Drop = []sim.MessageName{{From: 0, To: 1, K: 1}} })
	c.ask(0, put(1, "x", "a"))
	c.wait(2 * time.Second)
	require.Equal(t, 1, c.counts().HintsKept)
	require.Equal(t, 1, c.counts().HintsDelivered)
}
