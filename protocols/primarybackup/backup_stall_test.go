package primarybackup_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/models/network"
	"lightcone/protocols/kv"
	pb "lightcone/protocols/primarybackup"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/simtest"
)

// The defaults of Config.
const (
	defaultPing    = 50 * time.Millisecond
	defaultTimeout = 200 * time.Millisecond
)

// during applies a fault, which must be named "gray", for some time.
func during(from, to time.Duration, fault sim.Action) sim.Schedule {
	return sim.Schedule{
		{Time: sim.Time(from), Action: fault},
		{Time: sim.Time(to), Action: sim.Heal{Name: "gray"}},
	}
}

// membershipChanges runs a world, and returns the times at which node 2 left or joined the first primary's view.
func membershipChanges(t *testing.T, c pb.Config, cfg sim.Config) (times []time.Duration) {
	t.Helper()
	primary := sim.NodeID(1)
	if c.Failover == pb.Naive {
		primary = 0
	}
	member := true
	cfg.Observers = append(cfg.Observers, sim.ObserverFunc(func(e *sim.Event) {
		m, ok := e.Value.(pb.Append)
		if !ok || e.Kind != sim.Send {
			return
		}
		require.Equal(t, primary, e.From, "no failover")
		if slices.Contains(m.View.Backups, 2) != member {
			member = !member
			times = append(times, time.Duration(e.Time))
		}
	}))
	run(t, cfg)
	return times
}

// The backup leaves once and returns once, whether or not writes go on without it.
func TestBackupIsOutWhileItsDiskIsBad(t *testing.T) {
	const from, to = time.Second, 4 * time.Second
	const slowWrite = 500 * time.Millisecond
	modes := map[string]pb.Config{
		"sync":          {Servers: 4},
		"semi-sync":     {Servers: 4, Replication: pb.SemiSync},
		"async":         {Servers: 4, Replication: pb.Async, Lag: 20 * time.Millisecond},
		"naive":         {Servers: 3, Failover: pb.Naive},
		"snapshots":     {Servers: 4, Compact: 10},
		"strict":        {Servers: 4, Strict: true},
		"strict, alone": {Servers: 3, Strict: true},
	}
	faults := map[string]sim.Action{
		"full": sim.FullDisk{Name: "gray", Node: 2},
		"slow": sim.SlowDisk{Name: "gray", Node: 2, Factor: float64(slowWrite / time.Millisecond)},
	}
	const every = 20 * time.Millisecond
	loads := map[string]kv.Workload{
		"busy":      steady{kind: kv.Put, every: every},
		"then idle": steady{kind: kv.Put, every: every, times: 55},
	}
	for mode, c := range modes {
		for kind, fault := range faults {
			for name, work := range loads {
				t.Run(fmt.Sprint(mode, ", ", kind, ", ", name), func(t *testing.T) {
					cfg := writing(c, work, 6*time.Second)
					cfg.Faults = []sim.Fault{during(from, to, fault)}
					changes := membershipChanges(t, c, cfg)
					require.Len(t, changes, 2)
					// The backup and the primary each act on a tick. An idle primary announces the view on a third.
					require.GreaterOrEqual(t, changes[0], from+defaultTimeout)
					require.LessOrEqual(t, changes[0], from+defaultTimeout+3*defaultPing)
					// The last slow probe ends, four fast ones take a tick each, and catching up takes a few more.
					require.Greater(t, changes[1], to)
					require.Less(t, changes[1], to+slowWrite+10*defaultPing)
				})
			}
		}
	}
}

// writing returns a run with a fast network and fast disks, whose client follows redirects.
func writing(c pb.Config, work kv.Workload, until time.Duration) sim.Config {
	cfg := loaded(c, work, sim.ConstantDelay(time.Millisecond), until)
	cfg.Disk = slowDisk(time.Millisecond)
	servers := cfg.New
	cfg.New = func(id sim.NodeID) sim.Process {
		if int(id) < c.Servers {
			return servers(id)
		}
		return kv.NewClient(kv.ClientConfig{
			Servers: c.Servers, Workload: work, Timeout: 2 * time.Second, Sticky: true, Retry: kv.Fixed{Attempts: 3},
		})
	}
	return cfg
}

func TestBackupIsOutWhileItsLinkIsSlow(t *testing.T) {
	const from, to = time.Second, 5 * time.Second
	c := pb.Config{Servers: 4}
	cfg := writing(c, poisson{rate: 50, keys: 10}, 7*time.Second)
	cfg.Network = slowSender{node: 2, from: sim.Time(from), to: sim.Time(to), delay: 2 * defaultTimeout}
	changes := membershipChanges(t, c, cfg)
	require.Len(t, changes, 2)
	require.Greater(t, changes[1], to)
}

// slowSender is a network in which one node's messages take long for some time.
type slowSender struct {
	node     sim.NodeID
	from, to sim.Time
	delay    time.Duration
}

