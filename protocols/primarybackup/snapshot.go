package primarybackup

import "lightcone/sim"

// snapshotTransfer is the state of a snapshot being sent to a server.
type snapshotTransfer struct {
	snapshot *Snapshot // nil if no transfer is in progress
	size     int
	offset   int // offset of the chunk sent last

	inFlight bool      // that chunk has been sent, and may still be on its way
	sent     sim.Local // when it was sent
}

// partial is a partly received snapshot.
type partial struct {
	at     Position
	offset int // bytes received
}

// discardableIndex returns the index up to which no server that responds needs the log. If compaction took the entries
// after a snapshot in transit, its receiver would need another snapshot, and under load would never catch up
// (TestOneSnapshotIsEnoughUnderLoad). Likewise, etcd does not compact its log while it sends a snapshot.
func (p *Replica) discardableIndex(env *sim.Env) uint64 {
	index := p.lastSendable()
	for id := p.cfg.firstReplica(); id < len(p.peers); id++ {
		if to := sim.NodeID(id); to == p.id || !p.isResponsive(env, to) {
			continue
		}
		q := &p.peers[id]
		if s := q.snapshotTransfer.snapshot; s != nil {
			index = min(index, s.At.Index) // it will continue after the snapshot in transit
		} else {
			index = min(index, q.match)
		}
	}
	return index
}

// sendChunk sends the next snapshot chunk. It starts a transfer if none is in progress, or if the entries after the
// snapshot were compacted while the receiver was silent.
func (p *Replica) sendChunk(env *sim.Env, to sim.NodeID) {
	transfer := &p.peers[to].snapshotTransfer
	if transfer.snapshot == nil || transfer.snapshot.At.Index < p.log.floor() {
		transfer.snapshot = p.snapshotToSend()
		transfer.size = transfer.snapshot.Store.Size()
		transfer.offset = 0
	}
	// If the receiver's own snapshot extends beyond this log, this one must replace it although it is earlier.
	c := Chunk{View: p.view, At: transfer.snapshot.At, Offset: transfer.offset, Replaces: p.peers[to].beyond}
	length := min(p.cfg.Chunk, transfer.size-transfer.offset)
	lagging := c.At.Index > p.lastSendable() // the snapshot covers entries that Config.Lag still withholds
	if lagging || !p.maySendChunk(env, to, length) {
		env.Send(to, c) // without data, the chunk is a heartbeat
		return
	}
	transfer.inFlight = true
	transfer.sent = env.Now()
	c.Length = length
	if c.Offset+c.Length == transfer.size {
		c.Snapshot = transfer.snapshot // the last chunk carries the content; the others only model its size
	}
	env.Send(to, c)
}

// maySendChunk reports whether a chunk of the given length may be sent now. A copy on every tick can be more than the link
// carries, so a chunk that is larger than a batch of entries goes only to a server that responds, and is repeated only
// after the timeout.
func (p *Replica) maySendChunk(env *sim.Env, to sim.NodeID, length int) bool {
	transfer := &p.peers[to].snapshotTransfer
	if !p.cfg.exceedsBatch(length) {
		return !p.onlyProbes(env, to) // a small chunk is cheap, unless silent servers are to get only heartbeats
	}
	if !p.isResponsive(env, to) {
		return false
	}
	return !transfer.inFlight || env.Now().Sub(transfer.sent) > p.cfg.Timeout
}

// exceedsBatch reports whether a message of this size is larger than a full batch of empty entries.
func (c *Config) exceedsBatch(bytes int) bool { return bytes > c.Batch*entryOverhead }

// keepsTransfer reports whether a snapshot transfer continues although its receiver has confirmed entries up to match.
// It does if the receiver still needs the snapshot, and the snapshot is large. A server that was paused confirms many
// old entries at once, and starting a large snapshot again for each would fill the link
// (TestResumedBackupGetsItsSnapshotOnce).
func (p *Replica) keepsTransfer(q *peer, match uint64) bool {
	transfer := &q.snapshotTransfer
	isNeeded := transfer.snapshot != nil && match < transfer.snapshot.At.Index && q.next <= p.log.floor()
	return isNeeded && p.cfg.exceedsBatch(transfer.size)
}

// snapshotToSend returns the snapshot for other servers. It must include the sessions, or a retried operation would
// take effect again after a failover (the planted bug NoSessionsInTransfer).
func (p *Replica) snapshotToSend() *Snapshot {
	if p.cfg.Bug != NoSessionsInTransfer {
		return p.snapshot
	}
	s := *p.snapshot
	s.Store = s.Store.CloneWithoutSessions()
	return &s
}

