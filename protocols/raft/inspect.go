package raft

import (
	"slices"
	"strings"

	"lightcone/internal/text/prose"
	"lightcone/protocols/consensus"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// The methods in this file expose a server's state to invariant checks, diagrams and cloning.

var _ consensus.Node = (*Process)(nil)

// Version changes whenever the result of another consensus.Node method changes.
func (p *Process) Version() uint64 { return p.version }

// notifyInvariantChecks must be called after a change to state that the invariant checks read. They skip a server whose
// Version has not changed.
func (p *Process) notifyInvariantChecks() { p.version++ }

// Observed implements sim.Observable. It returns the state that the invariant checks can see.
func (p *Process) Observed() any {
	var status consensus.Status
	p.Report(&status)
	var entries []consensus.Entry
	for i := p.First(); i <= p.Last(); i++ {
		entries = append(entries, p.Entry(i))
	}
	return []any{status, entries, p.CompactedTerm(), p.role}
}

// Term returns currentTerm.
func (p *Process) Term() Term { return p.term }

// Leader reports whether this server is the leader of its term.
func (p *Process) Leader() bool { return p.role == Leader }

// Vote returns votedFor, and whether it is set and durable. A vote that is not durable has not been sent, so a crash
// may forget it.
func (p *Process) Vote() (sim.NodeID, bool) {
	return p.vote, p.vote != sim.Nobody && p.disk.term == p.term && p.disk.vote == p.vote
}

// First returns the first index that is still in the log.
func (p *Process) First() Index { return p.log.first() }

// CompactedTerm returns the term of the entry before First, so that log matching is also checked across a snapshot.
func (p *Process) CompactedTerm() Term { return p.log.offsetTerm }

// Last returns the last index of the log.
func (p *Process) Last() Index { return p.log.last() }

// Stable returns the index up to which the log is durable.
func (p *Process) Stable() Index { return min(p.disk.durable, p.log.last()) }

// Committed returns commitIndex.
func (p *Process) Committed() Index { return p.commit }

// Applied returns lastApplied.
func (p *Process) Applied() Index { return p.applied }

// Entry returns the term of the log entry at index i, and a hash of its data, for the invariant checks.
func (p *Process) Entry(i Index) consensus.Entry {
	e := p.log.at(i)
	if own, ok := e.Data.(proposal); ok {
		// A command for the user's StateMachine is hashed only on demand, since most tests of one never compare logs.
		return consensus.Entry{Term: e.Term, Hash: sim.Fingerprint(own.Command)}
	}
	if e.hash == 0 { // the leader that created the entry cached no hash
		return consensus.Entry{Term: e.Term, Hash: hashData(e.Data)}
	}
	return consensus.Entry{Term: e.Term, Hash: e.hash}
}

// Configuration returns this server's current configuration.
func (p *Process) Configuration() consensus.Configuration {
	return consensus.Configuration(p.members().config)
}

// Report fills s with the state that the invariant checks read, in a single call. It returns the server itself, so that
// the checks can tell it from a type that embeds it and may override its methods.
func (p *Process) Report(s *consensus.Status) consensus.Node {
	s.Term = p.Term()
	s.Leader = p.Leader()
	s.Vote, s.Voted = p.Vote()
	s.First = p.First()
	s.Last = p.Last()
	s.Stable = p.Stable()
	s.Committed = p.Committed()
	s.Applied = p.Applied()
	s.Configuration = (*consensus.Configuration)(&p.members().config)
	return p
}

// hashData returns a hash of an entry's data, which the invariant checks use to compare logs. It is 0 for an empty
// entry, and for a command of the user's StateMachine, which Process.Entry hashes on demand.
func hashData(data any) uint64 {
	switch d := data.(type) {
	case kv.Command:
		return d.Hash()
	case Configuration:
		h := uint64(0)
		for _, s := range []set{setOf(d.Voters), setOf(d.Outgoing), setOf(d.Learners)} {
			h = (h ^ uint64(s)) * 0x9e3779b97f4a7c15 // Fibonacci hashing: 2^64 divided by the golden ratio
			h ^= h >> 32
		}
		return h
	}
	return 0
}

// Role returns the server's current role.
func (p *Process) Role() Role { return p.role }

// KnownLeader returns the leader of the current term as far as this server knows, or sim.Nobody.
func (p *Process) KnownLeader() sim.NodeID { return p.leader }

// Store returns the state machine, or nil in the lower layer of a [Server]. The caller must not modify it.
func (p *Process) Store() *kv.Store { return p.store }

// LoggedStore returns a copy of the state machine with the rest of the log applied, whether or not that is committed.
// It shows which writes the server still has after a restart.
func (p *Process) LoggedStore() *kv.Store {
	store := p.store.Clone()
	for i := p.applied + 1; i <= p.log.last(); i++ {
		if c, ok := p.log.at(i).Data.(kv.Command); ok {
			store.Apply(c)
		}
	}
	return store
}

// Stats returns the counters of the current incarnation.
func (p *Process) Stats() Stats { return p.stats }

// UnderWay returns the number of non-empty AppendEntries that this leader has in flight to a server, and whose entries
// have not reached that server's log yet.
func (p *Process) UnderWay(to *Process) int {
	n := 0
	if p.role == Leader && p.progress != nil {
		for _, last := range p.progress[to.id].inflight { // the index of each message's last entry
			if last > to.log.last() {
				n++
			}
		}
	}
	return n
}

// Badge returns the status that diagrams show: the role and the term.
func (p *Process) Badge() (role, text string) {
	return p.role.String(), termText(p.term)
}

// Inspect returns the state that the web page shows: the vote, the log, and the votes that a candidate has received.
func (p *Process) Inspect() sim.State {
	s := sim.State{Log: &sim.Log{
		First:  uint64(p.First()),
		Last:   uint64(p.Last()),
		Commit: uint64(p.commit),
		Entry:  p.inspectEntry,
	}}
	if p.vote != sim.Nobody {
		s.Fields = append(s.Fields, sim.Field{Name: "voted for", Value: p.vote})
	}
	if p.role == Candidate || p.role == PreCandidate {
		s.Fields = append(s.Fields, sim.Field{Name: "votes", Value: formatVoters(p.votes)})
	}
	return s
}

// inspectEntry returns the term of the log entry at index i, and a short text for its data.
func (p *Process) inspectEntry(i uint64) sim.LogEntry {
	e := p.log.at(Index(i))
	shown := sim.LogEntry{Term: uint64(e.Term), Text: "no-op"}
	switch d := e.Data.(type) {
	case kv.Command:
		shown.Text = d.Brief()
	case proposal:
		shown.Text = d.String()
	case Configuration:
		shown.Text = "members"
	}
	return shown
}

// formatVoters lists all servers in a set, since the web page draws a dot for each.
func formatVoters(s set) string {
	if s == 0 {
		return "none"
	}
	var names []string
	for _, id := range s.nodes() {
		names = append(names, id.String())
	}
	return strings.Join(names, ", ")
}

// FollowerIndexes returns the leader's nextIndex and matchIndex for another server, which the web page shows on request. ok is false
// unless this server is the leader and replicates to that server.
func (p *Process) FollowerIndexes(id sim.NodeID) (next, match uint64, ok bool) {
	if p.role != Leader || !p.peers.has(id) {
		return 0, 0, false
	}
	return uint64(p.progress[id].next), uint64(p.progress[id].match), true
}

var termText = prose.Tabulated(func(t Term) string { return "term " + decimal(t) })

// Clone returns an independent copy, for a fork of the simulation. It copies the store and every slice that a handler
// modifies in place. Log entries, messages and snapshots are immutable, so the copies share them.
func (p *Process) Clone() sim.Process {
	c := *p
	c.log = p.log.clone()
	c.configs = slices.Clone(p.configs)
	c.early = slices.Clone(p.early)
	c.incoming.early = slices.Clone(p.incoming.early)
	c.followerReads = p.followerReads.clone()
	c.reads = p.reads.clone()
	c.progress = slices.Clone(p.progress)
	for i := range c.progress {
		c.progress[i].inflight = slices.Clone(c.progress[i].inflight)
	}
	c.disk.flight = slices.Clone(p.disk.flight)
	c.disk.promises = slices.Clone(p.disk.promises)
	if p.store != nil {
		c.store = p.store.Clone()
	}
	return &c
}

// ReplicaGroup implements sim.GroupMember. Servers with the same Config.Voters form a group, whose number is the lowest
// node ID among those voters.
func (p *Process) ReplicaGroup() int {
	if len(p.cfg.Voters) == 0 {
		return 0
	}
	return int(slices.Min(p.cfg.Voters))
}
