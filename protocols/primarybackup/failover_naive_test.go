package primarybackup_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/models/dist"
	"lightcone/models/fault"
	"lightcone/models/network"
	pb "lightcone/protocols/primarybackup"
	"lightcone/sim"
)

// After a naive takeover, a backup's snapshot can extend beyond the new primary's log. The backup must adopt the
// primary's log. Otherwise it would keep requesting entries that no server has, and duplicated requests would flood the
// network.
func TestBackupsThatAreAheadOfTheirPrimaryFollowIt(t *testing.T) {
	c := pb.Config{Servers: 5, Failover: pb.Naive, Replication: pb.Async, Ping: 20 * time.Millisecond, Timeout: 60 * time.Millisecond, Compact: 1}
	behind := 0
	for seed := range long.Size[uint64](3, 10) {
		cfg := world(c, usual)
		cfg.Seed, cfg.Until, cfg.Limits.Events = seed, sim.Time(4*time.Second), 200_000
		cfg.Network = network.Duplicate{Inner: network.Latency{Law: dist.Uniform{Lo: 1 * ms, Hi: 3 * ms}}, P: 0.2}
		cfg.Properties = nil
		cfg.Faults = []sim.Fault{plan(fault.Model{Until: sim.Time(3 * time.Second), Laws: []fault.Law{
			fault.Partitions{Up: dist.Exponential{Mean: 200 * ms}, Down: dist.Uniform{Lo: 50 * ms, Hi: 400 * ms}, Shapes: []fault.Shape{fault.Halves, fault.One}},
		}}, seed, c.Servers)}
		cfg.Observers = []sim.Observer{sim.ObserverFunc(func(e *sim.Event) {
			if m, ok := e.Value.(pb.Chunk); ok && m.Replaces {
				behind++
			}
		})}
		w, err := sim.New(cfg)
		require.NoError(t, err)
		r := w.Run()
		require.NoError(t, r.Err, "seed %d", seed)
	}
	require.Positive(t, behind, "it happens")
}