// onChunked handles a server's request for the snapshot chunk at m.Offset. A request for the chunk that was sent last
// is not answered here, since a later tick resends that chunk if need be.
func (p *Replica) onChunked(env *sim.Env, from sim.NodeID, m Chunked) {
	q := p.recordReply(env, from, m.Number)
	if q == nil {
		return
	}
	transfer := &q.snapshotTransfer
	isCurrent := transfer.snapshot != nil && transfer.snapshot.At.Index == m.Index
	if !isCurrent || m.Offset >= transfer.size {
		return
	}
	q.moved = true // the transfer counts as progress, so the next tick does not interrupt it
	if m.Offset != transfer.offset {
		transfer.offset = m.Offset
		transfer.inFlight = false
		p.sendChunk(env, from)
	}
}

// onChunk collects the chunks of a snapshot in order, and installs the snapshot when it is complete. Until then it
// replies with the offset that it needs next.
func (p *Replica) onChunk(env *sim.Env, from sim.NodeID, m Chunk) {
	// A chunk is ignored while a snapshot is being written (saving), since a second write in flight could destroy the only
	// durable snapshot. A spare with a stalled disk ignores it too.
	if !p.acceptView(env, from, m.View) || p.saving || p.ignoresView(m.View) {
		return
	}
	// The replica's own snapshot extends beyond the sender's log, so it needs a new snapshot (restart), even an earlier
	// one. That request is outdated if its own snapshot, or an entry after the sender's, is known to match by now.
	matchesOnlyAPrefix := p.matched <= m.At.Index && m.At.Index < p.log.base.Index
	if m.Replaces && (p.matched == 0 || matchesOnlyAPrefix) {
		p.restart = true
	}
	// The replica already has what the snapshot covers. Installing it would drop later entries that the replica may have
	// confirmed. A longer log alone is no evidence, since a former primary's may hold other entries.
	if !p.needsNewSnapshot() && p.log.includes(m.At) {
		p.matched = max(p.matched, m.At.Index)
		p.sendAppended(env)
		return
	}
	if p.partial.at != m.At { // the chunks so far belong to another snapshot
		p.partial = partial{at: m.At}
	}
	if m.Offset == p.partial.offset {
		p.partial.offset += m.Length
		if m.Snapshot != nil { // the last chunk
			p.installSnapshot(env, m.Snapshot)
			return
		}
	}
	env.Send(from, Chunked{m.View.Number, m.At.Index, p.partial.offset})
}

// installSnapshot replaces the log and the store. The old log's records are deleted only once the snapshot is durable, since
// until then they may be the server's only copy of entries that it acknowledged.
func (p *Replica) installSnapshot(env *sim.Env, s *Snapshot) {
	oldLast := p.log.last()
	p.log = logAfter(s)
	p.store = s.Store.Clone()
	p.applied = s.At.Index
	p.commit = s.At.Index
	p.matched = s.At.Index
	p.durable = 0                      // until the snapshot is on disk
	p.partial = partial{}              // the transfer is complete
	p.restart = false                  // any conflicting snapshot is gone
	p.isRestoring = false              // the store may serve stale reads
	p.lowerPeerIndexes(s.At.Index + 1) // matters only if this replica is an unfenced primary
	p.counts.Transfers++
	p.persistSnapshot(env, s)
	for i := oldLast; i > s.At.Index; i-- { // onSnapshotted deletes the earlier records
		deleteRecord(env, i)
	}
}

// compact replaces the applied part of the log with a snapshot, once Config.Compact entries have been applied since the
// last snapshot and no snapshot write is in flight.
func (p *Replica) compact(env *sim.Env) {
	sinceSnapshot := p.applied - p.log.base.Index
	if p.cfg.Compact == 0 || p.saving || sinceSnapshot < uint64(p.cfg.Compact) {
		return
	}
	s := p.log.snapshot(p.applied, p.store.Clone())
	p.log.compact(s, p.discardableIndex(env))
	p.persistSnapshot(env, s)
}

// persistSnapshot writes the snapshot with which the log now starts. The records that it covers are deleted once it is
// durable. Snapshots alternate between two disk keys, so that a torn write leaves the previous one. Only one write may
// therefore be in flight (saving).
func (p *Replica) persistSnapshot(env *sim.Env, s *Snapshot) {
	p.snapshot = s
	p.saving = true
	p.snapshots++
	env.Persist(slotKey("snapshot ", p.snapshots, snapshotSlots), saved{p.snapshots, s})
	env.Send(env.ID(), snapshotted{s.At})
}

// saved is a snapshot on disk. Of the two, the one with the higher Count is the latest.
type saved struct {
	Count    uint64
	Snapshot *Snapshot
}

// onSnapshotted handles the end of a snapshot write. Only now may the log records that the snapshot covers be deleted
// from the disk.
func (p *Replica) onSnapshotted(env *sim.Env, m snapshotted) {
	p.saving = false
	p.durable = max(p.durable, m.at.Index)
	for ; p.oldest <= m.at.Index; p.oldest++ { // oldest is the first record that may still be on disk
		deleteRecord(env, p.oldest)
	}
	p.afterWrite(env)
}
