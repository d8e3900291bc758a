package primarybackup_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	pb "lightcone/protocols/primarybackup"
	"lightcone/sim"
)

// reportOf returns the report of a run, and its end.
func reportOf(t *testing.T, cfg sim.Config) (pb.Report, sim.View) {
	t.Helper()
	watch := pb.NewWatch()
	cfg.Observers = []sim.Observer{watch}
	end := run(t, cfg)
	return watch.Report(end.Now()), end
}

// n3 misses the 50 writes from 0.5 s on. In strict mode, it then leads without ever accepting a write.
func TestStalePrimaryLosesWritesEvenIfItCannotServe(t *testing.T) {
	faults := sim.Schedule{
		at(495, sim.Crash{Node: 3}),
		at(1600, sim.Crash{Node: 1}),
		at(1600, sim.Crash{Node: 2}),
		at(1600, sim.Recover{Node: 3}),
	}
	for _, strict := range []bool{false, true} {
		c := pb.Config{Servers: 4, PromoteStale: true, Strict: strict}
		r, _ := reportOf(t, staged(c, 3000, faults, puts(1, "v", 0, 1500)))
		require.Equal(t, 50, r.Lost, "strict: %v", strict)
	}
}

// The first lost write is acknowledged when n3 is dropped, about a timeout after its crash, and the last one at 3 s.
func TestRecoveryPointSpansTheViewsOfOnePrimary(t *testing.T) {
	faults := sim.Schedule{
		at(500, sim.Crash{Node: 3}),
		at(1500, sim.Crash{Node: 2}),
		at(3000, isolate("cut", 1, 0, 2, 3)),
		at(3000, sim.Recover{Node: 3}),
	}
	r, _ := reportOf(t, staged(pb.Config{Servers: 4, PromoteStale: true}, 4500, faults, puts(1, "v", 0, 3000)))
	require.InDelta(t, 3-0.5-0.2, r.Reach.Seconds(), 0.1)
}

func TestWriteThatChangedNothingIsNotLost(t *testing.T) {
	c := pb.Config{Servers: 3, Replication: pb.Async, Lag: time.Second}
	const writes = 10
	for kind, want := range map[kv.Kind]int{kv.Put: writes, kv.CompareAndSwap: 0, kv.Delete: 0} {
		client := &repeater{server: 1, op: kv.Op{Kind: kind, Key: "x", Expect: "a", Value: "b"}, until: 20 * writes}
		r, _ := reportOf(t, staged(c, 1000, sim.Schedule{at(300, sim.Crash{Node: 1})}, client))
		require.Equal(t, writes, r.Acknowledged, kind)
		require.Equal(t, want, r.Lost, kind)
	}
}

// The view service is far from the primary and close to n2, so n2 hears first that n3 has left, and that it has rejoined.
func TestRejoiningBackupIsNoTakeover(t *testing.T) {
	faults := sim.Schedule{at(500, sim.Crash{Node: 3}), at(1500, sim.Recover{Node: 3})}
	cfg := staged(pb.Config{Servers: 4}, 2500, faults, puts(1, "v", 0, 2500))
	cfg.Network = routes(func(p *sim.Packet) []time.Duration {
		if p.From == 0 && p.To == 1 {
			return []time.Duration{60 * time.Millisecond}
		}
		if p.From == 1 || p.To == 1 {
			return []time.Duration{20 * time.Millisecond}
		}
		return []time.Duration{time.Millisecond}
	})
	r, end := reportOf(t, cfg)
	require.Len(t, replica(end, 1).View().Backups, 2)
	require.Len(t, r.Takeovers, 1, "there was one crash")
}

func TestPrimaryThatIsAppointedAgainIsNotPromoted(t *testing.T) {
	restart := sim.Schedule{at(300, sim.Crash{Node: 1}), at(1000, sim.Recover{Node: 1})}
	_, end := reportOf(t, staged(pb.Config{Servers: 2}, 2000, restart))
	require.Equal(t, pb.Primary, replica(end, 1).Role())
	require.Zero(t, replica(end, 1).Counts().Promotions)

	_, end = reportOf(t, staged(pb.Config{Servers: 3}, 2000, restart))
	require.Equal(t, 1, replica(end, 2).Counts().Promotions)
}

func TestCrashedClientWaitsForNoWrite(t *testing.T) {
	const client = 3
	for _, kind := range []kv.Kind{kv.Get, kv.Put} {
		w := pb.NewWatch()
		tell(w, serves(1, 1), ack(1, 1, 1), ack(1, 1, 2), by{client, kv.Invoked{ID: 1, Op: kv.Op{Kind: kind}}}, sim.Crash{Node: client})
		require.Equal(t, 10*time.Millisecond, w.Report(sim.Time(time.Minute)).Gap, kind)
	}
}
