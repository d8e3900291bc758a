package raft

import (
	"strings"

	"lightcone/internal/text/prose"
	"lightcone/protocols/consensus"
	"lightcone/sim"
)

// Configuration lists the members of the cluster. Its slices must not be modified.
type Configuration consensus.Configuration

func (c Configuration) size() int { return len(c.Voters) + len(c.Outgoing) + len(c.Learners) }

func (c Configuration) String() string {
	s := list(c.Voters)
	if len(c.Outgoing) > 0 {
		s = list(c.Outgoing) + "->" + s
	}
	if len(c.Learners) > 0 {
		s += "+" + list(c.Learners)
	}
	return s
}

func list(ids []sim.NodeID) string {
	return "{" + strings.Join(prose.Strings(ids, sim.NodeID.String), " ") + "}"
}

// members is a cluster configuration as bit sets of servers, for counting quorums.
type members struct {
	index                      Index // index of the configuration's entry; 0 for the initial configuration
	config                     Configuration
	voters, outgoing, learners set
}

func membersOf(index Index, c Configuration) members {
	return members{index, c, setOf(c.Voters), setOf(c.Outgoing), setOf(c.Learners)}
}

// joint reports whether decisions need two majorities (§4.3).
func (m *members) joint() bool { return m.outgoing != 0 }

// voting returns the servers that have a vote.
func (m *members) voting() set { return m.voters | m.outgoing }

// all returns the servers that the leader replicates to.
func (m *members) all() set { return m.voters | m.outgoing | m.learners }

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

// mayCampaign reports whether this server may start an election. It must be a voter in a configuration that may still
// be in effect: the latest one, or an earlier one whose successor is not known to be committed. A server that is being
// removed may still be needed for its log (§4.2.2).
func (p *Process) mayCampaign() bool {
	for i := len(p.configs) - 1; i >= 0; i-- {
		if p.configs[i].voting().has(p.id) {
			return true
		}
		if p.configs[i].index <= p.commit {
			return false
		}
	}
	return false
}
