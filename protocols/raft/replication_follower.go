package raft

import (
	"slices"

	"lightcone/sim"
)

// onAppendEntries accepts a leader's entries if they pass the consistency check. The reply says how far the logs agree,
// or where they might.
func (p *Process) onAppendEntries(env *sim.Env, from sim.NodeID, m AppendEntries) {
	if m.Term < p.term {
		p.promise(from, AppendEntriesReply{Term: p.term})
		return
	}
	p.hear(env, from, m.Term)
	if !p.fits(m) {
		p.promise(from, p.conflict(m))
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
	p.accept(env, m)
	if p.cfg.Bug == CommitNotClamped {
		last = max(last, p.log.last())
	}
	p.learnCommit(env, min(m.Commit, last))
}

// acknowledge sends a reply that the leader will rely on, once the state behind it is durable.
func (p *Process) acknowledge(env *sim.Env, to sim.NodeID, m Message) {
	if p.cfg.Bug == AckBeforeDurable {
		p.send(env, to, m)
		return
	}
	p.promise(to, m)
}

// hear records contact from the leader of a term.
func (p *Process) hear(env *sim.Env, leader sim.NodeID, term Term) {
	if term > p.term || p.role != Follower || p.leader != leader {
		p.follow(env, term, leader)
	}
	p.hearLeader(env)
	p.resetElectionTimer(env)
}

// fits is the consistency check: the log must contain the entry that precedes the new ones. Entries covered by a
// snapshot are committed, so they always match.
func (p *Process) fits(m AppendEntries) bool {
	if p.cfg.Bug == AppendWithoutCheck {
		return true
	}
	t, ok := p.log.term(m.PrevIndex)
	return m.PrevIndex < p.log.offset || ok && t == m.PrevTerm
}

// conflict builds a rejection with a hint about where the logs may agree.
func (p *Process) conflict(m AppendEntries) AppendEntriesReply {
	r := AppendEntriesReply{Term: p.term, Index: m.PrevIndex, ConflictIndex: p.log.last() + 1, Contact: m.Contact}
	if t, ok := p.log.term(m.PrevIndex); ok {
		r.ConflictTerm, r.ConflictIndex = t, p.log.firstOfTerm(m.PrevIndex)
	}
	return r
}

// accept stores the entries. Entries that the log already has are kept, because the message may be old and later
// entries may have arrived since. A conflicting entry truncates the log.
func (p *Process) accept(env *sim.Env, m AppendEntries) {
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
	p.disk.forget(from)
	if p.cfg.Bug != ConfigurationKept {
		p.unconfigure(from)
	}
}

// append adds entries at the end of the log.
func (p *Process) append(from Index, entries []Entry) {
	p.log.append(entries...)
	p.logChanged(from)
	for i := range entries {
		if c, ok := entries[i].Data.(Configuration); ok {
			p.configure(from+Index(i), c)
		}
	}
}
