package replstore_test

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"lightcone/experiments/harnesses/subjects/replstore"
	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/clustertest"
)

var bugFlag = flag.String("bug", "", "enable this planted bug in TestCluster and TestScript")

func selectedBug(t *testing.T) replstore.Bug {
	bug := replstore.Bug(*bugFlag)
	if bug != "" && !slices.Contains(replstore.Bugs(), bug) {
		t.Fatalf("-bug is %q, want one of %v", bug, replstore.Bugs())
	}
	return bug
}

// TestCluster checks the guarantees in the package comment under random faults.
func TestCluster(t *testing.T) {
	bug := selectedBug(t)
	edit := selectedEdit(t)
	clustertest.Run(t, func(c *clustertest.Cluster) {
		r := newRun(bug)
		edit(&r.config)
		r.addTo(c)
		c.Faults = []sim.Fault{fault.Chaos(faultsEnd, c.Servers()), randomKills()}
		c.Stall = pick(0, 5*time.Millisecond)
		c.IOErrors = rand.N(4) == 0
	})
}

const (
	replicas      = 3
	clients       = 3
	faultsEnd     = 5 * time.Second
	recoveryLimit = 30 * time.Second
)

// The names of the checks, other than linearizability.
const (
	agree    = "replicas agree"
	restarts = "a replica can restart"
	durable  = "applied entries survive"
	progress = "the store recovers"
)

func pick[T any](choices ...T) T { return choices[rand.N(len(choices))] }

// randomKills returns up to two kills, since fault.Chaos has only power failures.
func randomKills() sim.Schedule {
	var schedule sim.Schedule
	var at sim.Time
	for range rand.N(3) {
		node := sim.NodeID(rand.N(replicas))
		at += sim.Time(rand.N(faultsEnd * 4 / 10))
		schedule = append(schedule, sim.At{Time: at, Action: clustertest.Kill{Node: node}})
		at += sim.Time(rand.N(faultsEnd / 10))
		schedule = append(schedule, sim.At{Time: at, Action: sim.Recover{Node: node}})
	}
	return schedule
}

// run is the state that the nodes of one run share. It survives their crashes.
type run struct {
	config   replstore.Config
	paddings []int        // the lengths that pad chooses from
	written  atomic.Int64 // makes every written value unique

	mu      sync.Mutex
	values  map[int]map[string]string // by log index, as the first replica to get there had them
	applied [replicas]int             // by each replica's current process
	highest [replicas]int             // applied by any of the replica's processes
}

func newRun(bug replstore.Bug) *run {
	return &run{
		values:   map[int]map[string]string{},
		paddings: []int{0, 0, 0, 0, 40, 600},
		config: replstore.Config{
			Replicas:      []string{"a:70", "b:70", "c:70"},
			Heartbeat:     100 * time.Millisecond,
			Election:      300 * time.Millisecond,
			Timeout:       pick(300*time.Millisecond, time.Second),
			Deadline:      5 * time.Second,
			Scrub:         time.Second,
			SnapshotEvery: pick(8, 16, 32),
			Trailing:      pick(0, 4),
			Bug:           bug,
		},
	}
}

// addTo adds the replicas, the clients and the checks to a cluster.
func (r *run) addTo(c *clustertest.Cluster) {
	for id, name := range []string{"a", "b", "c"} {
		c.Node(name, func() error { return r.serve(id) })
	}
	for i := range clients {
		c.Client(fmt.Sprint("client-", i+1), r.work)
	}
	c.SharedMemory = true
	c.Restart = 100 * time.Millisecond
	c.CheckHistory(check.Linearizable)
}

func (r *run) serve(id int) error {
	config := r.config
	config.OnRecover = func(last int) {
		if err := r.checkRecovered(id, last); err != nil {
			clustertest.Fail(durable, "%v", err)
		}
	}
	config.OnApply = func(index int, values map[string]string) {
		if err := r.checkApplied(id, index, values); err != nil {
			clustertest.Fail(agree, "%v", err)
		}
	}
	replica, err := replstore.Open(".", id, config)
	if errors.Is(err, replstore.ErrCorrupt) {
		clustertest.Fail(restarts, "%v", err)
	}
	if err != nil {
		return err
	}
	listener, err := net.Listen("tcp", ":70")
	if err != nil {
		return err
	}
	return replica.Serve(listener)
}

func (r *run) checkRecovered(id, last int) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if last < r.highest[id] {
		return fmt.Errorf("the log ends at entry %d, but the replica had applied entry %d", last, r.highest[id])
	}
	return nil
}

func (r *run) checkApplied(id, index int, values map[string]string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.applied[id] = index
	r.highest[id] = max(r.highest[id], index)
	want, ok := r.values[index]
	if !ok {
		r.values[index] = maps.Clone(values)
	} else if !maps.Equal(values, want) {
		return fmt.Errorf("the values after entry %d are %s, but were %s before", index, unpad(fmt.Sprint(values)), unpad(fmt.Sprint(want)))
	}
	return nil
}

// appliedRange returns the applied indexes of the slowest and the fastest replica.
func (r *run) appliedRange() (slowest, fastest int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Min(r.applied[:]), slices.Max(r.applied[:])
}

// work performs random operations until the faults end, and then waits for the store to recover.
func (r *run) work() error {
	client := replstore.NewClient(r.config)
	for clustertest.Now() < sim.Time(faultsEnd) {
		time.Sleep(rand.N(300 * time.Millisecond))
		kind := pick(check.Get, check.Get, check.Get, check.Append, check.Append, check.Append, check.Put, check.Delete)
		r.do(client, kind) // errors are expected during faults
	}
	deadline := clustertest.Now() + sim.Time(recoveryLimit)
	for r.do(client, check.Append) != nil {
		if clustertest.Now() > deadline {
			clustertest.Fail(progress, "no write has succeeded %v after the faults", recoveryLimit)
		}
	}
	_, goal := r.appliedRange()
	for {
		slowest, _ := r.appliedRange()
		if slowest >= goal {
			return nil
		}
		if clustertest.Now() > deadline {
			clustertest.Fail(progress, "a replica is at entry %d of %d, %v after the faults", slowest, goal, recoveryLimit)
		}
		time.Sleep(r.config.Heartbeat)
	}
}

// do performs an operation on a random key and records it in the history. After an error its outcome is unknown.
func (r *run) do(client *replstore.Client, kind check.Kind) (err error) {
	op := check.Op{Kind: kind, Key: pick("x", "y")}
	if kind == check.Put || kind == check.Append {
		op.Value = fmt.Sprint(r.written.Add(1), ";")
	}
	var result check.Result
	call := clustertest.Invoke(op)
	switch kind {
	case check.Get:
		result.Value, result.Found, err = client.Get(op.Key)
		result.Value = unpad(result.Value)
	case check.Put:
		err = client.Put(op.Key, r.pad(op.Value))
	case check.Append:
		err = client.Append(op.Key, r.pad(op.Value))
	case check.Delete:
		result.Found, err = client.Delete(op.Key)
	}
	if err == nil {
		call.OK(result)
	}
	return err
}

// pad makes some values longer than a disk sector. The history and the reports leave the padding out.
func (r *run) pad(value string) string { return value + strings.Repeat("_", pick(r.paddings...)) }

func unpad(value string) string { return strings.ReplaceAll(value, "_", "") }
