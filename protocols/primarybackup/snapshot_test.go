package primarybackup_test

import (
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/models/network"
	"lightcone/protocols/kv"
	pb "lightcone/protocols/primarybackup"
	"lightcone/sim"
	"lightcone/sim/simtest"
)

// outage crashes a node and restarts it.
func outage(node sim.NodeID, from, to time.Duration) []sim.Fault {
	return []sim.Fault{sim.Schedule{
		{Time: sim.Time(from), Action: sim.Crash{Node: node}},
		{Time: sim.Time(to), Action: sim.Recover{Node: node}},
	}}
}

// A restarted server becomes a backup again while writes continue, also when a round trip spans several ticks.
func TestRestartedServerRejoinsUnderLoad(t *testing.T) {
	loads := map[string]kv.Workload{
		"10/s":   steady{kind: kv.Put, every: 100 * time.Millisecond},
		"1000/s": poisson{rate: 1000, keys: 10},
	}
	for _, mode := range []pb.Replication{pb.Sync, pb.Async} {
		for _, roundTrip := range []time.Duration{time.Millisecond, 80 * time.Millisecond, 180 * time.Millisecond} {
			for name, work := range loads {
				t.Run(fmt.Sprint(mode, " ", roundTrip, " ", name), func(t *testing.T) {
					cfg := loaded(pb.Config{Servers: 3, Replication: mode}, work, link(roundTrip, 0), 3500*time.Millisecond)
					cfg.Faults = outage(2, 500*time.Millisecond, 1500*time.Millisecond)
					want := pb.View{Number: 3, Primary: 1, Backups: []sim.NodeID{2}} // dropped once, and added once
					require.Equal(t, want, replica(run(t, cfg), 1).View())
				})
			}
		}
	}
}

// The primary takes many snapshots while it sends one. The receiver needs only that one, and the entries after it.
func TestOneSnapshotIsEnoughUnderLoad(t *testing.T) {
	c := pb.Config{Servers: 3, Compact: 100, Chunk: 4 << 10}
	cfg := loaded(c, poisson{rate: 1000, keys: 20_000}, link(100*time.Millisecond, 0), 6*time.Second)
	cfg.Faults = outage(2, time.Second, 2*time.Second)
	v := run(t, cfg)
	require.Equal(t, 1, replica(v, 2).Counts().Transfers)
	require.Equal(t, []sim.NodeID{2}, replica(v, 1).View().Backups)
}

// An asynchronous primary compacts entries that are still in flight. Losing one of them does not cost a snapshot.
func TestLossCostsNoSnapshot(t *testing.T) {
	c := pb.Config{Servers: 3, Replication: pb.Async, Compact: 20}
	v := run(t, loaded(c, poisson{rate: 1000, keys: 100}, link(100*time.Millisecond, 0.01), 2*time.Second))
	require.Zero(t, replica(v, 2).Counts().Transfers)
}

// A snapshot from an earlier view may hold writes that the new primary never got, even if that primary's log is empty.
func TestSnapshotBeyondThePrimaryIsNotConfirmed(t *testing.T) {
	r := simtest.Record(t, pb.New(pb.Config{Servers: 4, Replication: pb.Async, Compact: 1}, 3), 3, 4)
	r.Init()
	old := pb.View{Number: 1, Primary: 1, Backups: []sim.NodeID{2, 3}}
	r.Receive(1, pb.Append{View: old, Entries: []pb.Entry{{View: 1, Command: kv.Command{Op: put(1, "a").Op}}}, Commit: 1})
	did := r.Receive(2, pb.Append{View: pb.View{Number: 2, Primary: 2}})
	require.Equal(t, []simtest.Sent{{To: 2, Message: pb.Missing{Number: 2, Want: 2}}}, did.Sends)
}

// A chunk on every tick would be more than a link of 2 Mbit/s carries. The snapshot crosses it once.
func TestSnapshotDoesNotFloodASlowLink(t *testing.T) {
	c := pb.Config{Servers: 3, Compact: 500, Timeout: 400 * time.Millisecond}
	slow := &network.Bandwidth{Inner: sim.ConstantDelay(40 * time.Millisecond), Rate: 2_000_000}
	cfg := loaded(c, poisson{rate: 500, keys: 20_000}, slow, 8*time.Second)
	cfg.Faults = outage(2, 2*time.Second, 5*time.Second)
	sent := &replication{}
	cfg.Observers = []sim.Observer{sent}
	v := run(t, cfg)
	require.Equal(t, []sim.NodeID{2}, replica(v, 1).View().Backups)
	require.Less(t, sent.chunks, replica(v, 1).Store().Size())
}

// A former primary has entries that its successors lack. It is sent the new entries, and not the whole log. After a
// second failover, the primary learns only from a rejection where the logs diverge.
func TestFormerPrimaryIsSentOnlyWhatItLacks(t *testing.T) {
	const crash, restart = time.Second, 3 * time.Second
	c := pb.Config{Servers: 4, Replication: pb.Async, Lag: 20 * time.Millisecond}
	cfg := world(c, usual)
	cfg.Network = sim.ConstantDelay(time.Millisecond)
	cfg.Faults = append(outage(1, crash, restart), sim.Schedule{{Time: sim.Time(2 * crash), Action: sim.Crash{Node: 2}}})
	cfg.Until = sim.Time(restart + 500*time.Millisecond)
	lowest := uint64(math.MaxUint64)
	shared := uint64(0) // the last entry that the first primary sent
	cfg.Observers = []sim.Observer{sim.ObserverFunc(func(e *sim.Event) {
		m, ok := e.Value.(pb.Append)
		switch {
		case !ok || e.Kind != sim.Send:
		case e.From == 1:
			shared = m.Prev.Index + uint64(len(m.Entries))
		case e.From == 3 && e.To == 1 && len(m.Entries) > 0:
			lowest = min(lowest, m.Prev.Index)
		}
	})}
	require.Equal(t, []sim.NodeID{1}, replica(run(t, cfg), 3).View().Backups)
	require.Equal(t, shared, lowest)
}

