package raft

import (
	"fmt"

	"lightcone/protocols/kv"
	"lightcone/sim"
)

// Log compaction (chapter 5): snapshots of the state machine (§5.1), and InstallSnapshot for followers that need
// discarded entries (figure 5.3).

// snapshot is the state after the entries up to Index, with the sessions and the configuration.
type snapshot struct {
	Index  Index
	Term   Term
	Config Configuration
	Data   string // kv.Store.Encode
}

// A server records a SnapshotTaken note when it takes a snapshot, and a SnapshotInstalled note when it installs one
// from the leader.
type (
	SnapshotTaken     struct{ Index Index }
	SnapshotInstalled struct{ Index Index }
)

// incoming is a snapshot that arrives in chunks.
type incoming struct {
	term  Term // term of the sending leader
	index Index
	data  string // the chunks received so far
}

// maybeSnapshot takes a snapshot if enough entries have been applied since the previous one, and that one is durable.
func (p *Process) maybeSnapshot(env *sim.Env) {
	if p.cfg.SnapshotEvery == 0 || p.applied < p.disk.snapshot.Index+Index(p.cfg.SnapshotEvery) || p.disk.checking {
		return
	}
	term, _ := p.log.term(p.applied)
	s := snapshot{Index: p.applied, Term: term, Config: p.configAt(p.applied), Data: p.encodeStore()}
	p.compact(s)
	env.Note(SnapshotTaken{s.Index})
	var partial func(checkpoint) checkpoint
	if p.cfg.Bug == TailCopiedLate {
		partial = withoutTail
	}
	p.check(env, s, partial)
}

// withoutTail returns a checkpoint whose log ends at its snapshot.
func withoutTail(c checkpoint) checkpoint {
	c.Entries = c.Entries[:c.Snapshot.Index-c.Offset]
	return c
}

func (p *Process) encodeStore() string {
	if p.cfg.Bug == SessionsNotInSnapshot {
		return p.store.CloneWithoutSessions().Encode()
	}
	return p.store.Encode()
}

// compact discards the entries that a snapshot covers, except for the last few, which followers may still need.
func (p *Process) compact(s snapshot) {
	to := s.Index - min(s.Index, Index(p.cfg.SnapshotKeep))
	if to <= p.log.offset {
		return
	}
	term, _ := p.log.term(to)
	base := p.configAt(to)
	p.log.compact(to, term)
	p.configureFrom(base)
}

// resume resets the state machine to the latest snapshot. It is not yet known which later entries are committed.
func (p *Process) resume(base Configuration) {
	s := p.disk.snapshot
	p.commit, p.applied = s.Index, s.Index
	p.store = kv.NewStore(p.cfg.SessionExpiry)
	if s.Index > 0 {
		store, err := kv.Decode(s.Data)
		if err != nil {
			panic(fmt.Sprintf("raft: the snapshot of %v is unreadable: %v", s.Index, err))
		}
		p.store = store
	}
	p.store.HashLazily()
	p.configureFrom(base)
}

// sendSnapshot sends a follower the next chunk of its transfer, starting a transfer of the latest snapshot if there is
// none. It sends nothing while a chunk is in flight.
func (p *Process) sendSnapshot(env *sim.Env, to sim.NodeID) (sent bool) {
	pr := &p.progress[to]
	if pr.flow != snapshotting {
		pr.probe(pr.next)
		pr.flow, pr.snapshot = snapshotting, p.disk.snapshot
	}
	if pr.waits {
		return false
	}
	pr.waits = true
	s := &pr.snapshot
	end := min(len(s.Data), pr.offset+p.cfg.SnapshotChunk)
	p.send(env, to, InstallSnapshot{
		Term: p.term, Index: s.Index, At: s.Term, Config: s.Config,
		Offset: pr.offset, Data: s.Data[pr.offset:end], Done: end == len(s.Data),
		Contact: p.contact(env),
	})
	return true
}

// onInstallSnapshot collects the chunks of a snapshot, and installs it.
func (p *Process) onInstallSnapshot(env *sim.Env, from sim.NodeID, m InstallSnapshot) {
	if m.Term < p.term {
		p.promise(from, InstallSnapshotReply{Term: p.term, Index: m.Index})
		return
	}
	p.hear(env, from, m.Term)
	in := &p.incoming
	reply := InstallSnapshotReply{Term: p.term, Index: m.Index, Contact: m.Contact}
	if in.term != m.Term || in.index != m.Index {
		*in = incoming{term: m.Term, index: m.Index}
	}
	switch {
	case m.Index <= p.commit && p.cfg.Bug != OldSnapshotInstalled:
		reply.Done = true
	case m.Offset != len(in.data): // a chunk was lost or duplicated
	case !m.Done:
		in.data += m.Data
	case p.disk.checking: // the previous checkpoint must be durable first; the leader will retry
	default:
		p.install(env, snapshot{m.Index, m.At, m.Config, in.data + m.Data})
		reply.Done = true
	}
	reply.Next = len(in.data)
	p.acknowledge(env, from, reply)
}

// install replaces the state with a snapshot. Later log entries are kept if the log matches the snapshot.
func (p *Process) install(env *sim.Env, s snapshot) {
	p.incoming = incoming{}
	if t, ok := p.log.term(s.Index); ok && (t == s.Term || p.cfg.Bug == StaleSuffixKept) && p.cfg.Bug != OldSnapshotInstalled {
		p.log.compact(s.Index, s.Term)
	} else {
		p.log = log{offset: s.Index, offsetTerm: s.Term}
		p.disk.forget(p.commit + 1)
	}
	var partial func(checkpoint) checkpoint
	if p.cfg.Bug == SnapshotDataWrittenLate {
		old := p.encodeStore()
		partial = func(c checkpoint) checkpoint {
			c.Snapshot.Data = old
			return c
		}
	}
	p.disk.snapshot = s
	p.resume(s.Config)
	env.Note(SnapshotInstalled{s.Index})
	p.check(env, s, partial)
	p.serveFollowerReads(env)
}

// mostRepeated limits how many chunks of one transfer are resent immediately after a reply that shows no progress. If
// every reply triggered a chunk, each duplicated message would cause all remaining chunks to be sent again, and those
// could be duplicated in turn.
const mostRepeated = 200

// onInstallSnapshotReply sends the next chunk, or resumes log replication.
func (p *Process) onInstallSnapshotReply(env *sim.Env, from sim.NodeID, m InstallSnapshotReply) {
	if !p.answered(env, from, m.Term, m.Contact) {
		return
	}
	pr := &p.progress[from]
	switch {
	case m.Done:
		p.onAccepted(env, pr, m.Index)
	case pr.flow != snapshotting || m.Index != pr.snapshot.Index || m.Next > len(pr.snapshot.Data):
	case m.Next > pr.offset:
		pr.offset, pr.waits = m.Next, false
	case pr.repeated < mostRepeated:
		pr.offset, pr.waits = m.Next, false
		pr.repeated++
	default:
		pr.offset = m.Next // for the next heartbeat
	}
	if p.role != Leader {
		return
	}
	p.replicate(env, from)
	p.confirmReads(env)
	p.pursueTransfer(env, from)
}
