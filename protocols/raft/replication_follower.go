package raft

import (
	"slices"

	"lightcone/sim"
)

// onAppendEntries accepts a leader's entries if they pass the consistency check. The reply says how far the logs agree,
// or where they might.
func (p *Process) onAppendEntries(env *sim.Env, from sim.NodeID, m AppendEntries) {
	if m.Term < p.term {
		p.sendWhenDurable(from, AppendEntriesReply{Term: p.term})
		return
	}
	p.followLeader(env, from, m.Term)
	if !p.logMatches(m) {
		p.sendWhenDurable(from, p.rejection(m))
		p.keepEarly(m)
		return
	}
	p.appendEntries(env, m)
	matched := max(m.last(), p.appendEarly(env))
	p.acknowledge(env, from, AppendEntriesReply{Term: p.term, Success: true, Index: matched, Contact: m.Contact})
}

// appendEntries stores a message from the current leader that has passed the consistency check.
func (p *Process) appendEntries(env *sim.Env, m AppendEntries) {
	if len(m.Entries) > 0 {
		p.stats.Replication++
	}
	last := m.last()
	p.storeEntries(env, m)
	if p.cfg.Bug == CommitNotClamped {
		last = max(last, p.log.last())
	}
	p.commitTo(env, min(m.Commit, last))
}

// acknowledge sends a reply that the leader will rely on, once the state behind it is durable.
func (p *Process) acknowledge(env *sim.Env, to sim.NodeID, m Message) {
	if p.cfg.Bug == AckBeforeDurable {
		p.send(env, to, m)
		return
	}
	p.sendWhenDurable(to, m)
}

// followLeader records contact from the leader of a term.
func (p *Process) followLeader(env *sim.Env, leader sim.NodeID, term Term) {
	if term > p.term || p.role != Follower || p.leader != leader {
		p.becomeFollower(env, term, leader)
	}
	p.recordLeaderContact(env)
	p.resetElectionTimer(env)
}

// logMatches is the consistency check: the log must contain the entry that precedes the new ones. Entries covered by a
// snapshot are committed, so they always match.
func (p *Process) logMatches(m AppendEntries) bool {
	if p.cfg.Bug == AppendWithoutCheck {
		return true
	}
	if m.PrevIndex < p.log.offset {
		return true
	}
	t, ok := p.log.term(m.PrevIndex)
	return ok && t == m.PrevTerm
}

// rejection returns the reply to an AppendEntries that failed the consistency check. Its hint lets the leader skip a
// whole term of conflicting entries at a time (§3.5).
func (p *Process) rejection(m AppendEntries) AppendEntriesReply {
	r := AppendEntriesReply{Term: p.term, Index: m.PrevIndex, Contact: m.Contact}
	if t, ok := p.log.term(m.PrevIndex); ok {
		r.ConflictTerm = t
		r.ConflictIndex = p.log.firstOfTerm(m.PrevIndex)
	} else {
		r.ConflictIndex = p.log.last() + 1 // the log is too short
	}
	return r
}

// storeEntries stores the entries. Entries that the log already has are kept, because the message may be old and later
// entries may have arrived since. A conflicting entry truncates the log.
func (p *Process) storeEntries(env *sim.Env, m AppendEntries) {
	from := m.PrevIndex + 1
	if p.cfg.Bug == AppendWithoutCheck {
		from = min(from, p.log.last()+1)
	}
	if p.cfg.Bug == TruncateAlways {
		if from > p.log.offset {
			p.truncate(from)
		}
	}
	for i, e := range m.Entries {
		at := from + Index(i)
		if at <= p.log.offset {
			continue
		}
		if t, ok := p.log.term(at); ok && t == e.Term {
			continue
		}
		var leftover []Entry
		if p.cfg.Bug == SuffixCutLate {
			leftover = p.log.slice(from+Index(len(m.Entries)), p.log.last())
		}
		p.noteOverwritten(env, at)
		p.truncate(at)
		p.append(at, m.Entries[i:])
		if len(leftover) > 0 {
			p.writeRecord(env, at, slices.Concat(m.Entries[i:], leftover))
		}
		return
	}
}

// truncate drops the log from an index on.
func (p *Process) truncate(from Index) {
	if from > p.log.last() {
		return
	}
	p.log.truncate(from)
	p.logChanged(from)
	p.disk.truncate(from)
	if p.cfg.Bug != ConfigurationKept {
		p.rollBackConfiguration(from)
	}
}

// append adds entries at the end of the log.
func (p *Process) append(from Index, entries []Entry) {
	p.log.append(entries...)
	p.logChanged(from)
	for i := range entries {
		if c, ok := entries[i].Data.(Configuration); ok {
			p.activateConfiguration(from+Index(i), c)
		}
	}
}
