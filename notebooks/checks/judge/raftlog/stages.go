// Package raftlog checks the lab in notebooks/replication, in which five servers replicate a log as in Raft and serve a
// key-value store to three clients. Package judge declares the points of its stages.
//
// The checks use only the messages and durable state of package wire, and the history of the clients. From the writes
// of all servers they derive which entries are committed, and compare every server's claims with that.
//
// Faults end at a known time. Three seconds later, every request issued up to one second after that time must have been
// answered, and every entry committed by then must be on every server. Each stage also has coverage goals that at least
// one seed must reach.
//
// Clocks are perfect, and a write is atomic and durable immediately. Snapshots and membership changes are not covered.
package raftlog

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"

	"lightcone/models/dist"
	"lightcone/models/network"
	"lightcone/notebooks/checks/judge"
	"lightcone/notebooks/checks/judge/internal/monitor"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

const (
	clients = 3
	ms      = time.Millisecond
	healed  = sim.Time(4 * time.Second) // when faults end
)

// rules selects the checks that later stages add.
type rules struct {
	acrossTerms  bool // the commit rule and the election restriction
	linearizable bool
}

// Agreement tests the servers without faults, on a network that delivers each message once and in order.
func Agreement(t testing.TB, server func() sim.Process) {
	t.Helper()
	s := stage("TestAgreement", server, rules{}, 0, goalCommit)
	s.Config.Network = sim.ConstantDelay(10 * ms)
	s.Run(t)
}

// Repair tests the servers under partitions, on a network that loses, reorders and duplicates messages.
func Repair(t testing.TB, server func() sim.Process) {
	t.Helper()
	s := stage("TestRepair", server, rules{}, healed, goalLag, goalConflict)
	s.Faults = func(r *sim.Rand) []sim.Fault { return []sim.Fault{loss(), partitions(r, 1200*ms)} }
	s.Run(t)
}

// Restarts tests the servers under crashes, including one crash of all servers at once.
func Restarts(t testing.TB, server func() sim.Process) {
	t.Helper()
	s := stage("TestRestarts", server, rules{}, healed, goalOutage)
	s.Faults = func(r *sim.Rand) []sim.Fault { return []sim.Fault{loss(), crashes(r)} }
	s.Run(t)
}

// CommitRule tests the servers under frequent changes of leader. It adds the checks of the commit rule and the election
// restriction (section 5.4 of the Raft paper).
func CommitRule(t testing.TB, server func() sim.Process) {
	t.Helper()
	s := stage("TestCommitRule", server, rules{acrossTerms: true}, healed, goalInherit, goalStaleCandidate)
	s.Faults = func(r *sim.Rand) []sim.Fault { return []sim.Fault{loss(), partitions(r, 600*ms), crashes(r)} }
	s.Run(t)
}

// Store tests the servers under all faults, with clients that also read and append. It adds the check that the history
// of the clients is linearizable.
func Store(t testing.TB, server func() sim.Process) {
	t.Helper()
	s := stage("TestStore", server, rules{acrossTerms: true, linearizable: true}, healed, goalRetry, goalStaleLeader, goalRead)
	s.Faults = func(r *sim.Rand) []sim.Fault { return []sim.Fault{loss(), partitions(r, 1200*ms), crashes(r)} }
	s.Run(t)
}

// stage returns a stage whose faults end at the time calm.
func stage(test string, server func() sim.Process, r rules, calm sim.Time, goals ...string) monitor.Stage {
	workload := kv.Plain{Keys: 2, Think: 200 * ms, Puts: 1}
	if r.linearizable {
		workload.Gets, workload.Appends = 5, 4
	}
	client := kv.ClientConfig{Servers: monitor.Servers, Workload: workload, Timeout: 200 * ms, Retry: kv.Fixed{Wait: 20 * ms}, Repeat: true}
	return monitor.Stage{
		Lab:  judge.Replication().Name,
		Test: test,
		Config: sim.Config{
			Nodes:   monitor.Servers + clients,
			Servers: monitor.Servers,
			New: func(id sim.NodeID) sim.Process {
				if isServer(id) {
					return server()
				}
				return kv.NewClient(client)
			},
			Network: network.Duplicate{Inner: network.Latency{Law: millis(2, 25)}, P: 0.1, Lag: millis(0, 400)},
			Until:   calm.Add(3 * time.Second),
			Limits:  sim.Limits{Events: 50_000}, // stops solutions that flood the network
		},
		Monitor:    func(f *monitor.Findings) monitor.Monitor { return newCluster(f, r, calm.Add(time.Second)) },
		Invariants: append(monitor.ElectionInvariants(), invariants...),
		Goals:      goals,
	}
}

func isServer(id sim.NodeID) bool { return id >= 0 && id < monitor.Servers }

func millis(from, to float64) dist.Dist { return dist.Uniform{Lo: from * 1e6, Hi: to * 1e6} }

func loss() sim.Schedule {
	return sim.Schedule{{Action: sim.Disturb{Name: "loss", Loss: 0.05}}, {Time: healed, Action: sim.Heal{Name: "loss"}}}
}

// partitions repeatedly separates two servers from the other three, for up to longest. Clients reach every server, so a
// deposed leader still gets requests.
func partitions(r *sim.Rand, longest time.Duration) (s sim.Schedule) {
	for at := sim.Time(400 * ms); at < healed; at = at.Add(r.Duration(0, 200*ms)) {
		ids := network.Nodes(monitor.Servers)
		r.Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
		cut := sim.Cut{Name: fmt.Sprint("partition.", len(s)/2+1), From: ids[:2], To: ids[2:]}
		slices.Sort(cut.From)
		slices.Sort(cut.To)
		s = append(s, sim.At{Time: at, Action: cut})
		at = min(at.Add(r.Duration(longest/2, longest)), healed)
		s = append(s, sim.At{Time: at, Action: sim.Heal{Name: cut.Name}})
	}
	return s
}

// crashes crashes each server on its own before and after an outage of all servers.
func crashes(r *sim.Rand) (s sim.Schedule) {
	const longest = 200 * ms
	outage := sim.Time(r.Duration(1500*ms, 2500*ms))
	for id := range sim.NodeID(monitor.Servers) {
		before := sim.Time(r.Duration(0, time.Duration(outage)-longest))
		after := outage.Add(r.Duration(longest, healed.Sub(outage)-longest))
		for _, at := range []sim.Time{before, outage, after} {
			s = append(s, sim.At{Time: at, Action: sim.Crash{Node: id}}, sim.At{Time: at.Add(r.Duration(5*ms, longest)), Action: sim.Recover{Node: id}})
		}
	}
	slices.SortStableFunc(s, func(a, b sim.At) int { return cmp.Compare(a.Time, b.Time) })
	return s
}
