package primarybackup

import (
	"strconv"

	"lightcone/sim"
)

// A server's disk holds its promise, its snapshots, and one record per log entry. Promises and snapshots rotate through
// several keys, because a torn write destroys its key's previous value.
type (
	promise struct {
		Count  uint64 // the promise with the highest count is the latest
		Number Number
		View   View // the latest view that the server knew
	}
	record struct {
		Entry Entry
		Prev  Number // view of the previous entry; a record that does not match is left over from an older log
	}
)

// slotCount is the number of keys through which promises rotate, so that several torn writes cannot destroy the last durable
// promise.
const slotCount = 16

// slotKey returns the disk key for write number count of a value that rotates through size keys.
func slotKey(name string, count, size uint64) string {
	return name + strconv.FormatUint(count%size, 10)
}

const logPrefix = "log "

// logKey returns the disk key of the log entry at index i.
func logKey(i uint64) string { return logPrefix + strconv.FormatUint(i, 10) }

// promise promises not to take part in views before n.
func (p *Replica) promise(env *sim.Env, n Number) {
	p.promised = n
	p.persistPromise(env)
}

// persistPromise writes the promised view number and the current view. The handler's later messages wait for the write.
// A server that forgot its promise in a crash would confirm a replaced primary's entries again (the planted bug
// PromiseNotPersisted).
func (p *Replica) persistPromise(env *sim.Env) {
	p.promises++
	if p.cfg.Bug == PromiseNotPersisted {
		return
	}
	env.Persist(slotKey("promise ", p.promises, slotCount), promise{p.promises, p.promised, p.view})
}

// appendAndPersist appends entries to the log and starts to write them to disk.
func (p *Replica) appendAndPersist(env *sim.Env, entries ...Entry) {
	for _, e := range entries {
		prev := p.log.end().View
		p.log.append(e)
		env.Persist(logKey(p.log.last()), record{e, prev})
	}
}

// awaitDisk sends the replica a message that arrives when the entries that this handler wrote are durable.
func (p *Replica) awaitDisk(env *sim.Env) {
	env.Send(env.ID(), logged{p.log.end()})
}

// truncate removes the entries from index i on, last first, so that a crash in between leaves a shorter log.
func (p *Replica) truncate(env *sim.Env, i uint64) {
	for j := p.log.last(); j >= i; j-- {
		env.Persist(logKey(j), nil)
	}
	p.log.truncate(i)
	p.durable = min(p.durable, i-1)
	p.matched = min(p.matched, i-1)
	p.commit = min(p.commit, i-1)
	p.lowerPeerIndexes(i)
	if p.applied >= i { // the store has applied entries that are now gone
		p.rollBack()
	}
}

// rollBack rebuilds the store without the truncated entries. Only asynchronous replication, PromoteStale and bugs apply
// entries that are later removed.
func (p *Replica) rollBack() {
	p.store = p.snapshot.Store.Clone()
	p.applied = p.log.base.Index
	for p.applied < p.commit {
		p.applied++
		p.store.Apply(p.log.entry(p.applied).Command)
	}
}

// restore recovers the latest promise, the latest snapshot, and the log records that follow that snapshot.
func (p *Replica) restore(env *sim.Env) {
	for i := range uint64(slotCount) {
		v, _ := env.Recall(slotKey("promise ", i, slotCount))
		if k, ok := v.(promise); ok && k.Count > p.promises { // otherwise missing, or a sim.Torn
			p.promises = k.Count
			p.promised = k.Number
			p.view = k.View
		}
	}
	for i := range uint64(2) {
		v, _ := env.Recall(slotKey("snapshot ", i, 2))
		if k, ok := v.(saved); ok && k.Count > p.snapshots {
			p.snapshots = k.Count
			p.snapshot = k.Snapshot
		}
	}
	p.log = logAfter(p.snapshot)
	p.store = p.snapshot.Store.Clone()
	p.applied = p.log.base.Index
	p.commit = p.log.base.Index
	for {
		v, _ := env.Recall(logKey(p.log.last() + 1))
		r, ok := v.(record)
		// The log ends at the first record that is missing, torn, or left over from an older log.
		if !ok || r.Prev != p.log.end().View || r.Entry.View < r.Prev {
			break
		}
		p.log.append(r.Entry)
	}
	p.durable = p.log.last()
	p.oldest = p.log.base.Index + 1
	p.isRestoring = p.cfg.Reads == Stale && p.applied < p.log.last()
}
