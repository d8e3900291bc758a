package raft

import (
	"slices"

	"lightcone/sim"
)

// onAppendEntries accepts a leader's entries if they pass the consistency check. The reply says how far the logs agree,
// or where they might.
func (p *Process) onAppendEntries(env *sim.Env, from sim.NodeID, m AppendEntries) {
	// The sender has been deposed, and must not change this log (§3.3). The reply tells it the new term. It does not
	// echo m.Contact: if the sender has restarted and leads again, it could mistake the old round for a confirmation of
	// a read (TestReadIndexWantsAHeartbeatOfTheTerm fails if it does).
	if m.Term < p.term {
		p.sendWhenDurable(from, AppendEntriesReply{Term: p.term})
		return
	}
	p.followLeader(env, from, m.Term)
	if !p.logMatches(m) {
		p.sendWhenDurable(from, p.rejection(m))
		p.keepEarly(m) // if m has merely overtaken an earlier message, it can be used once that one arrives
		return
	}
	p.appendEntries(env, m)
	// Only the entries that this leader has sent are known to match. The log may go on with entries of an earlier
	// leader, so the reply must not report its end.
	lastEarly := p.appendEarly(env) // m may have filled the gap before messages that overtook it
	matched := max(m.last(), lastEarly)
	p.acknowledge(env, from, AppendEntriesReply{Term: p.term, Success: true, Index: matched, Contact: m.Contact})
}

// appendEntries stores the entries of a message that has passed the consistency check, and adopts the leader's commit
// index, capped at the message's last entry.
func (p *Process) appendEntries(env *sim.Env, m AppendEntries) {
	if len(m.Entries) > 0 {
		p.stats.Replication++ // counts the acknowledgment; those of heartbeats do not count
	}
	last := m.last()
	p.storeEntries(env, m)
	// The commit index is capped at the message's last entry. Any later entries in this log may differ from the
	// leader's, and must not be applied (figure 3.1, AppendEntries, step 5; the planted bug CommitNotClamped).
	if p.cfg.Bug == CommitNotClamped {
		last = max(last, p.log.last())
	}
	p.commitTo(env, min(m.Commit, last))
}

// acknowledge sends a reply to the leader once the entries or the snapshot behind it are durable. The leader commits on
// such replies, so a crash after an earlier reply could lose a committed entry (§3.8; the planted bug
// AckBeforeDurable).
func (p *Process) acknowledge(env *sim.Env, to sim.NodeID, m Message) {
	if p.cfg.Bug == AckBeforeDurable {
		p.send(env, to, m)
		return
	}
	p.sendWhenDurable(to, m)
}

// followLeader handles any message from the leader of term, which must not be below this server's term. The server
// becomes that leader's follower, and postpones its next election (§3.4).
func (p *Process) followLeader(env *sim.Env, leader sim.NodeID, term Term) {
	if term > p.term || p.role != Follower || p.leader != leader {
		p.becomeFollower(env, term, leader)
	}
	p.recordLeaderContact(env)
	p.resetElectionTimer(env)
}

// logMatches is the consistency check: the log must contain the entry that precedes the new ones. Entries covered by a
// snapshot are committed, so they always match.
//
// By induction, the two logs are then identical up to that entry. Without the check, logs could share an entry but
// differ before it (Log Matching, §3.5; the planted bug AppendWithoutCheck).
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

// storeEntries adds the entries of m to the log (figure 3.1, AppendEntries, steps 3 and 4). It skips those that the log
// already has. At the first that is missing or conflicts, it truncates the log and appends the rest.
//
// The log is truncated only on a conflict. The message may be a delayed one, and truncating after its last entry would
// drop later entries that this server has already acknowledged (the planted bug TruncateAlways).
func (p *Process) storeEntries(env *sim.Env, m AppendEntries) {
	from := m.PrevIndex + 1
	if p.cfg.Bug == AppendWithoutCheck {
		from = min(from, p.log.last()+1) // without the check, the entries may start beyond the end of the log
	}
	if p.cfg.Bug == TruncateAlways {
		if from > p.log.offset {
			p.truncate(from)
		}
	}
	for i, e := range m.Entries {
		at := from + Index(i)
		if at <= p.log.offset {
			continue // the snapshot covers this entry
		}
		if t, ok := p.log.term(at); ok && t == e.Term {
			continue
		}
		var leftover []Entry // the old entries beyond the message, which only the planted bug keeps on disk
		if p.cfg.Bug == SuffixCutLate {
			leftover = p.log.slice(from+Index(len(m.Entries)), p.log.last())
		}
		p.noteOverwritten(env, at)
		p.truncate(at)
		p.append(at, m.Entries[i:])
		if len(leftover) > 0 { // the bug puts them back on disk, although truncate has removed them from memory
			p.writeRecord(env, at, slices.Concat(m.Entries[i:], leftover))
		}
		return
	}
}

// truncate drops the log from an index on, together with any configurations in that part.
func (p *Process) truncate(from Index) {
	if from > p.log.last() {
		return
	}
	p.log.truncate(from)
	p.logChanged(from)
	// The entries that take these indexes next are not durable just because the dropped ones were.
	p.disk.truncate(from)
	// A configuration is in effect only while it is in the log. A server that kept a dropped one could count quorums
	// that overlap no others (§4.1; the planted bug ConfigurationKept).
	if p.cfg.Bug != ConfigurationKept {
		p.rollBackConfiguration(from)
	}
}

// append adds entries at the end of the log; from is the index that the first one gets. A configuration among them
// takes effect at once (§4.1).
func (p *Process) append(from Index, entries []Entry) {
	p.log.append(entries...)
	p.logChanged(from)
	for i := range entries {
		if c, ok := entries[i].Data.(Configuration); ok {
			p.activateConfiguration(from+Index(i), c)
		}
	}
}
