package consensus

import (
	"lightcone/sim"
	"lightcone/sim/abstract"
)

// State is what a hunt tells the states of a replicated log apart by (declare.Instance.State). The states are few, so that each
// rare one gets many runs. While a leader's term is over without its knowing, the state is how far it is behind and whether it serves
// reads. Otherwise it is whether a quorum follows the leader and whether barely, how its log and its configuration stand, and whether
// any other server is terms behind, has another log or configuration, or needs a snapshot.
func State(v sim.View, servers int) uint64 {
	var best, leader Node // with the best log; of the earliest term
	var where sim.NodeID
	var term Term
	for id := range sim.NodeID(servers) {
		n, ok := v.Process(id).(Node)
		if !ok {
			continue
		}
		if term = max(term, n.Term()); best == nil || ahead(n, best) {
			best = n
		}
		if n.Leader() && (leader == nil || n.Term() < leader.Term()) {
			leader, where = n, id
		}
	}
	if best == nil {
		return 0
	}
	if leader != nil && leader.Term() < term {
		return deposed(leader, best, v.Local(where))
	}
	state, usual := uint64(0), best.Configuration()
	for id := range sim.NodeID(servers) {
		if n, ok := v.Process(id).(Node); ok && !n.Leader() {
			c := n.Configuration()
			state |= abstract.Bits(n.Term()+1 < term, differ(n, best), n.Last()+1 < best.First(), !c.equal(&usual))
		}
	}
	if leader != nil {
		c, open := leader.Configuration(), max(leader.Committed()+1, leader.First())
		state |= abstract.Bits(followed(v, where, term, c.Voters), v.Reached(where, servers) == servers/2+1,
			open <= leader.Last() && leader.Entry(open).Term < term, len(c.Outgoing) > 0) << 8
	}
	return state
}

// deposed is the state of a leader whose term is over.
func deposed(n, best Node, now sim.Local) uint64 {
	var asks, leased bool
	if r, ok := n.(Reader); ok {
		asks, leased = r.Reading(now)
	}
	c, usual := n.Configuration(), best.Configuration()
	return abstract.Bits(best.Leader() && best.Term() > n.Term(), best.Committed() > n.Committed(), best.Committed() > n.Committed()+2,
		asks, leased, !c.equal(&usual), len(c.Outgoing) > 0) << 16
}

// Reader is a Node that may serve reads without its log, which State then tells apart.
type Reader interface {
	// Reading reports whether a leader has such reads under way, and whether it would answer one at once when its clock shows a time.
	Reading(now sim.Local) (asks, leased bool)
}

// differ reports whether two logs have different entries at the last place that both have.
func differ(a, b Node) bool {
	i := min(a.Last(), b.Last())
	return i >= max(a.First(), b.First()) && a.Entry(i).Term != b.Entry(i).Term
}
