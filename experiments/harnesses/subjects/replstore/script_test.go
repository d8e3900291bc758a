package replstore_test

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"sync/atomic"
	"testing"
	"time"

	"lightcone/experiments/harnesses/subjects/replstore"
	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/clustertest"
)

// A script replaces the random faults with those that one bug needs. The workload and the checks are TestCluster's.
type script struct {
	bug     replstore.Bug
	symptom string // the check that the bug violates
	seeds   int    // enough for several failures, so that the test outlasts changes to the simulator
	direct  func(*director)
}

const (
	ms           = time.Millisecond
	linearizable = "linearizable"
	lagging      = sim.NodeID(2) // the replica that scripts make fall behind
)

var scripts = []script{
	{replstore.EarlyCompaction, restarts, 3, func(d *director) {
		d.exitAt("saving snapshot", 1000*ms)
	}},
	{replstore.UnsyncedInstall, restarts, 12, func(d *director) {
		d.outage(lagging, 0, 3000*ms)
		d.powerFailureAt("installed", 3000*ms)
	}},
	{replstore.TornTail, durable, 12, func(d *director) {
		d.config.SnapshotEvery = 1000 // compaction would remove the torn record
		d.paddings = []int{2000}      // only a record that spans sectors can be torn
		d.powerFailureAt("log written", every(500*ms)...)
	}},
	{replstore.SyncRetry, durable, 12, func(d *director) {
		times := every(1000 * ms)
		for _, at := range times {
			for id := range sim.NodeID(replicas) {
				d.inject(at, clustertest.FailSync{Node: id})
			}
		}
		d.powerFailureAt("applied", times...)
	}},
	{replstore.SplitSnapshot, agree, 6, func(d *director) {
		d.delayAt("copying", 300*ms)
		d.exitAt("applied", every(1000*ms)...)
	}},
	{replstore.LockOrder, progress, 4, func(d *director) {
		d.delayAt("scrubbing", 900*ms)
		d.outage(lagging, 0, 3000*ms)
		// The snapshot must arrive during the first scrub after the restart.
		d.cut([]sim.NodeID{0, 1}, []sim.NodeID{lagging}, 3000*ms, 4000*ms)
	}},
	{replstore.StaleSessions, agree, 12, func(d *director) {
		// A client hears no response to a write, and repeats it after the lagging replica has installed a snapshot.
		d.outage(lagging, 0, 3500*ms)
		d.cut([]sim.NodeID{0, 1, 2}, []sim.NodeID{replicas}, 1200*ms, 4000*ms)
	}},
	{replstore.ResendAsNew, linearizable, 6, func(d *director) {
		d.exitAt("responding", every(1000*ms)...)
	}},
	{replstore.EarlyRead, linearizable, 12, func(d *director) {
		// After all replicas restart, the new leader's commit index is far behind, and reads arrive before it moves.
		d.config.SnapshotEvery = 1000
		for id := range sim.NodeID(replicas) {
			d.outage(id, 2000*ms, 2050*ms)
		}
		d.delayAt("sending", 100*ms)
		d.delayAt("applied", 30*ms)
	}},
	{replstore.StaleWaiter, linearizable, 12, func(d *director) {
		// Replica a gets a head start in the first election. It is then cut off, while its clients wait patiently.
		d.config.Timeout = 3000 * ms
		d.outage(1, 0, 300*ms)
		d.outage(2, 0, 300*ms)
		d.cut([]sim.NodeID{1, 2}, []sim.NodeID{0}, 1000*ms, 2780*ms)
		// After the cut, a must speak before the new leader does.
		d.hooks["sending"] = func() {
			if host, _ := os.Hostname(); host != "a" && clustertest.Now() > sim.Time(2770*ms) {
				time.Sleep(time.Duration(sim.Time(3100*ms) - clustertest.Now()))
			}
		}
	}},
}

// TestScript runs every script. The correct store passes them all.
func TestScript(t *testing.T) {
	bug := selectedBug(t)
	for _, s := range scripts {
		t.Run(string(s.bug), func(t *testing.T) {
			clustertest.RunN(t, 2, func(c *clustertest.Cluster) {
				r := newRun(bug)
				r.config.SnapshotEvery = 8
				d := &director{run: r, cluster: c, hooks: map[string]func(){}}
				s.direct(d)
				r.config.SetHook(func(point string) {
					if hook := d.hooks[point]; hook != nil {
						hook()
					}
				})
				r.addTo(c)
			})
		})
	}
}

// TestPlantedBugs checks that each bug violates a guarantee under its script.
func TestPlantedBugs(t *testing.T) {
	if len(scripts) != len(replstore.Bugs()) {
		t.Errorf("%d scripts for %d bugs", len(scripts), len(replstore.Bugs()))
	}
	for _, s := range scripts {
		t.Run(string(s.bug), func(t *testing.T) {
			// A survey skips the minimization, which would take most of the time. It fails, and its output says why.
			output, _ := exec.CommandContext(t.Context(), os.Args[0],
				"-test.run=^TestScript$/^"+string(s.bug)+"$", "-bug="+string(s.bug),
				"-sim.survey", fmt.Sprint("-sim.runs=", s.seeds)).CombinedOutput()
			failures := regexp.MustCompile(`seed \d+ failed: .*"`+s.symptom+`"`).FindAll(output, -1)
			if len(failures) == 0 {
				t.Fatalf("none of %d seeds violates %q:\n%s", s.seeds, s.symptom, output)
			}
			t.Logf("%d of %d seeds violate %q", len(failures), s.seeds, s.symptom)
		})
	}
}

// director turns a script into faults and hooks.
type director struct {
	*run
	cluster *clustertest.Cluster
	hooks   map[string]func() // by point
}

// every returns the multiples of a period in the phase of faults.
func every(period time.Duration) []time.Duration {
	var times []time.Duration
	for at := period; at < faultsEnd; at += period {
		times = append(times, at)
	}
	return times
}

func (d *director) inject(at time.Duration, action sim.Action) {
	d.cluster.Faults = append(d.cluster.Faults, sim.Schedule{{Time: sim.Time(at), Action: action}})
}

func (d *director) outage(node sim.NodeID, start, end time.Duration) {
	d.inject(start, sim.Crash{Node: node})
	d.inject(end, sim.Recover{Node: node})
}

// cut drops the messages in one direction.
func (d *director) cut(from, to []sim.NodeID, start, end time.Duration) {
	name := fmt.Sprint("cut", len(d.cluster.Faults))
	d.inject(start, sim.Cut{Name: name, From: from, To: to, OneWay: true})
	d.inject(end, sim.Heal{Name: name})
}

func (d *director) delayAt(point string, delay time.Duration) {
	d.hooks[point] = func() { time.Sleep(delay) }
}

// onceAfter calls f in the first replica that reaches a point after each of the times.
func (d *director) onceAfter(point string, times []time.Duration, f func()) {
	var used atomic.Int32
	d.hooks[point] = func() {
		i := used.Load()
		if int(i) < len(times) && clustertest.Now() > sim.Time(times[i]) && used.CompareAndSwap(i, i+1) {
			f()
		}
	}
}

func (d *director) exitAt(point string, times ...time.Duration) {
	d.onceAfter(point, times, func() { os.Exit(1) })
}

func (d *director) powerFailureAt(point string, times ...time.Duration) {
	for _, at := range times {
		d.inject(at, fault.ByRole{Text: "crash victim", For: 50 * ms})
	}
	d.onceAfter(point, times, func() {
		clustertest.SetRole("victim", "")
		time.Sleep(ms) // the power fails here
	})
}
