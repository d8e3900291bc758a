package raft_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/models/dist"
	"lightcone/models/fault"
	"lightcone/protocols/kv"
	"lightcone/protocols/raft"
	"lightcone/sim"
)

// frequentCrashes repeatedly asks all servers for a membership change or a leadership transfer, until a given time. It
// ignores the responses.
type frequentCrashes struct {
	servers int
	until   time.Duration
}

func (a frequentCrashes) Init(env *sim.Env)                         { env.After(100*ms, nil) }
func (a frequentCrashes) Receive(*sim.Env, sim.NodeID, sim.Message) {}

func (a frequentCrashes) Timeout(env *sim.Env, _ any) {
	var m raft.Message = raft.TransferRequest{To: sim.NodeID(env.Rand().IntN(a.servers))}
	if env.Rand().Bool(.7) {
		m = a.change(env.Rand())
	}
	for id := range sim.NodeID(a.servers) {
		env.Send(id, m)
	}
	if env.Now() < sim.Local(a.until) {
		env.After(env.Rand().Duration(5*ms, 250*ms), nil)
	}
}

// change picks one or more voters at random, and some learners from the remaining servers.
func (a frequentCrashes) change(r *sim.Rand) raft.ChangeRequest {
	m := raft.ChangeRequest{Joint: r.Bool(.3)}
	voters := 1 + r.IntN(a.servers)
	for i, id := range r.Perm(a.servers) {
		switch {
		case i < voters:
			m.Voters = append(m.Voters, sim.NodeID(id))
		case r.Bool(.5):
			m.Learners = append(m.Learners, sim.NodeID(id))
		}
	}
	return m
}

// Members, leaders and snapshots change constantly, under all the faults of the other swarms: torn writes, crashes in
// the middle of a handler, pauses, and clocks at their drift bound.
func TestSwarmThatIsReconfigured(t *testing.T) {
	const bound = 200_000 // ppm
	for i, s := range []raft.Config{
		{Servers: 5, PreVote: true, CheckQuorum: true, Reads: raft.ReadLease, FollowerReads: true, DriftBound: bound, SnapshotEvery: 3, SnapshotChunk: 50},
		{Servers: 4, CheckQuorum: true, Reads: raft.ReadLease, DriftBound: bound, SnapshotEvery: 5, SnapshotKeep: 2, MaxBatch: 1},
		{Servers: 5, Reads: raft.ReadIndex, FollowerReads: true, SnapshotEvery: 2, Voters: nodes(0, 1)},
		{Servers: 3, PreVote: true, NoEntryAtTermStart: true, SnapshotEvery: 4, Window: 1, SessionExpiry: 2 * time.Second},
	} {
		t.Run(fmt.Sprint(i), func(t *testing.T) { checkRuns(t, reconfigured(t, s, bound), 15) })
	}
}

func reconfigured(t *testing.T, s raft.Config, bound int) sim.Config {
	const lasts, healed = 9 * time.Second, 6 * time.Second
	cfg := hunted(t, s, lasts)
	node, rate, admin := cfg.New, drifting(bound), sim.NodeID(cfg.Nodes)
	cfg.Nodes++
	cfg.New = func(id sim.NodeID) sim.Process {
		switch {
		case id == admin:
			return frequentCrashes{s.Servers, healed}
		case int(id) >= s.Servers:
			return kv.NewClient(cluster{Config: s, workload: kv.Plain{Keys: 2, Think: 8 * ms, Gets: 3, Puts: 2, Appends: 1}}.client())
		}
		return node(id)
	}
	cfg.Clock = func(id sim.NodeID, r *sim.Rand) sim.Clock {
		if int(id) >= s.Servers {
			return nil
		}
		return rate(id, r)
	}
	midway := fault.Renewal{Kind: fault.Midway, Effects: 5, Nodes: nodes(0, 1, 2), Up: dist.Exponential{Mean: 1e9}, Down: dist.Exponential{Mean: 1e8}}
	cfg.Faults = append(cfg.Faults, pauses(s.Servers, healed), fault.Model{Laws: []fault.Law{midway}, Until: sim.Time(healed)})
	return cfg
}

// Even without a scripted schedule, the swarm finds runs in which two concurrent changes do harm (§4.1).
func TestReconfiguredSwarmFindsTwoChangesAtATime(t *testing.T) {
	cfg := reconfigured(t, raft.Config{Servers: 5, Bug: raft.ChangeWhileChanging}, 0)
	for cfg.Seed = 1; cfg.Seed <= 60; cfg.Seed++ {
		w, err := sim.New(cfg)
		require.NoError(t, err)
		r := w.Run()
		w.Close()
		if r.Verdict == sim.Violation {
			require.ErrorContains(t, r.Err, `"configurations intersect"`)
			return
		}
	}
	t.Error("no violation in 60 seeds, want configurations that miss each other")
}

// With a snapshot after every entry, the checkers never see the committed entries. With these seeds, a stale server
// then has a long enough log and an old configuration.
func TestAStaleServerIsNotInForce(t *testing.T) {
	cfg := reconfigured(t, raft.Config{Servers: 5, SnapshotEvery: 1}, 0)
	for _, cfg.Seed = range []uint64{35, 534, 579, 781} {
		w, err := sim.New(cfg)
		require.NoError(t, err)
		r := w.Run()
		require.NotEqual(t, sim.Violation, r.Verdict, r.Err)
	}
}
