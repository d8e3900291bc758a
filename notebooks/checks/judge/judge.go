package judge

import (
	"testing"
	"time"

	"lightcone/models/dist"
	"lightcone/models/fault"
	"lightcone/models/network"
	"lightcone/notebooks/checks/judge/internal/monitor"
	"lightcone/sim"
)

// Server is the interface that a student implements.
type Server interface {
	sim.Process
	// State returns the server's term, the server that it voted for in that term (or sim.Nobody), and whether it is a
	// leader. The checks do not call it.
	State() (term int, votedFor sim.NodeID, leads bool)
}

const (
	randomEnd = sim.Time(3 * time.Second) // when the random faults end
	healed    = sim.Time(7 * time.Second) // when all faults end
	grace     = 2 * time.Second           // the time after that within which a leader must be elected
	reign     = time.Second               // how long that leader must last

	// graceForThree replaces grace during the outage. It is longer because any two candidates split three votes.
	graceForThree = 3 * time.Second
)

// Calm tests the servers without faults. Every message takes 10 ms, so only the servers themselves can break a tie.
func Calm(t testing.TB, server func() Server) {
	t.Helper()
	s := stage("TestCalm", server, 0, false)
	s.Config.Network = sim.ConstantDelay(10 * time.Millisecond)
	s.Run(t)
}

// Partitions tests the servers on a network that partitions, reorders messages, and delivers some duplicates much
// later. In the end, two servers stay cut off.
func Partitions(t testing.TB, server func() Server) {
	t.Helper()
	faulty("TestPartitions", server, false).Run(t)
}

// Crashes is like Partitions, but servers also crash and restart within the time that an election takes, and every vote
// must be durable before it is sent. In the end, two servers stay down.
func Crashes(t testing.TB, server func() Server) {
	t.Helper()
	faulty("TestCrashes", server, true).Run(t)
}

func millis(from, to float64) dist.Dist { return dist.Uniform{Lo: from * 1e6, Hi: to * 1e6} }

// faulty returns a stage with random faults. When the leader has lasted, two servers fail for the rest of the run.
func faulty(test string, server func() Server, crashes bool) monitor.Stage {
	faultModels := []fault.Law{fault.Partitions{Up: millis(50, 400), Down: millis(300, 900)}}
	if crashes {
		faultModels = append(faultModels, fault.Renewal{Kind: fault.Crash, Up: millis(100, 1000), Down: millis(5, 50)})
	}
	s := stage(test, server, healed, crashes)
	latency := network.Latency{Law: millis(5, 30)}
	s.Config.Network = network.Duplicate{Inner: latency, P: 0.2, Lag: millis(0, 400)}
	s.Faults = func(r *sim.Rand) []sim.Fault {
		return []sim.Fault{fault.Model{Laws: faultModels, Until: randomEnd}, longAbsence(r)}
	}
	s.Outage = &monitor.Outage{From: s.Config.Until, Crash: crashes}
	s.Config.Until = s.Outage.From.Add(monitor.OutageWindow + monitor.Blackout + graceForThree + reign)
	s.Goals = []string{leaderReplaced}
	s.Hunt = &monitor.Hunt{
		Config:   sim.Config{Nodes: monitor.Servers, New: s.Config.New, Network: latency, Limits: s.Config.Limits},
		Crashes:  crashes,
		Events:   1_000_000,
		Monitor:  func(f *monitor.Findings) monitor.HuntMonitor { return newElection(f, server, sim.Never, crashes) },
		Recovery: oneLeader,
	}
	return s
}

// longAbsence cuts off one server after the random faults. It returns with the latest term, after many lost elections.
func longAbsence(r *sim.Rand) sim.Schedule {
	absent := []sim.NodeID{sim.NodeID(r.IntN(monitor.Servers))}
	cut := sim.Cut{Name: "absence", From: absent, To: monitor.Survivors(absent)}
	return sim.Schedule{{Time: randomEnd, Action: cut}, {Time: healed, Action: sim.Heal{Name: cut.Name}}}
}

// stage returns a stage whose random faults end at the time calm.
func stage(test string, server func() Server, calm sim.Time, crashes bool) monitor.Stage {
	due := calm.Add(grace)
	return monitor.Stage{
		Lab:  Election().Name,
		Test: test,
		Config: sim.Config{
			Nodes:  monitor.Servers,
			New:    func(sim.NodeID) sim.Process { return server() },
			Until:  due.Add(reign),
			Limits: sim.Limits{Events: 120_000}, // stops solutions that flood the network
		},
		Monitor:    func(f *monitor.Findings) monitor.Monitor { return newElection(f, server, due, crashes) },
		Invariants: append(monitor.ElectionInvariants(), durableVotes, leaderStays, oneLeader),
	}
}
