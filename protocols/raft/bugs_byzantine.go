package raft

import (
	"slices"

	"lightcone/protocols/kv"
	"lightcone/sim"
)

// How a Byzantine server falsifies messages. Raft does not tolerate such a server. It claims the most up-to-date log
// when it requests votes, inverts its votes, sends followers false values for entries, and acknowledges entries that it
// does not have. Messages without a method here are sent unchanged.

// Falsify claims a longer and later log, so that the candidate passes every voter's election restriction.
func (m RequestVote) Falsify(sim.NodeID, *sim.Rand) sim.Message {
	const inventedEntries = 1000
	m.LastIndex = m.LastIndex + inventedEntries
	m.LastTerm = m.Term
	return m
}

// Falsify inverts the vote.
func (m RequestVoteReply) Falsify(sim.NodeID, *sim.Rand) sim.Message {
	m.Granted = !m.Granted
	return m
}

// Falsify changes the values of the commands, in a copy of the entries.
func (m AppendEntries) Falsify(sim.NodeID, *sim.Rand) sim.Message {
	m.Entries = slices.Clone(m.Entries)
	for i := range m.Entries {
		if c, ok := m.Entries[i].Data.(kv.Command); ok {
			c.Op = kv.Falsehood(c.Op)
			m.Entries[i] = Entry{Term: m.Entries[i].Term, Data: c}
		}
	}
	return m
}

// Falsify inverts Success.
func (m AppendEntriesReply) Falsify(sim.NodeID, *sim.Rand) sim.Message {
	m.Success = !m.Success
	return m
}
