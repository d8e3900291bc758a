package primarybackup_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	pb "lightcone/protocols/primarybackup"
	"lightcone/sim"
)

// violated returns the name of the property that a run violates, or "".
func violated(t *testing.T, cfg sim.Config) string {
	t.Helper()
	w, err := sim.New(cfg)
	require.NoError(t, err)
	r := w.Run()
	for _, p := range r.Properties {
		if p.Verdict == sim.Violation {
			return p.Name
		}
	}
	require.NoError(t, r.Err)
	return ""
}

// With a snapshot after every entry, one handler acknowledges a write and compacts it.
func TestLostWritesAreFoundDespiteSnapshots(t *testing.T) {
	faults := sim.Schedule{at(500, isolate("cut", 1, 2)), at(650, sim.Crash{Node: 1})}
	for _, every := range []int{0, 1, 3} {
		c := pb.Config{Servers: 3, Compact: every}
		require.Empty(t, violated(t, staged(c, 1500, faults, puts(1, "v", 0, 650))), every)
		c.Bug = pb.EarlyReply
		require.Equal(t, "no acknowledged write is lost", violated(t, staged(c, 1500, faults, puts(1, "v", 0, 650))), every)
	}
}

// A backup misses the first entry, and appends the second in its place. It compacts that entry in the same handler.
func TestDivergedLogsAreFoundDespiteSnapshots(t *testing.T) {
	for _, every := range []int{0, 1} {
		c := pb.Config{Servers: 3, Replication: pb.Async, Lag: 5 * time.Millisecond, Compact: every, Bug: pb.NoPreviousCheck}
		cfg := staged(c, 200, nil, puts(1, "v", 110, 140))
		cfg.Network = routes(func(p *sim.Packet) []time.Duration {
			if m, ok := p.Message.(pb.Append); ok && m.Prev.Index == 0 && len(m.Entries) > 0 {
				return nil
			}
			return []time.Duration{time.Millisecond}
		})
		require.Equal(t, "logs agree", violated(t, cfg), every)
	}
}

// The successor writes nothing, and nobody replaces it, so only a look at its log shows the loss.
func TestWritesOfAReplacedPrimaryAreChecked(t *testing.T) {
	c := pb.Config{Servers: 3, Bug: pb.NaiveFailover}
	cut := at(200, isolate("cut", 0, 1, 2))
	for name, faults := range map[string]sim.Schedule{
		"the successor is up":   {cut},
		"the successor is down": {cut, at(900, sim.Crash{Node: 1}), at(900, sim.Crash{Node: 2})},
	} {
		require.Equal(t, "no acknowledged write is lost", violated(t, staged(c, 1200, faults, puts(0, "v", 1000, 1100))), name)
	}
}

// A confirmation reaches the primary only after it was replaced. The successor has the write, so nothing is lost.
func TestLateAcknowledgmentOfAKeptWriteIsNoViolation(t *testing.T) {
	writer := puts(1, "v", 110, 111)
	cfg := staged(pb.Config{Servers: 3, Compact: 1}, 1200, sim.Schedule{at(111, isolate("cut", 1, 0))}, writer)
	cfg.Network = routes(func(p *sim.Packet) []time.Duration {
		if p.From == 2 && p.To == 1 && p.Now > sim.Time(110*time.Millisecond) {
			return []time.Duration{time.Second}
		}
		return []time.Duration{time.Millisecond}
	})
	v := run(t, cfg)
	require.Equal(t, pb.Primary, replica(v, 2).Role())
	require.Equal(t, []kv.Reply{{ID: 1}}, writer.replies)
}

// The successor never gets a lease, so two primaries never serve at once. The old lease has outlived its view anyway,
// whether or not it expires before the run ends.
func TestLeaseUnderALaterPrimaryIsAViolation(t *testing.T) {
	for bug, want := range map[pb.Bug]string{"": "", pb.NoLeaseWait: "one primary at a time"} {
		for _, until := range []int{1000, 1500} {
			c := pb.Config{Servers: 3, Lease: time.Second, Bug: bug}
			cfg := staged(c, until, sim.Schedule{at(200, isolate("cut", 1, 0, 2))})
			cfg.Network = routes(func(p *sim.Packet) []time.Duration {
				if m, ok := p.Message.(pb.Pong); ok && m.Leased && p.To == 2 {
					return nil
				}
				return []time.Duration{time.Millisecond}
			})
			require.Equal(t, want, violated(t, cfg), until)
		}
	}
}

// The view service restarts during a view change. No view has taken effect yet, but the number may not be used again.
func TestForgottenViewNumberIsAViolation(t *testing.T) {
	faults := sim.Schedule{
		at(100, sim.Crash{Node: 1}),
		at(100, sim.Crash{Node: 2}),
		at(500, sim.Crash{Node: 0}),
		at(510, sim.Recover{Node: 0}),
	}
	for bug, want := range map[pb.Bug]string{"": "", pb.ViewNotPersisted: "views follow each other"} {
		require.Equal(t, want, violated(t, staged(pb.Config{Servers: 3, Bug: bug}, 600, faults)))
	}
}

// The primary crashes inside the handler that acknowledges a write. Only with the planted bug does the backup lack it.
func TestWriteAcknowledgedInACrashingHandlerIsChecked(t *testing.T) {
	crashAfter := func(bug pb.Bug, effects int) (string, []kv.Reply) {
		writer := puts(1, "v", 110, 111)
		faults := sim.Schedule{at(113, sim.CrashDuring{Node: 1, After: effects})}
		if bug != "" {
			faults = slices.Insert(faults, 0, at(105, isolate("cut", 1, 2)))
		}
		cfg := staged(pb.Config{Servers: 3, Bug: bug}, 600, faults, writer)
		cfg.Disk = sim.LatentDisk{Min: 5 * time.Millisecond}
		property := violated(t, cfg)
		return property, writer.replies
	}
	const noteAndReply = 2
	property, replies := crashAfter(pb.EarlyReply, noteAndReply)
	require.Equal(t, []kv.Reply{{ID: 1}}, replies)
	require.Equal(t, "no acknowledged write is lost", property)
	for effects := range noteAndReply + 1 {
		property, replies = crashAfter("", effects)
		require.Equal(t, effects == noteAndReply, len(replies) > 0, effects)
		require.Empty(t, property, effects)
	}
}
