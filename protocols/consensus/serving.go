package consensus

import "lightcone/sim"

// Serving reports whether a command sent to the right server now would be committed if nothing changed. That requires a
// leader that is not paused and is connected in both directions to a commit quorum of its configuration, none of which has
// seen a later term or has a full disk. A joint configuration needs a quorum of both halves.
//
// The leader's log does not matter: a newly elected leader can serve, since its first command commits together with all
// earlier entries. A leader that is transferring leadership is treated like any other. With several groups, each needs such
// a leader.
func Serving(v sim.View, servers int) bool {
	return inEveryGroup(v, servers, func(id sim.NodeID, n Node) bool { return leadsQuorum(v, id, n) })
}

// ServesAt is like [Serving], for a command that is sent to the given server. It is false during a leadership transfer,
// in which the leader refuses commands.
func ServesAt(v sim.View, id sim.NodeID) bool {
	n, ok := nodeAt(v, id)
	return ok && leadsQuorum(v, id, n) && !handsOver(n)
}

// handsOver reports whether a process is a leader that is transferring its leadership.
func handsOver(process any) bool {
	p, ok := process.(interface{ HandsOver() bool })
	return ok && p.HandsOver()
}

func leadsQuorum(v sim.View, id sim.NodeID, n Node) bool {
	if !n.Leader() || !v.Works(id) {
		return false
	}
	c := n.Configuration()
	return canCommit(v, id, n, c.Voters) && (len(c.Outgoing) == 0 || canCommit(v, id, n, c.Outgoing))
}

// canCommit reports whether a commit quorum of the voters would accept entries from the leader n.
func canCommit(v sim.View, id sim.NodeID, n Node, voters []sim.NodeID) bool {
	return followers(v, id, n.Term(), voters) >= sizesOf(n).Of(len(voters)).Commit
}

// Leadership returns the term of the latest leader that is up, or 0. heard reports whether the leader works and its
// heartbeats reach a quorum of its voters, without which no election can be won. A leader that hands over has asked for one.
func Leadership(v sim.View, servers int) (term uint64, heard bool) {
	var leader Node
	var leaderID sim.NodeID
	for id := range sim.NodeID(servers) {
		if n, ok := nodeAt(v, id); ok && n.Leader() && (leader == nil || n.Term() > leader.Term()) {
			leader = n
			leaderID = id
		}
	}
	if leader == nil {
		return 0, false
	}
	refuseGroups("Leadership", v, servers, leader)
	voters := leader.Configuration().Voters
	hearing := 0
	for _, id := range voters {
		if n, ok := nodeAt(v, id); ok && n.Term() <= leader.Term() && v.Works(id) && v.Delivers(leaderID, id) {
			hearing++
		}
	}
	sizes := sizesOf(leader).Of(len(voters))
	isHeard := hearing >= min(sizes.Election, sizes.Commit) // a quorum of either kind intersects every election quorum
	return uint64(leader.Term()), v.Works(leaderID) && isHeard && !handsOver(leader)
}

// followers counts the voters that would accept entries from the leader of a term, including that leader.
func followers(v sim.View, leader sim.NodeID, term Term, voters []sim.NodeID) int {
	n := 0
	for _, id := range voters {
		if v.DiskFull(id) { // even a leader can commit without its own disk (Ongaro 2014, section 10.2.1)
			continue
		}
		if id == leader {
			n++
			continue
		}
		if p, ok := nodeAt(v, id); ok && p.Term() <= term && v.Reaches(leader, id) {
			n++
		}
	}
	return n
}
