package raft

import "lightcone/sim"

// majority returns the quorum size for the given number of voters. Any two sets of that size share a server, which
// elections and commits rely on (the planted bug QuorumOffByOne).
func (p *Process) majority(voters int) int {
	if p.cfg.Bug == QuorumOffByOne {
		return max(1, voters/2)
	}
	return voters/2 + 1
}

// isQuorum reports whether the servers in s include a majority of the voters. In a joint configuration, they must also
// include a majority of the outgoing voters. Otherwise the old and the new voters could each decide alone (§4.3).
func (p *Process) isQuorum(s set) bool {
	m := p.members()
	if (s & m.voters).len() < p.majority(m.voters.len()) {
		return false
	}
	return !m.isJoint() || (s&m.outgoing).len() >= p.majority(m.outgoing.len())
}

// quorumValue returns the highest value that a quorum of servers has reached, given each server's value, such as its
// matchIndex. In a joint configuration, both majorities must have reached it (§4.3).
func (p *Process) quorumValue(value func(sim.NodeID) uint64) uint64 {
	m := p.members()
	r := p.majorityValue(m.voters, value)
	if m.isJoint() {
		r = min(r, p.majorityValue(m.outgoing, value))
	}
	return r
}

// majorityValue returns the highest value that a majority of voters has reached. For five voters, that is the third
// highest.
func (p *Process) majorityValue(voters set, value func(sim.NodeID) uint64) uint64 {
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
	return sorted[p.majority(len(sorted))-1]
}