func (n slowSender) Route(dst []sim.Copy, p *sim.Packet, _ *sim.Rand) []sim.Copy {
	if p.From == n.node && n.from <= p.Now && p.Now < n.to {
		return append(dst, sim.Copy{Delay: n.delay})
	}
	return append(dst, sim.Copy{Delay: time.Millisecond})
}

// serialDisk does one sync at a time.
type serialDisk struct{ sim.LatentDisk }

func (serialDisk) Syncs() sim.SyncMode { return sim.SyncSerial }

func TestWorkingBackupIsNotDropped(t *testing.T) {
	const until = 4 * time.Second
	rare := steady{kind: kv.Put, every: time.Second}
	busy := poisson{rate: 200, keys: 10}
	stays := func(t *testing.T, c pb.Config, cfg sim.Config) { require.Empty(t, membershipChanges(t, c, cfg)) }
	plain := pb.Config{Servers: 3}

	t.Run("idle primary, full disk", func(t *testing.T) {
		cfg := writing(plain, steady{kind: kv.Put, every: defaultPing, times: 3}, until)
		cfg.Faults = []sim.Fault{during(time.Second, until, sim.FullDisk{Name: "gray", Node: 2})}
		stays(t, plain, cfg)
	})
	t.Run("lag above the timeout", func(t *testing.T) {
		c := pb.Config{Servers: 3, Replication: pb.Async, Lag: 5 * defaultTimeout}
		stays(t, c, writing(c, busy, until))
	})
	t.Run("round trip and write each just within the timeout", func(t *testing.T) {
		cfg := writing(plain, rare, until)
		cfg.Network = sim.ConstantDelay(defaultTimeout * 45 / 100)
		cfg.Disk = slowDisk(defaultTimeout * 95 / 100)
		stays(t, plain, cfg)
	})
	t.Run("backlog on the disk", func(t *testing.T) {
		cfg := writing(plain, busy, until)
		cfg.Disk = serialDisk{sim.LatentDisk{Min: 20 * time.Millisecond}} // a quarter of the writes
		stays(t, plain, cfg)
	})
	t.Run("backlog on the link", func(t *testing.T) {
		cfg := writing(plain, busy, until)
		cfg.Network = &network.Bandwidth{Rate: 100_000} // half of the entries
		stays(t, plain, cfg)
	})
}

// A backup that is still in the view may be the only one left to take over with.
func TestViewChangeEndsWhenAllDisksAreSlow(t *testing.T) {
	c := pb.Config{Servers: 4}
	cfg := writing(c, poisson{rate: 50, keys: 10}, 6*time.Second)
	faults := sim.Schedule{}
	for id := range sim.NodeID(c.Servers) {
		faults = append(faults, sim.At{Time: sim.Time(time.Second), Action: sim.SlowDisk{Node: id, Factor: 400}})
	}
	faults = append(faults, sim.At{Time: sim.Time(time.Second + defaultTimeout), Action: sim.Crash{Node: 1}})
	cfg.Faults = []sim.Fault{faults}
	require.NotEqual(t, sim.NodeID(1), run(t, cfg).Process(0).(*pb.Service).View().Primary)
}

// Disks stall amid all other faults. Clients see a single copy, and every server is back in the view at the end.
func TestSoundModesSurviveStalledDisks(t *testing.T) {
	long.Only(t, "many runs of each mode")
	for name, c := range sound() {
		t.Run(name, func(t *testing.T) {
			rec := kv.NewRecorder()
			l := usual
			l.work.Ops = 160
			cfg := world(c, l)
			cfg.Until = sim.Time(20 * time.Second)
			cfg.Observers = []sim.Observer{rec}
			vary := func(seed uint64, cfg *sim.Config) {
				hostile(c.Servers)(seed, cfg)
				cfg.Faults = append(cfg.Faults, diskStalls(seed, c.Servers))
			}
			simtest.Run(t, cfg, simtest.Options{Runs: (runs() + 1) / 2, Vary: vary, Check: func(v sim.View, r *sim.Result) error {
				if report := check.Linearizable(rec.History(r.Now), check.Options{}); report.Verdict != check.Holds {
					return errors.New(report.String())
				}
				return recovered(v, c.Servers)
			}})
		})
	}
}

// diskStalls makes a random disk slow or full in each of the first eight seconds.
func diskStalls(seed uint64, servers int) (faults sim.Schedule) {
	r := sim.NewRand(seed, 78)
	for start := time.Duration(0); start < 8*time.Second; start += time.Second {
		node := sim.NodeID(r.IntN(servers))
		var fault sim.Action = sim.FullDisk{Name: "gray", Node: node}
		if r.Bool(0.5) {
			fault = sim.SlowDisk{Name: "gray", Node: node, Factor: 100}
		}
		faults = append(faults, during(start, start+r.Duration(100*time.Millisecond, 900*time.Millisecond), fault)...)
	}
	return faults
}
