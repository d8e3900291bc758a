package raft

import "lightcone/sim"

// majority returns the quorum size for the given number of voters.
func (p *Process) majority(voters int) int {
	if p.cfg.Bug == QuorumOffByOne {
		return max(1, voters/2)
	}
	return voters/2 + 1
}

// quorum reports whether the servers in s form a quorum.
func (p *Process) quorum(s set) bool {
	m := p.members()
	return (s&m.voters).len() >= p.majority(m.voters.len()) &&
		(!m.joint() || (s&m.outgoing).len() >= p.majority(m.outgoing.len()))
}

// reached returns the highest value that a quorum of servers has reached, given each server's value.
func (p *Process) reached(value func(sim.NodeID) uint64) uint64 {
	m := p.members()
	r := p.reachedBy(m.voters, value)
	if m.joint() {
		r = min(r, p.reachedBy(m.outgoing, value))
	}
	return r
}

func (p *Process) reachedBy(voters set, value func(sim.NodeID) uint64) uint64 {
	var few [9]uint64
	sorted := few[:0] // descending
	for s := voters; s != 0; s = s.rest() {
		v := value(s.first())
		for i, x := range sorted { // branch-free insertion
			sorted[i], v = max(x, v), min(x, v)
		}
		sorted = append(sorted, v)
	}
	return sorted[p.majority(len(sorted))-1]
}
