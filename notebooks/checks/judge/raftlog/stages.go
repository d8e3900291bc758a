// Package raftlog checks the lab in notebooks/replication, in which five servers replicate a log as in Raft and serve a
// key-value store to three clients. Package judge declares the points of its stages.
//
// The checks use only the messages and durable state of package wire, and the history of the clients. From the writes
// of all servers they derive which entries are committed, and compare every server's claims with that.
//
// Faults end at a known time. Three seconds later, every request issued up to one second after that time must have been
// answered, and every entry committed by then must be on every server, with a commit index that covers it. In [Repair],
// [Restarts] and [Store], two servers then fail for the rest of the run, and the other three must do the same again.
// Each stage also has coverage goals that at least one seed must reach.
//
// [CommitRule] and [Store] end with a hunt, which has no deadlines. The earlier stages do not, since a hunt would find what a
// student has yet to write.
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
	"lightcone/notebooks/checks/judge/wire"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

const (
	clients = 3
	ms      = time.Millisecond
	healed  = sim.Time(4 * time.Second) // when the random faults end
	settled = healed + sim.Time(catchUp)
	catchUp = 3 * time.Second // the time for the servers to recover from faults

	// longTimeout is the clients' timeout without faults. It leaves time for any design to commit a request.
	longTimeout = time.Second
)

// rules selects the checks that later stages add.
type rules struct {
	faultless    bool // a committed request needs no retry
	acrossTerms  bool // the commit rule and the election restriction
	linearizable bool
}

// Agreement tests the servers without faults, on a network that delivers each message once and in order. A
// request that a majority has stored must be answered without a retry.
func Agreement(t testing.TB, server func() sim.Process) {
	t.Helper()
	deadlines := []deadline{deadlineAfter(0), deadlineAfter(healed)} // the clients are done before the second
	s := stage("TestAgreement", server, rules{faultless: true}, deadlines, goalCommit)
	s.Config.Network = sim.ConstantDelay(10 * ms)
	s.Run(t)
}

// Repair tests the servers under partitions, on a network that loses, reorders and duplicates messages. In the end,
// two servers stay cut off.
func Repair(t testing.TB, server func() sim.Process) {
	t.Helper()
	s := stage("TestRepair", server, rules{}, withOutage(), goalLag, goalConflict, goalLearned)
	s.Outage = &monitor.Outage{From: settled, LogsDiffer: true}
	s.Faults = func(r *sim.Rand) []sim.Fault { return []sim.Fault{loss(), partitions(r, 1200*ms)} }
	s.Run(t)
}

// Restarts tests the servers under crashes, including one crash of all servers at once. In the end, two servers stay
// down.
func Restarts(t testing.TB, server func() sim.Process) {
	t.Helper()
	s := stage("TestRestarts", server, rules{}, withOutage(), goalOutage)
	s.Outage = &monitor.Outage{From: settled, Crash: true, LogsDiffer: true}
	s.Faults = func(r *sim.Rand) []sim.Fault { return []sim.Fault{loss(), crashes(r)} }
	s.Run(t)
}

// CommitRule tests the servers under frequent changes of leader. It adds the checks of the commit rule and the election
// restriction (section 5.4 of the Raft paper).
func CommitRule(t testing.TB, server func() sim.Process) {
	t.Helper()
	blocks, calm := divergence()
	s := stage("TestCommitRule", server, rules{acrossTerms: true}, []deadline{deadlineAfter(calm)}, goalInherit, goalStaleCandidate)
	s.Faults = func(r *sim.Rand) []sim.Fault { return []sim.Fault{loss(), partitions(r, 600*ms), crashes(r), blocks} }
	s.Hunt = hunt(server, rules{acrossTerms: true})
	s.Run(t)
}

// Store tests the servers under all faults, with clients that also read and append. It adds the check that the history
// of the clients is linearizable. In the end, two servers stay cut off.
func Store(t testing.TB, server func() sim.Process) {
	t.Helper()
	s := stage("TestStore", server, rules{acrossTerms: true, linearizable: true}, withOutage(), goalRetry, goalStaleLeader, goalRead)
	s.Runs = 60 // the seeds are divided among four mixes of faults
	s.Outage = &monitor.Outage{From: settled, LogsDiffer: true}
	s.Faults = func(r *sim.Rand) []sim.Fault {
		splits := partitions(r, 1200*ms)
		if r.Bool(0.5) {
			splits = lateReplies(r)
		}
		faults := []sim.Fault{loss(), splits}
		if r.Bool(0.5) { // a restart rebuilds the data from the log, which hides a wrong entry that was executed
			faults = append(faults, crashes(r))
		}
		return faults
	}
	s.Hunt = hunt(server, rules{acrossTerms: true, linearizable: true})
	s.Run(t)
}

// deadlineAfter returns the deadline for faults that end at the given time.
func deadlineAfter(calm sim.Time) deadline {
	return deadline{begun: calm.Add(time.Second), done: calm.Add(catchUp)}
}

// withOutage returns the deadlines of a stage that ends with an outage. The second deadline is more generous, since
// three servers split votes more often, and clients spend timeouts on the two that are lost.
func withOutage() []deadline {
	begun := settled.Add(monitor.OutageWindow + monitor.Blackout + 500*ms)
	return []deadline{deadlineAfter(healed), {begun: begun, done: begun.Add(catchUp)}}
}

