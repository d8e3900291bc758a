package raft

import (
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Quorums. Both kinds are majorities, unless Config.ElectionQuorum or Config.CommitQuorum sets a size.
//
// Raft relies on two intersections. Two election quorums share a voter, so a term has at most one leader. An election
// quorum shares a voter with every commit quorum, so no leader is elected behind the back of a commit quorum. Two commit
// quorums need not intersect, since one leader orders all entries of a term. Each mechanism therefore counts as follows:
//
//	election      election quorum
//	Pre-Vote      election quorum, since it predicts the election
//	transfer      election quorum, since the target holds an ordinary election
//	commit        commit quorum
//	ReadIndex     commit quorum: a later leader would have needed the vote of a server that has just confirmed this one
//	lease         commit quorum: a later leader needs the vote of a server that has promised not to vote
//	CheckQuorum   commit quorum, since that is all a leader needs to serve
//
// No kind of read becomes unsafe with other sizes. Learners count toward neither quorum. A change of membership would
// alter the number of voters for which the sizes were checked, so a leader with fixed sizes refuses it.

// quorumKind is the purpose of a quorum.
type quorumKind uint8

const (
	electionQuorum quorumKind = iota
	commitQuorum
)

// QuorumSizes returns the configured sizes, for the invariant checks and for availability.
func (p *Process) QuorumSizes() declare.QuorumSizes { return p.cfg.quorumSizes() }

// quorumSize returns the size of a quorum for the given number of voters. With one server fewer, quorums need not
// intersect (the planted bug QuorumOffByOne).
func (p *Process) quorumSize(kind quorumKind, voters int) int {
	sizes := p.cfg.quorumSizes().Of(voters)
	size := sizes.Commit
	if kind == electionQuorum {
		size = sizes.Election
	}
	if p.cfg.Bug == QuorumOffByOne {
		return max(1, size-1)
	}
	return size
}

// isQuorum reports whether the servers in s include a quorum of the voters. In a joint configuration, they must also
// include a quorum of the outgoing voters. Otherwise the old and the new voters could each decide alone (§4.3).
func (p *Process) isQuorum(kind quorumKind, s set) bool {
	m := p.members()
	if (s & m.voters).len() < p.quorumSize(kind, m.voters.len()) {
		return false
	}
	return !m.isJoint() || (s&m.outgoing).len() >= p.quorumSize(kind, m.outgoing.len())
}

// quorumValue returns the highest value that a commit quorum has reached, given each server's value, such as its
// matchIndex. In a joint configuration, a quorum of each half must have reached it (§4.3).
func (p *Process) quorumValue(value func(sim.NodeID) uint64) uint64 {
	m := p.members()
	r := p.quorumValueAmong(m.voters, value)
	if m.isJoint() {
		r = min(r, p.quorumValueAmong(m.outgoing, value))
	}
	return r
}

// quorumValueAmong returns the highest value that a commit quorum of some voters has reached. For a quorum of three, that
// is the third highest.
func (p *Process) quorumValueAmong(voters set, value func(sim.NodeID) uint64) uint64 {
	var few [9]uint64 // avoids an allocation for up to nine voters
	sorted := few[:0] // descending
	for s := voters; s != 0; s = s.rest() {
		v := value(s.first())
		for i, x := range sorted { // insertion sort without branches: keep the larger value, and carry the smaller on
			sorted[i] = max(x, v)
			v = min(x, v)
		}
		sorted = append(sorted, v)
	}
	return sorted[p.quorumSize(commitQuorum, len(sorted))-1]
}
