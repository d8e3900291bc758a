package consensus

import (
	"slices"

	"lightcone/sim"
)

// Enough reports whether a leader can be elected and commit entries, given which servers have been working and
// connected for long enough. Some voter must be connected to a majority of its configuration, counting itself, and no
// log in that majority may be ahead of its own, because a server with a more up-to-date log would not vote for it
// (Ongaro and Ousterhout, section 5.4.1). A joint configuration needs a majority of both halves. With several groups, each
// needs such a server.
func Enough(v sim.View, servers int, steady func(a, b sim.NodeID) bool) bool {
	return inEveryGroup(v, servers, func(id sim.NodeID, n Node) bool {
		if !steady(id, id) {
			return false
		}
		c := n.Configuration()
		if !slices.Contains(c.Voters, id) && !slices.Contains(c.Outgoing, id) {
			return false // a learner or a spare server never campaigns, however well it is connected
		}
		return backed(v, id, n, c.Voters, steady) && (len(c.Outgoing) == 0 || backed(v, id, n, c.Outgoing, steady))
	})
}

// backed reports whether a majority of the voters are steadily connected to a server and have no entries that it lacks.
func backed(v sim.View, id sim.NodeID, n Node, voters []sim.NodeID, steady func(a, b sim.NodeID) bool) bool {
	count := 0
	for _, other := range voters {
		if int(other) < 0 || !steady(id, other) {
			continue
		}
		if p, ok := nodeAt(v, other); ok && !ahead(p, n) {
			count++
		}
	}
	return 2*count > len(voters)
}

// ahead reports whether a's log is more up to date than b's: its last entry has a later term, or the terms are equal
// and it is longer. Entries in a snapshot are committed, so a log that ends with a snapshot is behind any log that goes
// further.
func ahead(a, b Node) bool {
	switch {
	case a.Last() < a.First():
		return b.Committed() < a.Last()
	case b.Last() < b.First():
		return a.Last() > b.Last()
	}
	if x, y := a.Entry(a.Last()).Term, b.Entry(b.Last()).Term; x != y {
		return x > y
	}
	return a.Last() > b.Last()
}
