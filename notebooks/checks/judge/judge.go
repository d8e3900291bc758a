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
	healed = sim.Time(3 * time.Second) // when faults end
	grace  = 2 * time.Second           // the time after that within which a leader must be elected
	reign  = time.Second               // how long that leader must last
)

// Calm tests the servers without faults. Every message takes 10 ms, so only the servers themselves can break a tie.
func Calm(t testing.TB, server func() Server) {
	t.Helper()
	s := stage("TestCalm", server, 0)
	s.Config.Network = sim.ConstantDelay(10 * time.Millisecond)
	s.Run(t)
}

// Partitions tests the servers on a network that partitions, reorders messages, and delivers some duplicates much
// later.
func Partitions(t testing.TB, server func() Server) {
	t.Helper()
	faulty("TestPartitions", server, splits()).Run(t)
}

// Crashes is like Partitions, but servers also crash and restart within the time that an election takes.
func Crashes(t testing.TB, server func() Server) {
	t.Helper()
	faulty("TestCrashes", server, splits(), fault.Renewal{Kind: fault.Crash, Up: millis(100, 1000), Down: millis(5, 50)}).Run(t)
}

func splits() fault.Law { return fault.Partitions{Up: millis(50, 400), Down: millis(300, 900)} }

func millis(from, to float64) dist.Dist { return dist.Uniform{Lo: from * 1e6, Hi: to * 1e6} }

// faulty returns a stage with random faults. When the leader has lasted, it is isolated at a random time, so that only
// servers that detect its failure can replace it.
func faulty(test string, server func() Server, laws ...fault.Law) monitor.Stage {
	s := stage(test, server, healed)
	s.Config.Network = network.Duplicate{Inner: network.Latency{Law: millis(5, 30)}, P: 0.2, Lag: millis(0, 400)}
	stable := s.Config.Until
	s.Faults = func(r *sim.Rand) []sim.Fault {
		isolation := sim.At{Time: stable.Add(r.Duration(0, reign)), Action: isolateLeader{}}
		return []sim.Fault{fault.Model{Laws: laws, Until: healed}, sim.Schedule{isolation}}
	}
	s.Config.Until = stable.Add(reign + grace + recent)
	s.Actions, s.Goals = []sim.Action{isolateLeader{}}, []string{leaderReplaced}
	return s
}

// stage returns a stage whose random faults end at the time calm.
func stage(test string, server func() Server, calm sim.Time) monitor.Stage {
	due := calm.Add(grace)
	return monitor.Stage{
		Lab:  Election().Name,
		Test: test,
		Config: sim.Config{
			Nodes:  monitor.Servers,
			New:    func(sim.NodeID) sim.Process { return server() },
			Until:  due.Add(reign),
			Limits: sim.Limits{Events: 100_000}, // stops solutions that flood the network
		},
		Monitor:    func(f *monitor.Findings) monitor.Monitor { return newElection(f, due) },
		Invariants: append(monitor.ElectionInvariants(), leaderStays, oneLeader),
	}
}
