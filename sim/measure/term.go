package measure

import (
	"fmt"

	"lightcone/sim"
)

// Term is a cause of downtime in a service that needs a majority.
type Term uint8

// The causes of downtime, for a service that needs Track.Majority servers to make a decision.
const (
	Unaccounted Term = iota // Track.Majority is not set
	Quorum                  // fewer than a majority are up and can write
	Correlation             // like Quorum, but caused by simultaneous failures: had only one of those servers failed, a majority would remain
	Partition               // a majority is up but no server reaches both a majority and a client; includes the recovery afterward
	Failover                // a majority is up and connected, but must still detect a failure and elect a leader
	CatchUp                 // like Failover, but after a repair: the quorum has returned, or a restarted server has disrupted it
	Impaired                // the leader cannot serve, but no election takes place: its followers still hear it, or it resumes in time
	Stall                   // only the clients' history shows the outage, as with a slow disk; a [Track] never finds this cause
	terms
)

var termNames = [...]string{"unaccounted", "quorum", "correlation", "partition", "failover", "restart and catch-up", "impaired leader", "stall"}

func (t Term) String() string {
	if t < terms {
		return termNames[t]
	}
	return fmt.Sprintf("term(%d)", uint8(t))
}

// Terms returns all causes that a [Track] attributes downtime to.
func Terms() []Term { return []Term{Quorum, Failover, CatchUp, Partition, Correlation, Impaired} }

// term classifies the cause of the current downtime, given the first n recorded changes in the service's state.
func (t *Track) term(v sim.View, n int) Term {
	up := 0
	for id := range sim.NodeID(t.Servers) {
		if v.CanWrite(id) {
			up++
		}
	}
	switch {
	case up < t.Majority && up+t.shared() >= t.Majority:
		return Correlation
	case up < t.Majority:
		return Quorum
	case !t.connected(v):
		return Partition
	case t.leaderIsHeard(v):
		return Impaired
	}
	if n > 0 && !t.marks[n-1].up {
		switch before := t.marks[n-1].term; before {
		case Quorum, Correlation:
			return CatchUp
		case Impaired: // the followers have only now lost the leader
		default:
			return before
		}
	}
	if t.ended {
		return CatchUp
	}
	return Failover
}

func (t *Track) leaderIsHeard(v sim.View) bool {
	if t.Leadership == nil {
		return false
	}
	_, heard := t.Leadership(v)
	return heard
}

// leaderTerm returns the term of the latest leader, or 0 if there is none or it is unknown.
func (t *Track) leaderTerm(v sim.View) uint64 {
	if t.Leadership == nil {
		return 0
	}
	term, _ := t.Leadership(v)
	return term
}

// reviseFailover is called when an outage ends. If the leader that it began with serves again, there was no failover.
func (t *Track) reviseFailover(v sim.View) {
	if t.termAtOutage == 0 || t.leaderTerm(v) != t.termAtOutage {
		return
	}
	for i := len(t.marks) - 1; i >= 0 && !t.marks[i].up; i-- {
		if t.marks[i].term == Failover {
			t.marks[i].term = Impaired
		}
	}
}

// shared counts the servers that went down at the same instant as an earlier one in the list.
func (t *Track) shared() int {
	count := 0
	for i, f := range t.active {
		if !f.stops() || int(f.Node) >= t.Servers {
			continue
		}
		for _, g := range t.active[:i] {
			if g.stops() && int(g.Node) < t.Servers && g.Node != f.Node && g.Since == f.Since {
				count++
				break
			}
		}
	}
	return count
}

// connected reports whether some server reaches a client and a majority, including itself, in both directions.
func (t *Track) connected(v sim.View) bool {
	for a := range sim.NodeID(t.Servers) {
		if v.Accessible(a, t.Servers) && v.Reached(a, t.Servers) >= t.Majority {
			return true
		}
	}
	return false
}
