package raft

import (
	"slices"

	"lightcone/sim"
)

// InstallSnapshot (figure 5.3), for followers that need entries that the leader has discarded.
//
// The leader sends a window of chunks at a time. Its heartbeat is an empty chunk, whose reply reveals any lost ones.
// Meanwhile the log grows, and the leader takes further snapshots. If it compacted the log too, the follower would need
// the next snapshot as soon as it had this one. So the leader keeps what that follower lacks, as etcd's server does,
// until the follower stops responding.

// outgoing is a snapshot that the leader is sending to a follower. Invariant: received <= sent <= len(Data).
type outgoing struct {
	snapshot
	received  int    // the bytes that the follower has, without a gap
	sent      int    // the offset of the next chunk
	lastRound uint64 // the round in which the latest chunk was sent
}

// beginSnapshotTransfer makes the latest snapshot the one that a follower gets.
func (p *Process) beginSnapshotTransfer(pr *progress) {
	pr.probe(pr.next) // forgets the messages in flight
	pr.flow = snapshotting
	pr.transfer = outgoing{snapshot: p.disk.snapshot}
}

// holdLog protects the entries that a follower lacks from compaction, for the longest election timeout. That time is
// counted in heartbeats, so that a server without leases need not read its clock.
//
// A follower answers nothing while it writes a snapshot. With a slow disk, it could outlast every hold, and need one
// snapshot after another. So each wasted snapshot doubles the hold.
func (p *Process) holdLog(pr *progress) {
	const maxDoublings = 8 // bounds the log that is kept for a follower that never returns
	heartbeats := 1 + int(p.cfg.ElectionMax/p.cfg.Heartbeat)
	pr.holdsLog = heartbeats << min(pr.wastedSnapshots, maxDoublings)
}

// expireLogHolds runs at each heartbeat. The leader keeps log entries for a follower that catches up from a snapshot, for
// holdsLog more heartbeats after its last reply. When that count runs out, the follower has fallen silent, and the
// entries are discarded.
func (p *Process) expireLogHolds() {
	for id := range p.progress {
		pr := &p.progress[id]
		if pr.holdsLog == 0 {
			continue
		}
		pr.holdsLog--
		if pr.holdsLog == 0 {
			p.compact(p.disk.snapshot)
		}
	}
}

// sendSnapshot sends a follower chunks until the window is full, and reports whether it sent any.
func (p *Process) sendSnapshot(env *sim.Env, to sim.NodeID) (sent bool) {
	pr := &p.progress[to]
	if pr.flow != snapshotting {
		p.beginSnapshotTransfer(pr)
	}
	transfer := &pr.transfer
	for transfer.sent < len(transfer.Data) {
		chunksInFlight := (transfer.sent - transfer.received) / p.cfg.SnapshotChunk
		if chunksInFlight >= p.cfg.Window {
			break
		}
		p.sendChunk(env, to, min(p.cfg.SnapshotChunk, len(transfer.Data)-transfer.sent))
		transfer.lastRound = p.round // a reply to a later heartbeat round reveals lost chunks
		sent = true
	}
	return sent
}

// sendChunk sends a follower the next bytes of its snapshot. A chunk of size 0 is a heartbeat.
func (p *Process) sendChunk(env *sim.Env, to sim.NodeID, size int) {
	transfer := &p.progress[to].transfer
	end := transfer.sent + size
	p.send(env, to, InstallSnapshot{
		Term:    p.term,
		Index:   transfer.Index, // lastIncludedIndex
		At:      transfer.Term,  // lastIncludedTerm
		Config:  transfer.Config,
		Offset:  transfer.sent,
		Data:    transfer.Data[transfer.sent:end],
		Done:    size > 0 && end == len(transfer.Data),
		Contact: p.contact(env),
	})
	transfer.sent = end
}

