package raft

import (
	"strings"

	"lightcone/internal/text/prose"
	"lightcone/protocols/consensus"
	"lightcone/sim"
)

// Configuration lists the members of the cluster. Its slices must not be modified.
type Configuration consensus.Configuration

// size returns the number of node IDs in the configuration.
func (c Configuration) size() int { return len(c.Voters) + len(c.Outgoing) + len(c.Learners) }

// String formats the configuration as {voters}+{learners}. A joint configuration starts with {outgoing voters}->.
func (c Configuration) String() string {
	s := formatNodes(c.Voters)
	if len(c.Outgoing) > 0 {
		s = formatNodes(c.Outgoing) + "->" + s
	}
	if len(c.Learners) > 0 {
		s += "+" + formatNodes(c.Learners)
	}
	return s
}

func formatNodes(ids []sim.NodeID) string {
	return "{" + strings.Join(prose.Strings(ids, sim.NodeID.String), " ") + "}"
}

// members is a cluster configuration as bit sets of servers, for counting quorums.
type members struct {
	index                      Index // index of the configuration's entry; 0 for the initial configuration
	config                     Configuration
	voters, outgoing, learners set
}

// membersOf returns the bit sets of the configuration c, whose entry is at the given log index.
func membersOf(index Index, c Configuration) members {
	return members{index, c, setOf(c.Voters), setOf(c.Outgoing), setOf(c.Learners)}
}

// isJoint reports whether decisions need two majorities (§4.3).
func (m *members) isJoint() bool { return m.outgoing != 0 }

// voting returns the servers that have a vote.
func (m *members) voting() set { return m.voters | m.outgoing }

// all returns the servers that the leader replicates to.
func (m *members) all() set { return m.voters | m.outgoing | m.learners }

// MayCampaign reports whether this server may start an election. It must be a voter in a configuration that may still
// be in effect: the latest one, or an earlier one whose successor is not known to be committed. A server that is being
// removed may still be needed for its log (§4.2.2).
func (p *Process) MayCampaign() bool {
	// p.configs is in log order, so this goes from the latest configuration back.
	for i := len(p.configs) - 1; i >= 0; i-- {
		if p.configs[i].voting().has(p.id) {
			return true
		}
		if p.configs[i].index <= p.commit {
			return false // this configuration is committed, so no earlier one can return
		}
	}
	return false
}

// activateConfiguration puts the configuration at log index i into effect, without waiting for its commit (§4.1).
func (p *Process) activateConfiguration(i Index, c Configuration) {
	p.configs = append(p.configs, membersOf(i, c))
	p.notifyInvariantChecks()
	if p.role == Leader {
		p.updatePeers()
	}
}

// rollBackConfiguration discards the configurations at or after index from, where the log was truncated.
func (p *Process) rollBackConfiguration(from Index) {
	n := len(p.configs)
	for n > 1 && p.configs[n-1].index >= from { // configs[0] precedes the log, and always stays
		n--
	}
	p.configs = p.configs[:n]
}

// rebuildConfigurations rebuilds the list of configurations from the log, given the one that precedes the log.
func (p *Process) rebuildConfigurations(base Configuration) {
	p.configs = append(p.configs[:0], membersOf(p.log.offset, base))
	for i := p.log.first(); i <= p.log.last(); i++ {
		if c, ok := p.log.at(i).Data.(Configuration); ok {
			p.configs = append(p.configs, membersOf(i, c))
		}
	}
	p.notifyInvariantChecks()
}

// configAt returns the configuration that was in effect at log index i: the latest one whose entry is at or before i.
// p.configs is in log order, and starts with the configuration that precedes the log.
func (p *Process) configAt(i Index) Configuration {
	n := len(p.configs) - 1
	for n > 0 && p.configs[n].index > i {
		n--
	}
	return p.configs[n].config
}
