package measure

import (
	"cmp"
	"fmt"
	"slices"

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
	t.updateQuorums(v)
	canWrite := func(q quorum) int { return q.count(v.CanWrite) }
	ifIndependent := func(q quorum) int { return canWrite(q) + t.shared(q.voters) }
	hasQuorum := t.isEnough(canWrite)
	switch {
	case !hasQuorum && t.isEnough(ifIndependent):
		return Correlation
	case !hasQuorum:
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

// quorum is a set of voters, and how many of them a decision needs.
type quorum struct {
	voters []sim.NodeID
	need   int
}

// count returns the number of voters that satisfy a condition.
func (q quorum) count(is func(sim.NodeID) bool) (n int) {
	for _, id := range q.voters {
		if is(id) {
			n++
		}
	}
	return n
}

// updateQuorums follows the membership.
func (t *Track) updateQuorums(v sim.View) {
	var sets [][]sim.NodeID
	if t.Voters != nil {
		sets = t.Voters(v)
	}
	switch {
	case len(sets) > 0:
		t.quorums = t.quorums[:0]
		for _, voters := range sets {
			t.quorums = append(t.quorums, quorum{voters, cmp.Or(t.Quorum, len(voters)/2+1)})
		}
	case t.quorums == nil:
		all := quorum{need: cmp.Or(t.Quorum, t.Majority)}
		for id := range sim.NodeID(t.Servers) {
			all.voters = append(all.voters, id)
		}
		t.quorums = []quorum{all}
	}
}

// isEnough reports whether a count of voters suffices in every quorum.
func (t *Track) isEnough(count func(quorum) int) bool {
	return !slices.ContainsFunc(t.quorums, func(q quorum) bool { return count(q) < q.need })
}

// shared counts the voters that went down at the same instant as an earlier one in the list.
func (t *Track) shared(voters []sim.NodeID) int {
	stopsVoter := func(f Fault) bool { return f.stops() && slices.Contains(voters, f.Node) }
	count := 0
	for i, f := range t.active {
		if !stopsVoter(f) {
			continue
		}
		for _, g := range t.active[:i] {
			if g.Node != f.Node && g.Since == f.Since && stopsVoter(g) {
				count++
				break
			}
		}
	}
	return count
}

// connected reports whether some voter reaches a client and a majority, including itself, in both directions.
func (t *Track) connected(v sim.View) bool {
	for _, q := range t.quorums {
		for _, a := range q.voters {
			isReached := func(b sim.NodeID) bool { return v.Reaches(a, b) }
			reached := func(q quorum) int { return q.count(isReached) }
			if v.Accessible(a, t.Servers) && t.isEnough(reached) {
				return true
			}
		}
	}
	return false
}