// onInstallSnapshotReply records how many bytes of the snapshot a follower has (m.Next). It then sends further chunks,
// or resumes log replication once the follower has the whole snapshot. Like any reply, this one may also confirm the
// leadership for pending reads, or let a leadership transfer proceed.
func (p *Process) onInstallSnapshotReply(env *sim.Env, from sim.NodeID, m InstallSnapshotReply) {
	if !p.recordReply(env, from, m.Term, m.Contact) {
		return
	}
	pr := &p.progress[from]
	if m.Done && pr.match < m.Index && m.Index < p.log.offset {
		pr.wastedSnapshots++
	}
	p.holdLog(pr) // the follower is alive, so keep the entries that follow its snapshot
	transfer := &pr.transfer
	if m.Index == transfer.Index && m.Next > transfer.received {
		p.recordAdvance(env, pr)
	}
	switch {
	case m.Done:
		p.onAccepted(env, pr, m.Index)
	case pr.flow != snapshotting || m.Index != transfer.Index || m.Next > len(transfer.Data):
		// The reply belongs to an earlier transfer.
	case transfer.Index < p.log.offset:
		// The follower was silent for so long that the log no longer continues this snapshot.
		p.beginSnapshotTransfer(pr)
	case m.Round > transfer.lastRound:
		// The follower answers a heartbeat that followed all chunks, so any chunk that it lacks was lost.
		transfer.received = m.Next
		transfer.sent = m.Next
	default:
		transfer.received = max(transfer.received, m.Next)
		transfer.sent = max(transfer.sent, m.Next)
	}
	if p.role != Leader {
		return // the leader committed its own removal
	}
	p.replicate(env, from)
	p.confirmReads(env)
	p.maybeSendTimeoutNow(env, from)
}

// incoming is a snapshot that arrives in chunks.
type incoming struct {
	term     Term // term of the sending leader
	index    Index
	data     string            // the chunks received so far, up to the first gap
	early    []InstallSnapshot // the chunks beyond that gap, by offset
	complete bool              // data ends with the last chunk
}

// add stores a chunk at its offset (figure 5.3, step 3). Chunks may arrive in any order: each waits in early until data
// reaches its offset.
func (in *incoming) add(chunk InstallSnapshot) {
	i := slices.IndexFunc(in.early, func(c InstallSnapshot) bool { return c.Offset >= chunk.Offset })
	if i < 0 {
		i = len(in.early)
	}
	in.early = slices.Insert(in.early, i, chunk)
	for len(in.early) > 0 && in.early[0].Offset <= len(in.data) {
		if next := in.early[0]; next.Offset == len(in.data) { // otherwise it is a duplicate
			in.data += next.Data
			in.complete = next.Done
		}
		in.early = in.early[1:]
	}
}

// onInstallSnapshot collects the chunks of a snapshot, and installs it once all have arrived (figure 5.3). The reply
// gives the offset of the first missing byte, and says whether this server now has everything that the snapshot covers.
func (p *Process) onInstallSnapshot(env *sim.Env, from sim.NodeID, m InstallSnapshot) {
	if m.Term < p.term {
		p.sendWhenDurable(from, InstallSnapshotReply{Term: p.term, Index: m.Index})
		return
	}
	p.followLeader(env, from, m.Term)
	in := &p.incoming
	if in.term != m.Term || in.index != m.Index { // a chunk of another snapshot: start over
		*in = incoming{term: m.Term, index: m.Index}
	}
	reply := InstallSnapshotReply{Term: p.term, Index: m.Index, Contact: m.Contact}
	// This server already has everything in a snapshot up to its commit index. Installing such a delayed snapshot would
	// undo later state (the planted bug OldSnapshotInstalled).
	reply.Done = m.Index <= p.commit
	if p.cfg.Bug == OldSnapshotInstalled {
		reply.Done = false
	}
	if !reply.Done && m.Data != "" { // an empty chunk is a heartbeat
		in.add(m)
	}
	// The previous checkpoint must be durable first. Otherwise the next heartbeat installs the snapshot.
	if !reply.Done && in.complete && !p.disk.isWritingCheckpoint() {
		p.installSnapshot(env, snapshot{Index: m.Index, Term: m.At, Config: m.Config, Data: in.data})
		reply.Done = true
	}
	reply.Next = len(in.data)
	p.acknowledge(env, from, reply)
}
