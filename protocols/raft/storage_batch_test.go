package raft_test

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/protocols/kv"
	"lightcone/protocols/raft"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/simtest"
)

// queuedDisk does one sync at a time.
type queuedDisk struct{ sim.LatentDisk }

func (queuedDisk) Syncs() sim.SyncMode { return sim.SyncSerial }

// Without disk latency, each entry has its own record, even if more requests than the window arrive at one instant.
func TestLeaderDoesNotBatchOnAnInstantDisk(t *testing.T) {
	c := cluster{Config: raft.Config{Servers: 1, Window: 1}, clients: 5, workload: kv.Plain{Keys: 1, Puts: 1, Ops: 200}}
	writes := 0
	w := c.world(t, 1, func(cfg *sim.Config) {
		cfg.Disk = nil
		cfg.Until = sim.Time(2 * time.Second)
		cfg.Observers = []sim.Observer{sim.ObserverFunc(func(e *sim.Event) {
			if e.Kind == sim.Persist {
				writes++
			}
		})}
	})
	require.NoError(t, w.Run().Err)
	entries := int(w.View().Process(0).(*raft.Process).Last())
	require.Greater(t, entries, 5*200)
	require.Equal(t, entries+1, writes, "one more record holds the vote")
}

// With a window of one and a slow disk, a leader usually has a batch that it has not written. It may then crash, be
// deposed, or take a snapshot that covers the batch.
func TestBatchingLeaderSurvivesFaults(t *testing.T) {
	const until = 8 * time.Second
	c := cluster{Config: raft.Config{Servers: 3, Window: 1, SnapshotEvery: 3}, clients: 6}
	cfg := c.config(t)
	cfg.Network = hostile
	cfg.Disk = queuedDisk{sim.LatentDisk{Min: ms, Max: 30 * ms, Kept: .3, Torn: .3}}
	cfg.Faults = []sim.Fault{mixedFaults(3, until), sim.Schedule{{Action: sim.SlowDisk{Node: 0, Factor: 3}}}}
	cfg.Until = sim.Time(until)
	seen := kv.NewRecorder()
	cfg.Observers = []sim.Observer{seen}
	simtest.Run(t, cfg, simtest.Options{Runs: long.Size(5, 200), Check: func(_ sim.View, r *sim.Result) error {
		if report := check.Linearizable(seen.History(r.Now), check.Options{}); report.Verdict != check.Holds {
			return errors.New(report.String())
		}
		return nil
	}})
}

// One message can both depose a leader and replace the log that holds its batch.
func TestBatchingLeaderInstallsASnapshot(t *testing.T) {
	_, chunks := behind(t, raft.Config{})
	snapshot := chunks[0]
	snapshot.Term = 100

	c := cluster{Config: raft.Config{Servers: 1, Window: 1}, clients: 1, workload: kv.Plain{Keys: 1, Puts: 1, Think: time.Hour}}
	w := c.world(t, 1, func(cfg *sim.Config) {
		cfg.Properties = nil // the snapshot is from another cluster
		cfg.Faults = []sim.Fault{sim.Schedule{{Time: sim.Time(time.Second), Action: sim.FullDisk{Node: 0}}}}
	})
	require.NoError(t, w.RunUntil(sim.Time(2*time.Second)))
	server := w.View().Process(0).(*raft.Process)
	stable := server.Last()
	for id := range uint64(2) {
		require.NoError(t, w.Inject(1, 0, kv.Request{ID: 100 + id, Op: kv.Op{Kind: check.Put, Key: "x"}}))
	}
	require.NoError(t, w.RunUntil(sim.Time(3*time.Second)))
	require.Equal(t, stable+2, server.Last())
	require.Equal(t, stable, server.Committed(), "neither entry is durable")

	require.NoError(t, w.Inject(1, 0, snapshot))
	require.NoError(t, w.RunUntil(sim.Time(3*time.Second+ms)))
	require.Equal(t, snapshot.Index, server.Committed())
}

func TestLeaderBatchesOnceAWindowOfWritesIsInFlight(t *testing.T) {
	for _, window := range []int{1, 3} {
		s := play(t, raft.Config{Servers: 1, Window: window}, func(c *sim.Config) { c.Disk = sim.LatentDisk{Min: 100 * ms, Max: 100 * ms} })
		s.stand(0)
		s.run(time.Second)
		writes := 0
		s.w.Observe(sim.ObserverFunc(func(e *sim.Event) {
			if e.Kind == sim.Persist {
				writes++
			}
		}))
		for range 6 {
			s.put(0, "1")
		}
		require.Equal(t, window, writes)
		s.run(time.Second)
		require.Equal(t, window+1, writes, "the other entries share one record")
		require.Equal(t, raft.Index(7), s.server(0).Committed())
	}
}