// stage returns a stage that runs until its last deadline.
func stage(test string, server func() sim.Process, r rules, deadlines []deadline, goals ...string) monitor.Stage {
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
				return kv.NewClient(clientConfig(id, r))
			},
			Network: network.Duplicate{Inner: latency(), P: 0.1, Lag: millis(0, 400)},
			Until:   deadlines[len(deadlines)-1].done,
			Limits:  sim.Limits{Events: 85_000}, // stops solutions that flood the network
		},
		Monitor:    func(f *monitor.Findings) monitor.Monitor { return newCluster(f, r, deadlines) },
		Invariants: append(monitor.ElectionInvariants(), invariants...),
		Goals:      goals,
	}
}

func clientConfig(id sim.NodeID, r rules) kv.ClientConfig {
	workload := kv.Plain{Keys: 2, Think: 200 * ms, Puts: 1}
	if r.linearizable {
		workload.Gets, workload.Appends = 5, 4
	}
	client := kv.ClientConfig{Servers: monitor.Servers, Timeout: 200 * ms, Retry: kv.Fixed{Wait: 20 * ms}, Repeat: true}
	if r.faultless {
		// The first request and the last must commit by themselves, with no later entry to carry them along.
		client.Timeout = longTimeout
		workload.Ops = 10
		if firstClient := sim.NodeID(monitor.Servers); id != firstClient {
			client.Start = longTimeout + 500*ms
		}
	}
	client.Workload = workload
	if r.linearizable {
		client.Workload = appendOnlyKey{workload}
	}
	return client
}

// appendOnlyKey is a workload that never overwrites the key k1. Clients see a follower's data only once it leads, and by
// then a Put would have erased most mistakes.
type appendOnlyKey struct{ kv.Plain }

func (w appendOnlyKey) Next(n uint64, r *sim.Rand) (kv.Ask, bool) {
	ask, ok := w.Plain.Next(n, r)
	if ask.Key == "k1" && ask.Kind == kv.Put {
		ask.Kind = kv.Append
	}
	return ask, ok
}

func isServer(id sim.NodeID) bool { return id >= 0 && id < monitor.Servers }

func millis(from, to float64) dist.Dist { return dist.Uniform{Lo: from * 1e6, Hi: to * 1e6} }

func latency() sim.Network { return network.Latency{Law: millis(2, 25)} }

func loss() sim.Schedule {
	return sim.Schedule{{Action: sim.Disturb{Name: "loss", Loss: 0.05}}, {Time: healed, Action: sim.Heal{Name: "loss"}}}
}

// partitions repeatedly separates two servers from the other three, for up to longest. Clients reach every server, so a
// deposed leader still gets requests.
func partitions(r *sim.Rand, longest time.Duration) (s sim.Schedule) {
	for at := sim.Time(400 * ms); at < healed; at = at.Add(r.Duration(0, 200*ms)) {
		two, three := split(r)
		cut := sim.Cut{Name: fmt.Sprint("partition.", len(s)/2+1), From: two, To: three}
		s = append(s, sim.At{Time: at, Action: cut})
		at = min(at.Add(r.Duration(longest/2, longest)), healed)
		s = append(s, sim.At{Time: at, Action: sim.Heal{Name: cut.Name}})
	}
	return s
}

// split divides the servers at random.
func split(r *sim.Rand) (two, three []sim.NodeID) {
	ids := network.Nodes(monitor.Servers)
	r.Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
	slices.Sort(ids[:2])
	slices.Sort(ids[2:])
	return ids[:2], ids[2:]
}

// lateReplies repeatedly slows the messages to two servers, and then loses those from them. A leader among the two still gets
// acknowledgments after it has been replaced, so they must not convince it that it leads.
func lateReplies(r *sim.Rand) (s sim.Schedule) {
	const period, delay = 1200 * ms, 900 * ms
	for at := sim.Time(400 * ms); at.Add(period) <= healed; at = at.Add(period) {
		two, three := split(r)
		slow := sim.Disturb{Name: fmt.Sprint("slow.", len(s)/4+1), From: three, To: two, OneWay: true, Delay: delay}
		cut := sim.Cut{Name: fmt.Sprint("partition.", len(s)/4+1), From: two, To: three, OneWay: true}
		s = append(s,
			sim.At{Time: at, Action: slow},
			sim.At{Time: at.Add(period - delay), Action: cut},
			sim.At{Time: at.Add(period), Action: sim.Heal{Name: slow.Name}},
			sim.At{Time: at.Add(period), Action: sim.Heal{Name: cut.Name}})
	}
	return s
}

// divergence returns faults that follow the random ones, and the time at which they end. They lose every AppendEntries
// for a few election timeouts, so that several leaders in turn append entries that no other server has. A follower's
// conflicting entry can then be from a later term than the leader's, as in figure 8 (c). Partitions almost never cause
// that, since the larger side commits its entries.
func divergence() (s sim.Schedule, end sim.Time) {
	const rounds, blocked, open = 3, 900 * ms, 300 * ms
	for round := range rounds {
		block := sim.Block{Name: fmt.Sprint("block.", round+1), Type: sim.MessageType(wire.AppendEntries{})}
		start := healed.Add(time.Duration(round) * (blocked + open))
		end = start.Add(blocked)
		s = append(s, sim.At{Time: start, Action: block}, sim.At{Time: end, Action: sim.Heal{Name: block.Name}})
	}
	return s, end
}

// crashes crashes each server on its own before and after a crash of all servers.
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
