package consensus

import (
	"lightcone/internal/search/abstract"
	"lightcone/sim"
)

// State abstracts the state of a replicated log for guided hunts (declare.Instance.State). There are few distinct
// states, so that each rare one gets many runs.
//
// While a deposed leader still believes that it leads, the state says how far behind it is and whether it serves reads.
// Otherwise the state says whether a quorum follows the leader and whether that quorum is minimal, the condition of the
// leader's log and configuration, and whether any other server is several terms behind, has a different log or
// configuration, or needs a snapshot.
func State(v sim.View, servers int) uint64 {
	var best, leader Node // the node with the most up-to-date log; the leader with the lowest term
	var where sim.NodeID
	var term Term
	for id := range sim.NodeID(servers) {
		n, ok := nodeAt(v, id)
		if !ok {
			continue
		}
		term = max(term, n.Term())
		if best == nil || ahead(n, best) {
			best = n
		}
		if n.Leader() && (leader == nil || n.Term() < leader.Term()) {
			leader, where = n, id
		}
	}
	if best == nil {
		return 0
	}
	refuseGroups("State", v, servers, best)
	if leader != nil && leader.Term() < term {
		return deposed(leader, best, v.Local(where))
	}
	state, usual := uint64(0), best.Configuration()
	for id := range sim.NodeID(servers) {
		if n, ok := nodeAt(v, id); ok && !n.Leader() {
			c := n.Configuration()
			state |= abstract.Bits(n.Term()+1 < term, differ(n, best), n.Last()+1 < best.First(), !c.equal(&usual))
		}
	}
	if leader != nil {
		c, open := leader.Configuration(), max(leader.Committed()+1, leader.First())
		isMinimal := v.Reached(where, servers) == sizesOf(leader).Of(servers).Commit
		state |= abstract.Bits(canCommit(v, where, leader, c.Voters), isMinimal,
			open <= leader.Last() && leader.Entry(open).Term < term, len(c.Outgoing) > 0) << 8
	}
	return state
}

// deposed returns the abstract state, used for coverage, of a server that still acts as leader although its term is
// over.
func deposed(n, best Node, now sim.Local) uint64 {
	var asks, leased bool
	if r, ok := n.(Reader); ok {
		asks, leased = r.Reading(now)
	}
	c, usual := n.Configuration(), best.Configuration()
	return abstract.Bits(best.Leader() && best.Term() > n.Term(), best.Committed() > n.Committed(), best.Committed() > n.Committed()+2,
		asks, leased, !c.equal(&usual), len(c.Outgoing) > 0) << 16
}

// Reader is a Node that can serve reads without its log. State takes such reads into account.
type Reader interface {
	// Reading reports whether a leader has such reads in flight, and whether it would serve one immediately at the
	// given local time.
	Reading(now sim.Local) (asks, leased bool)
}

// differ reports whether two logs have different entries at their last common index.
func differ(a, b Node) bool {
	i := min(a.Last(), b.Last())
	return i >= max(a.First(), b.First()) && a.Entry(i).Term != b.Entry(i).Term
}