// A backup that resumes confirms each entry that was waiting for it. By then it needs a snapshot, and none of those
// confirmations may start the transfer again.
func TestResumedBackupGetsItsSnapshotOnce(t *testing.T) {
	cfg := writing(pb.Config{Servers: 4, Compact: 100}, poisson{rate: 500, keys: 1000}, 3*time.Second)
	cfg.Disk = nil // a disk would combine the confirmations
	cfg.Faults = []sim.Fault{sim.Schedule{
		{Time: sim.Time(time.Second), Action: sim.Pause{Node: 2}},
		{Time: sim.Time(2 * time.Second), Action: sim.Resume{Node: 2}},
	}}
	firstChunks := 0
	cfg.Observers = append(cfg.Observers, sim.ObserverFunc(func(e *sim.Event) {
		if c, ok := e.Value.(pb.Chunk); ok && e.Kind == sim.Send && c.Offset == 0 && c.Length > 0 {
			firstChunks++
		}
	}))
	run(t, cfg)
	require.Equal(t, 1, firstChunks)
}

// A former primary whose snapshot lies beyond its successor's log rejoins, whether the successor's own snapshot conflicts
// with its log or is a prefix of it.
func TestFormerPrimaryWithALaterSnapshotRejoins(t *testing.T) {
	for _, newWrites := range []int{1, 4, 8, 28} {
		c := pb.Config{Servers: 3, PromoteStale: true, Compact: 10}
		v := run(t, staged(c, 6000, sim.Schedule{
			at(500, sim.Crash{Node: 2}),
			at(3000, sim.Crash{Node: 1}),
			at(3000, sim.Recover{Node: 2}),
			at(5000, sim.Recover{Node: 1}),
		}, puts(1, "old", 0, 2900), puts(2, "new", 4000, 4000+20*newWrites)))
		require.Equal(t, []sim.NodeID{1}, replica(v, 2).View().Backups, "%d new writes", newWrites)
		require.Equal(t, "new", replica(v, 1).Store().Get("x").Value, "%d new writes", newWrites)
	}
}

// A replica installs a snapshot exactly if it lacks the snapshot's last entry, or is told that its own snapshot is beyond
// the sender's log. Otherwise it keeps its log, and confirms only as far as the snapshot goes.
func TestSnapshotReplacesOnlyALogThatLacksIt(t *testing.T) {
	const compacted, last = 3, 5
	// backup has the entries of view 1 up to last on disk, and a snapshot up to compacted.
	backup := func() (*pb.Replica, *simtest.Recorder) {
		p := pb.New(pb.Config{Servers: 4, Replication: pb.Async, Compact: compacted}, 3).(*pb.Replica)
		r := simtest.Record(t, p, 3, 4)
		r.Init()
		entries := slices.Repeat([]pb.Entry{{View: 1, Command: kv.Command{Op: put(1, "a").Op}}}, last)
		written := r.Receive(1, pb.Append{View: pb.View{Number: 1, Primary: 1}, Entries: entries, Commit: compacted})
		for _, done := range written.Sends {
			r.Receive(3, done.Message)
		}
		return p, r
	}
	chunk := func(end pb.Position) pb.Chunk {
		s := &pb.Snapshot{At: end, Spans: []pb.Span{{View: end.View, Last: end.Index}}, Store: kv.NewStore(0)}
		return pb.Chunk{View: pb.View{Number: 3, Primary: 2}, At: end, Snapshot: s}
	}
	for _, view := range []pb.Number{1, 2} {
		for index := uint64(1); index <= last+1; index++ {
			end := pb.Position{View: view, Index: index}
			p, r := backup()
			did := r.Receive(2, chunk(end))
			if view != 1 || index > last {
				require.Equal(t, end, p.Applied(), "it lacks %v", end)
				continue
			}
			require.EqualValues(t, last, p.Inspect().Log.Last, "it has %v", end)
			require.Equal(t, []simtest.Sent{{To: 2, Message: pb.Appended{Number: 3, Match: index}}}, did.Sends)
		}
	}

	p, r := backup()
	prefix := chunk(pb.Position{View: 1, Index: compacted - 1})
	r.Receive(2, prefix)
	prefix.Replaces = true
	written := r.Receive(2, prefix)
	require.Equal(t, prefix.At, p.Applied(), "a shared prefix does not vouch for the rest of its snapshot")

	r.Receive(3, written.Sends[0].Message)
	r.Receive(2, pb.Append{View: prefix.View, Prev: prefix.At, Entries: []pb.Entry{{View: 3}}})
	r.Receive(2, prefix)
	require.EqualValues(t, compacted, p.Inspect().Log.Last, "a late copy removes nothing")
}
