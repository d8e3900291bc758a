package primarybackup_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	pb "lightcone/protocols/primarybackup"
	"lightcone/sim"
	"lightcone/sim/check"
)

// successorFails returns a run with two replicas. The first is down from 0.5s to 2s, and its successor from 1.5s to 4s. A client
// writes each key once.
func successorFails(c pb.Config) sim.Config {
	first := sim.NodeID(max(c.Witnesses, 1))
	c.Servers = int(first) + 2
	cfg := world(c, load{clients: 1})
	cfg.New = func(id sim.NodeID) sim.Process {
		if int(id) < c.Servers {
			return pb.New(c, id)
		}
		return kv.NewClient(kv.ClientConfig{Servers: c.Servers, Workload: poisson{rate: 40, keys: 1 << 20}, Timeout: 50 * time.Millisecond})
	}
	cfg.Faults = append(outage(first, 500*time.Millisecond, 2*time.Second), outage(first+1, 1500*time.Millisecond, 4*time.Second)...)
	cfg.Until = sim.Time(5 * time.Second)
	return cfg
}

// acknowledgedKeys returns the keys of the puts that succeeded within an interval.
func acknowledgedKeys(h check.History, from, to time.Duration) (keys []string) {
	for _, op := range h {
		if op.Outcome == check.OK && sim.Time(from) <= op.Return && op.Return < sim.Time(to) {
			keys = append(keys, op.Op.Key)
		}
	}
	return keys
}

// The watch counts lost writes from the logs. This test counts the acknowledged puts whose keys are missing at the end.
func TestStalePromotionLosesWritesAndRestoresService(t *testing.T) {
	for name, c := range map[string]pb.Config{
		"sync":                 {},
		"semi-sync":            {Replication: pb.SemiSync},
		"async":                {Replication: pb.Async, Lag: 100 * time.Millisecond},
		"async, with standbys": {Replication: pb.Async, Standbys: 1},
		"snapshots":            {Compact: 5},
		"witnesses and leases": {Witnesses: 3, Lease: 150 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			c.PromoteStale = true
			require.False(t, c.Durable())
			watch := pb.NewWatch()
			clients := kv.NewRecorder()
			cfg := successorFails(c)
			cfg.Observers = []sim.Observer{watch, clients}
			v := run(t, cfg)
			h := clients.History(v.Now())
			require.NotEmpty(t, acknowledgedKeys(h, 2*time.Second, 3*time.Second), "service returns with the first server")

			first := sim.NodeID(max(c.Witnesses, 1))
			primary := replica(v, first)
			returned := replica(v, first+1)
			require.Equal(t, []sim.NodeID{first + 1}, primary.View().Backups)
			lost := 0
			for _, key := range acknowledgedKeys(h, 0, 5*time.Second) {
				if !primary.Store().Get(key).Found {
					lost++
					require.False(t, returned.Store().Get(key).Found, "the server that had %s must drop it", key)
				}
			}
			require.GreaterOrEqual(t, lost, len(acknowledgedKeys(h, time.Second, 2*time.Second)), "the successor's writes")
			require.Positive(t, lost)
			require.Equal(t, lost, watch.Report(v.Now()).Lost)
		})
	}
}

func TestServiceWaitsForCurrentServer(t *testing.T) {
	for name, c := range map[string]pb.Config{
		"by default":          {},
		"with named standbys": {PromoteStale: true, Standbys: 1},
	} {
		t.Run(name, func(t *testing.T) {
			require.True(t, c.Durable())
			clients := kv.NewRecorder()
			cfg := successorFails(c)
			cfg.Observers = []sim.Observer{clients}
			v := run(t, cfg)
			require.Empty(t, acknowledgedKeys(clients.History(v.Now()), 1600*time.Millisecond, 4*time.Second))
		})
	}
}

// staleServerRespondsFirst returns a run in which the spare n3 is back when the primary n1 fails. The backup n2 has every write
// and is alive, but its disk is slow.
func staleServerRespondsFirst(c pb.Config) sim.Config {
	c.Servers = 4
	c.PromoteStale = true
	cfg := loaded(c, poisson{rate: 40, keys: 100}, sim.ConstantDelay(time.Millisecond), 3*time.Second)
	cfg.Faults = append(outage(3, 500*time.Millisecond, 1510*time.Millisecond), outage(1, 1500*time.Millisecond, time.Minute)...)
	cfg.Faults = append(cfg.Faults, sim.Schedule{{Time: sim.Time(1500 * time.Millisecond), Action: sim.SlowDisk{Node: 2, Factor: 150}}})
	cfg.Disk = slowDisk(time.Millisecond)
	return cfg
}

func TestLiveBackupIsPreferredToStaleServer(t *testing.T) {
	v := run(t, staleServerRespondsFirst(pb.Config{}))
	require.Equal(t, pb.Primary, replica(v, 2).Role())

	w, err := sim.New(staleServerRespondsFirst(pb.Config{Bug: pb.StalePromotion}))
	require.NoError(t, err)
	require.ErrorContains(t, w.Run().Err, "was not a member of view", "the planted bug stays a bug")
}

// Strict mode keeps a write on two servers. When both fail, two stale servers take over, but one alone takes no write.
func TestStrictStalePrimaryNeedsBackups(t *testing.T) {
	c := pb.Config{Servers: 5, Strict: true, PromoteStale: true}
	for end, serves := range map[time.Duration]bool{2900 * time.Millisecond: false, 4 * time.Second: true} {
		cfg := loaded(c, poisson{rate: 40, keys: 100}, sim.ConstantDelay(time.Millisecond), end)
		cfg.Faults = append(outage(3, 500*time.Millisecond, 2*time.Second), outage(4, 500*time.Millisecond, 3*time.Second)...)
		cfg.Faults = append(cfg.Faults, outage(1, 1500*time.Millisecond, time.Minute)...)
		cfg.Faults = append(cfg.Faults, outage(2, 1500*time.Millisecond, time.Minute)...)
		v := run(t, cfg)
		require.Equal(t, pb.Primary, replica(v, 3).Role())
		require.Equal(t, serves, c.Serving(v))
	}
}
