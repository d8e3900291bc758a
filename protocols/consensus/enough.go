package consensus

import (
	"slices"

	"lightcone/sim"
)

// Enough reports whether a leader can be elected and commit entries, given which servers have been working and
// connected for long enough. Some server that may campaign must be connected to both an election quorum and a commit
// quorum, counting itself if it is a voter. No log in the election quorum may be ahead of its own, because a server with a
// more up-to-date log would not vote for it (Ongaro and Ousterhout, section 5.4.1). A joint configuration needs quorums of
// both halves. With several groups, each needs such a server.
func Enough(v sim.View, servers int, steady func(a, b sim.NodeID) bool) bool {
	return inEveryGroup(v, servers, func(id sim.NodeID, n Node) bool {
		if !steady(id, id) || !mayCampaign(id, n) {
			return false
		}
		c := n.Configuration()
		return backed(v, id, n, c.Voters, steady) && (len(c.Outgoing) == 0 || backed(v, id, n, c.Outgoing, steady))
	})
}

// mayCampaign reports whether a server may start an election. A learner or a spare server never does, however well it is
// connected. Whether a server that is being removed still does depends on the protocol.
func mayCampaign(id sim.NodeID, n Node) bool {
	if candidate, ok := n.(interface{ MayCampaign() bool }); ok {
		return candidate.MayCampaign()
	}
	c := n.Configuration()
	return slices.Contains(c.Voters, id) || slices.Contains(c.Outgoing, id)
}

// backed reports whether enough voters for progress are steadily connected to a server, and enough of them would elect it.
func backed(v sim.View, id sim.NodeID, n Node, voters []sim.NodeID, steady func(a, b sim.NodeID) bool) bool {
	connected := 0
	votes := 0
	for _, other := range voters {
		if int(other) < 0 || !steady(id, other) {
			continue
		}
		p, ok := nodeAt(v, other)
		if !ok {
			continue
		}
		connected++
		if !ahead(p, n) {
			votes++
		}
	}
	sizes := sizesOf(n).Of(len(voters))
	return connected >= sizes.ForProgress(len(voters)) && votes >= sizes.Election
}

// ahead reports whether a's log is more up to date than b's: its last entry has a later term, or the terms are equal
// and it is longer.
func ahead(a, b Node) bool {
	termOfA, isKnownForA := lastTerm(a)
	termOfB, isKnownForB := lastTerm(b)
	switch {
	// A snapshot's entries are committed. Without its term, only a commit index shows that another log has them too.
	case !isKnownForA:
		return b.Committed() < a.Last()
	case isKnownForB && termOfA != termOfB:
		return termOfA > termOfB
	}
	return a.Last() > b.Last()
}

// lastTerm returns the term of a log's last entry. It is unknown if the log is empty and the node has no CompactedTerm.
func lastTerm(n Node) (term Term, isKnown bool) {
	if n.Last() >= n.First() {
		return n.Entry(n.Last()).Term, true
	}
	if compacted, ok := n.(interface{ CompactedTerm() Term }); ok {
		return compacted.CompactedTerm(), true
	}
	return 0, false
}
