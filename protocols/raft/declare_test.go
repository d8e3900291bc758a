package raft_test

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/analysis/meter"
	"lightcone/internal/testkit/declaretest"
	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
	"lightcone/protocols/raft"
	"lightcone/sim"
)

// raftServes runs five Raft servers and a client that puts values, for ten seconds without faults.
func raftServes(t *testing.T, change func(*raft.Params)) map[string]declare.Measure {
	t.Helper()
	const servers = 5
	e := raft.Protocol()
	p := e.Params().(*raft.Params)
	change(p)
	i, err := e.Build(p, servers)
	require.NoError(t, err)
	client := kv.ClientConfig{Servers: servers, Timeout: time.Second, Tokens: true, Sticky: true, Retry: kv.Fixed{Wait: time.Millisecond},
		Workload: kv.Plain{Ops: 100, Keys: 3, Think: 20 * time.Millisecond, Puts: 1}}
	w, err := sim.New(sim.Config{
		Seed: 2, Nodes: servers + 1, Until: sim.Time(10 * time.Second), Strict: true, Properties: i.Properties,
		New: func(id sim.NodeID) sim.Process {
			if id < servers {
				return i.New(id)
			}
			return kv.NewClient(client)
		},
	})
	require.NoError(t, err)
	defer w.Close()
	require.NoError(t, w.Run().Err)
	ms := map[string]declare.Measure{}
	for _, m := range i.Measures(w.View()) {
		ms[m.Name] = m
	}
	return ms
}

// An entry costs 2(n-1) messages and commits after one round trip. Messages take 1 ms and writes are instant.
func TestRaftMeasures(t *testing.T) {
	ms := raftServes(t, func(p *raft.Params) { p.MaxBatch = 1 })
	require.Equal(t, 8.0, ms["messages per entry"].Expected)
	require.Equal(t, 8.0, ms["messages per entry"].Value)
	require.Equal(t, 1.0, ms["terms"].Value)
	require.Equal(t, 1.0, ms["elections won"].Value)
	require.Equal(t, 102.0, ms["committed entries"].Value, "the empty one, the registration, and 100")
	require.InDelta(t, 2, ms["commit latency"].Value, 1e-9)
	require.Equal(t, 101, ms["commit latency"].N)

	ms = raftServes(t, func(*raft.Params) {})
	require.True(t, math.IsNaN(ms["messages per entry"].Expected), "entries may share messages")
}

// A meter that starts while entries are in flight also excludes their replies, so the closed form stays exact. The
// meter may inspect a server at any of its notes, even before a client exists.
func TestRaftMeasuresAfterAWarmUp(t *testing.T) {
	in := declaretest.Build(t, raft.Protocol(), 5, func(p *raft.Params) { p.MaxBatch = 1 })
	client := kv.ClientConfig{Servers: 5, Timeout: time.Second, Sticky: true, Retry: kv.Fixed{Wait: time.Millisecond},
		Workload: kv.Plain{Ops: 200, Keys: 3, Think: 2 * time.Millisecond, Puts: 1}}
	for begin := range sim.Time(20) {
		w, err := sim.New(sim.Config{Seed: 2, Nodes: 8, Network: sim.ConstantDelay(5 * time.Millisecond), New: func(id sim.NodeID) sim.Process {
			if id < 5 {
				return in.New(id)
			}
			return kv.NewClient(client)
		}})
		require.NoError(t, err)
		m := meter.New(in, w)
		require.NoError(t, w.RunUntil(sim.Time(time.Second)+begin*sim.Time(time.Millisecond)))
		require.Equal(t, 1.0, declaretest.ByName(m.Measures())["elections won"].Value)
		m.Begin()
		require.NoError(t, w.RunUntil(sim.Time(10*time.Second)))
		got := declaretest.ByName(m.Measures())
		require.Equal(t, 8.0, got["messages per entry"].Value)
		require.Equal(t, 8.0, got["messages per entry"].Expected)
		require.Zero(t, got["elections won"].Value)
		require.Equal(t, 1.0, got["terms"].Value)
		require.True(t, got["terms"].WholeRun)
		w.Close()
	}

	w, err := sim.New(sim.Config{Seed: 2, Nodes: 5, New: in.New})
	require.NoError(t, err)
	defer w.Close()
	m := meter.New(in, w)
	require.NoError(t, w.RunUntil(sim.Time(time.Second)))
	require.Equal(t, 1.0, declaretest.ByName(m.Measures())["elections won"].Value)
}

