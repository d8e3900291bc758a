package quorum_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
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
