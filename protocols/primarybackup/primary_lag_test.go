package primarybackup_test

import (
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	pb "lightcone/protocols/primarybackup"
	"lightcone/sim"
)

// A crash loses the writes that arrived during the last lag. For Poisson arrivals their number is Poisson, with mean
// and variance rate*lag.
func TestCrashLosesTheWritesOfTheLastLag(t *testing.T) {
	seeds := long.Size(40, 1000)
	for _, tt := range []struct {
		lag           time.Duration
		rate, compact int
	}{
		{0, 100, 0},
		{20 * time.Millisecond, 400, 0},
		{120 * time.Millisecond, 50, 0},
		{400 * time.Millisecond, 100, 10},
	} {
		t.Run(fmt.Sprint(tt), func(t *testing.T) {
			c := pb.Config{Servers: 3, Replication: pb.Async, Lag: tt.lag, Compact: tt.compact}
			crash := tt.lag + 130*time.Millisecond
			lost := 0
			for seed := range uint64(seeds) {
				watch := pb.NewWatch()
				cfg := loaded(c, poisson{tt.rate, 10}, sim.ConstantDelay(time.Millisecond), crash+300*time.Millisecond)
				cfg.Seed = seed
				cfg.Observers = []sim.Observer{watch}
				cfg.Faults = []sim.Fault{sim.Schedule{{Time: sim.Time(crash), Action: sim.Crash{Node: 1}}}}
				lost += watch.Report(run(t, cfg).Now()).Lost
			}
			want := float64(tt.rate) * tt.lag.Seconds()
			got := float64(lost) / float64(seeds)
			t.Logf("%.2f writes lost, want %.2f", got, want)
			require.InDelta(t, want, got, 4*math.Sqrt(want/float64(seeds)))
		})
	}
}

// Neither resent entries, nor the catch-up of a restarted server, nor a snapshot gets ahead of the lag.
func TestNothingLeavesBeforeTheLag(t *testing.T) {
	const lag = 300 * time.Millisecond
	for _, compact := range []int{0, 10} {
		c := pb.Config{Servers: 3, Replication: pb.Async, Lag: lag, Compact: compact}
		cfg := loaded(c, poisson{200, 10}, link(20*time.Millisecond, 0.02), 3*time.Second)
		cfg.Faults = outage(2, 700*time.Millisecond, 1500*time.Millisecond)
		acknowledged := map[uint64]sim.Time{}
		leaves := func(index uint64, now sim.Time) {
			require.Contains(t, acknowledged, index)
			require.GreaterOrEqual(t, now.Sub(acknowledged[index]), lag)
		}
		cfg.Observers = []sim.Observer{sim.ObserverFunc(func(e *sim.Event) {
			switch m := e.Value.(type) {
			case pb.Acknowledged:
				acknowledged[m.At.Index] = e.Time
			case pb.Append:
				if len(m.Entries) > 0 {
					leaves(m.Prev.Index+uint64(len(m.Entries)), e.Time)
				}
			case pb.Chunk:
				if m.Length > 0 {
					leaves(m.At.Index, e.Time)
				}
			}
		})}
		v := run(t, cfg)
		require.Equal(t, []sim.NodeID{2}, replica(v, 1).View().Backups)
		require.Equal(t, compact > 0, replica(v, 2).Counts().Transfers > 0)
	}
}

func TestSwitchoverLosesNothingDespiteALag(t *testing.T) {
	for _, lag := range []time.Duration{50 * time.Millisecond, 5 * time.Second} {
		c := pb.Config{Servers: 4, Replication: pb.Async, Lag: lag, Compact: 50}
		watch := pb.NewWatch()
		cfg := loaded(c, poisson{200, 10}, link(20*time.Millisecond, 0), 2*time.Second)
		cfg.Observers = []sim.Observer{watch}
		cfg.Faults = []sim.Fault{sim.Schedule{{Time: sim.Time(time.Second), Action: sim.Ask{Node: 1, Operation: pb.Transfer}}}}
		v := run(t, cfg)
		require.Equal(t, pb.Primary, replica(v, 2).Role())
		require.Zero(t, watch.Report(v.Now()).Lost)
	}
}

func TestOnlyAsynchronousReplicationLags(t *testing.T) {
	for _, mode := range []pb.Replication{pb.Sync, pb.SemiSync} {
		digest := func(lag time.Duration) uint64 {
			c := pb.Config{Servers: 4, Replication: mode, Lag: lag}
			require.NoError(t, c.Validate())
			return run(t, loaded(c, poisson{100, 10}, link(time.Millisecond, 0), 300*time.Millisecond)).Digest()
		}
		require.Equal(t, digest(0), digest(time.Second))
	}
	require.ErrorContains(t, pb.Config{Servers: 3, Lag: -1}.Validate(), "Lag is -1ns")
}
