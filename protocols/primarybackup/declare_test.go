package primarybackup_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/declaretest"
	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
	"lightcone/protocols/primarybackup"
	"lightcone/sim"
)

// Every bug appears once in the catalog, and its expected check is a property or guarantee under its settings.
func TestPrimaryBackupBugs(t *testing.T) {
	e := primarybackup.Protocol()
	var listed []primarybackup.Bug
	for _, b := range e.Bugs {
		listed = append(listed, primarybackup.Bug(b.Name))
		p := e.Params().(*primarybackup.Params)
		p.Bug = b.Name
		if strings.Contains(strings.Join(b.Set, " "), "params.lease") || len(b.Set) == 0 && strings.Contains(b.Name, "lease") {
			p.Lease, p.Reads = 150*time.Millisecond, "local"
		}
		in, err := e.Build(p, 4)
		require.NoError(t, err, b.Name)
		known := in.Promises
		for _, q := range in.Properties {
			known = append(known, q.Name)
		}
		require.Subset(t, known, strings.Split(b.Property, ", "), b.Name)
	}
	require.ElementsMatch(t, primarybackup.Bugs(), listed)
}

// Clients are guaranteed either single-copy behavior or nothing.
func TestPrimaryBackupPromises(t *testing.T) {
	e := primarybackup.Protocol()
	promised := func(change func(*primarybackup.Params)) bool {
		p := e.Params().(*primarybackup.Params)
		change(p)
		in, err := e.Build(p, 4)
		require.NoError(t, err)
		return len(in.Promises) > 0
	}
	require.True(t, promised(func(*primarybackup.Params) {}))
	require.True(t, promised(func(p *primarybackup.Params) { p.Replication = "semi-sync" }))
	require.True(t, promised(func(p *primarybackup.Params) { p.Reads, p.Lease = "local", time.Second }))
	require.False(t, promised(func(p *primarybackup.Params) { p.Reads = "local" }))
	require.False(t, promised(func(p *primarybackup.Params) { p.Replication = "async" }))
	require.False(t, promised(func(p *primarybackup.Params) { p.Failover = "naive" }))
	require.False(t, promised(func(p *primarybackup.Params) { p.Fencing = false }))
}

// A crash of the primary appears in the metrics as a takeover whose length is the sum of its steps.
func TestPrimaryBackupMeasures(t *testing.T) {
	e := primarybackup.Protocol()
	in, err := e.Build(e.Params(), 3)
	require.NoError(t, err)
	client := kv.ClientConfig{Servers: 3, Workload: kv.Plain{Keys: 1, Think: 20 * time.Millisecond, Puts: 1}, Timeout: 20 * time.Millisecond, Deadline: time.Second,
		Retry: kv.Fixed{Wait: 10 * time.Millisecond}}
	watch := in.Watch()
	const delay = time.Millisecond
	w, err := sim.New(sim.Config{
		Nodes: 4, Until: sim.Time(2 * time.Second), Network: sim.ConstantDelay(delay), Properties: in.Properties, Observers: []sim.Observer{watch},
		New: func(id sim.NodeID) sim.Process {
			if id == 3 {
				return kv.NewClient(client)
			}
			return in.New(id)
		},
		Faults: []sim.Fault{sim.Schedule{{Time: sim.Time(525 * time.Millisecond), Action: sim.Crash{Node: 1}}}},
	})
	require.NoError(t, err)
	require.NoError(t, w.Run().Err)
	measured := map[string]declare.Measure{}
	for _, m := range append(in.Measures(w.View()), watch.Measures(w.View())...) {
		measured[m.Name] = m
	}
	_, mean, _ := primarybackup.Config{Servers: 3}.Takeover(delay, 0)
	require.Equal(t, mean.Seconds(), measured["takeover"].Value, "it crashed in the middle between two pings")
	require.Equal(t, 1, measured["takeover"].N)
	require.Greater(t, measured["downtime"].Value, mean.Seconds())
	require.Less(t, measured["downtime"].Value, mean.Seconds()+0.05)
	require.Zero(t, measured["writes lost"].Value)
	require.Zero(t, measured["two primaries"].Value)
	require.Equal(t, 2.0, measured["views"].Value)
	require.Equal(t, 1.0, measured["promotions"].Value)
}

// A synchronous primary waits for its backups until the view drops them. Without the view service, no server takes
// over.
func TestServingOfAPrimary(t *testing.T) {
	in := declaretest.Build[primarybackup.Params](t, primarybackup.Protocol(), 4, nil)
	w := declaretest.Settled(t, in, 4)
	declaretest.Act(t, w, sim.Crash{Node: 3})
	require.False(t, in.Serving(w.View()), "a backup must answer")
	declaretest.Pass(t, w)
	require.True(t, in.Serving(w.View()), "it is left out")
	declaretest.Act(t, w, sim.Crash{Node: 1})
	require.False(t, in.Serving(w.View()))
	declaretest.Pass(t, w)
	require.True(t, in.Serving(w.View()), "a backup took over")
	declaretest.Act(t, w, sim.Crash{Node: 0})
	require.True(t, in.Serving(w.View()), "the view service is not needed for service")
	declaretest.Act(t, w, sim.Recover{Node: 1}, sim.Crash{Node: 2})
	declaretest.Pass(t, w)
	require.False(t, in.Serving(w.View()))
}