// The count of replication messages matches that of a network observer, even if the leader crashes. An entry takes
// 2(n-1) messages before the crash, and two fewer while one server is down.
func TestRaftMessagesByTheNetwork(t *testing.T) {
	in := declaretest.Build(t, raft.Protocol(), 5, func(*raft.Params) {})
	client := kv.ClientConfig{Servers: 5, Timeout: 500 * time.Millisecond, Retry: kv.Fixed{Wait: 50 * time.Millisecond},
		Workload: kv.Plain{Keys: 10, Think: 30 * time.Millisecond, Puts: 1}}
	seen := 0
	w, err := sim.New(sim.Config{
		Seed: 1, Nodes: 8,
		New: func(id sim.NodeID) sim.Process {
			if id < 5 {
				return in.New(id)
			}
			return kv.NewClient(client)
		},
		Observers: []sim.Observer{sim.ObserverFunc(func(e *sim.Event) {
			m, ok := e.Value.(raft.AppendEntries)
			if ok && len(m.Entries) > 0 && (e.Kind == sim.Send || e.Kind == sim.Deliver) { // each delivery gets a reply
				seen++
			}
		})},
	})
	require.NoError(t, err)
	defer w.Close()
	m := meter.New(in, w)
	require.NoError(t, w.RunUntil(sim.Time(5*time.Second)))
	before := declaretest.ByName(m.Measures())["messages per entry"]
	for id := range sim.NodeID(5) {
		if p, ok := w.View().Process(id).(*raft.Process); ok && p.Leader() {
			declaretest.Act(t, w, sim.Crash{Node: id})
			break
		}
	}
	require.NoError(t, w.RunUntil(sim.Time(15*time.Second)))
	after := declaretest.ByName(m.Measures())["messages per entry"]
	require.Equal(t, float64(seen), after.Part)
	require.InDelta(t, 8, before.Value, 0.1)
	require.InDelta(t, 6, (after.Part-before.Part)/(after.Whole-before.Whole), 0.1)
}

func TestRaftReportsEverything(t *testing.T) {
	_, err := raft.Protocol().Build(&raft.Params{Reads: "psychic", Bug: "gnats", MaxBatch: -1}, 0)
	for _, want := range []string{"raft has 0 nodes", "Servers is 0", `Reads is "psychic"`, `Bug is "gnats"`, "MaxBatch is -1"} {
		require.ErrorContains(t, err, want)
	}
}

func TestRaftNamesItsBugs(t *testing.T) {
	var names []raft.Bug
	for _, b := range raft.Protocol().Bugs {
		names = append(names, raft.Bug(b.Name))
		require.NotEmpty(t, b.About)
		require.NotEmpty(t, b.Property)
	}
	require.ElementsMatch(t, raft.Bugs(), names)
}

// A leader that cannot send or cannot receive serves no one until another leader replaces it.
func TestALeaderNeedsBothWays(t *testing.T) {
	for _, mute := range []bool{true, false} { // false makes the leader deaf instead
		in := declaretest.Build[raft.Params](t, raft.Protocol(), 3, nil)
		w := declaretest.Settled(t, in, 3)
		var leader sim.NodeID
		for id := range sim.NodeID(3) {
			if p := w.View().Process(id).(interface{ Leader() bool }); p.Leader() {
				leader = id
			}
		}
		cut := sim.Cut{Name: "x", From: []sim.NodeID{leader}, To: []sim.NodeID{(leader + 1) % 3, (leader + 2) % 3}, OneWay: true}
		if !mute {
			cut.From, cut.To = cut.To, cut.From
		}
		declaretest.Act(t, w, cut)
		require.False(t, in.Serving(w.View()))
		declaretest.Pass(t, w)
		require.Equal(t, mute, in.Serving(w.View()), "the others elect another once they hear it no more, and not before")
	}
}
