package consensus

import (
	"slices"

	"lightcone/sim"
)

// Voters returns the sets of voters of which a decision needs a quorum each. They are those of the most up-to-date log
// among the servers that are up. The result is nil if no server is up.
func Voters(v sim.View, servers int) [][]sim.NodeID {
	var latest Node
	for id := range sim.NodeID(servers) {
		if n, ok := nodeAt(v, id); ok && (latest == nil || ahead(n, latest)) {
			latest = n
		}
	}
	if latest == nil {
		return nil
	}
	refuseGroups("Voters", v, servers, latest)
	return latest.Configuration().majorities()
}

// replicator is a Node that shows, while it leads, how much of its log another server has acknowledged.
type replicator interface {
	Node
	FollowerIndexes(sim.NodeID) (next, match uint64, ok bool)
}

// Successor implements declare.Instance.Successor for a Node with the method FollowerIndexes, as both Rafts have. The server
// must be a voter that reaches enough voters for progress, because its candidacy deposes the leader even if it cannot win.
func Successor(v sim.View, leader, server sim.NodeID) (held, last uint64, ok bool) {
	node, _ := nodeAt(v, leader)
	n, ok := node.(replicator)
	if !ok {
		return 0, 0, false
	}
	c := n.Configuration()
	if !slices.Contains(c.Voters, server) {
		return 0, 0, false
	}
	for _, voters := range c.majorities() {
		if followers(v, server, n.Term(), voters) < sizesOf(n).ForProgress(len(voters)) {
			return 0, 0, false
		}
	}
	_, held, ok = n.FollowerIndexes(server)
	return held, uint64(n.Last()), ok
}
