package primarybackup_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	pb "lightcone/protocols/primarybackup"
	"lightcone/sim"
)

// A view change needs several round trips, which together take longer than the timeout. Its first attempt succeeds all
// the same, up to the delays for which progress is guaranteed. With slower messages a later attempt does.
func TestViewChangeOutlastsTheTimeout(t *testing.T) {
	const timeout = 200 * time.Millisecond
	const crash = sim.Time(2*time.Second + time.Nanosecond) // just after a ping
	for _, tt := range []struct{ delay, write time.Duration }{
		{60 * time.Millisecond, 0},
		{timeout / 2, 0},
		{timeout / 2, timeout / 2},
		{timeout * 19 / 20, timeout / 2},
	} {
		for _, servers := range []int{3, 4, 7} {
			t.Run(fmt.Sprint(tt, servers), func(t *testing.T) {
				c := pb.Config{Servers: servers, Timeout: timeout}
				watch := pb.NewWatch()
				cfg := world(c, load{clients: 1, work: kv.Plain{Ops: 1, Keys: 1, Puts: 1}})
				cfg.Network = sim.ConstantDelay(tt.delay)
				cfg.Disk = slowDisk(tt.write)
				cfg.Observers = []sim.Observer{watch}
				cfg.Faults = []sim.Fault{sim.Schedule{{Time: crash, Action: sim.Crash{Node: 1}}}}
				w, err := sim.New(cfg)
				require.NoError(t, err)
				r := w.Run()
				require.NoError(t, r.Err)
				require.True(t, c.Serving(w.View()))
				if tt.delay <= timeout/2 {
					takeovers := watch.Report(r.Now).Takeovers
					require.Len(t, takeovers, 1)
					_, _, most := c.Takeover(tt.delay, tt.write)
					require.LessOrEqual(t, takeovers[0], most)
				}
			})
		}
	}
}

// The view service waits no longer than a timeout for a chosen primary that has crashed.
func TestViewChangeStartsOverWithoutASilentServer(t *testing.T) {
	const delay = 10 * time.Millisecond
	c := pb.Config{Servers: 4, Ping: 50 * time.Millisecond, Timeout: 200 * time.Millisecond}
	first := sim.Time(time.Second + time.Nanosecond)
	sealed := first.Add(c.Timeout + 2*delay)
	_, _, most := c.Takeover(delay, 0)
	cfg := world(c, load{})
	cfg.Network = sim.ConstantDelay(delay)
	cfg.Faults = []sim.Fault{sim.Schedule{
		{Time: first, Action: sim.Crash{Node: 1}},
		{Time: sealed.Add(delay), Action: sim.Crash{Node: 2}},
	}}
	cfg.Until = sealed.Add(most + 3*c.Ping) // the view service notices a silence, and stops waiting, only on its ticks
	w, err := sim.New(cfg)
	require.NoError(t, err)
	require.NoError(t, w.Run().Err)
	require.True(t, c.Serving(w.View()))
}

// With naive failover, a new primary starts with backups that it has never heard from. It drops those that are down.
func TestNaivePrimaryDropsABackupThatNeverResponded(t *testing.T) {
	c := pb.Config{Servers: 3, Failover: pb.Naive}
	cfg := world(c, usual)
	cfg.Faults = []sim.Fault{sim.Schedule{
		{Time: sim.Time(500 * time.Millisecond), Action: sim.Crash{Node: 0}},
		{Time: sim.Time(500 * time.Millisecond), Action: sim.Crash{Node: 2}},
	}}
	cfg.Until = sim.Time(2 * time.Second)
	require.True(t, c.Serving(run(t, cfg)))
}
