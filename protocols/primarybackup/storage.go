package primarybackup

import (
	"strconv"

	"lightcone/internal/text/prose"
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
// promise. A crash still destroys it if this many writes are in flight and all of them tear.
const slotCount = 16

// snapshotSlots is the number of keys between which snapshots alternate.
const snapshotSlots = 2

// slotKey returns the disk key for write number count of a value that rotates through size keys.
func slotKey(name string, count, size uint64) string {
	return name + strconv.FormatUint(count%size, 10)
}

const logPrefix = "log "

// logKey returns the disk key of the log entry at index i. Every replica of every run needs the first keys.
var logKey = prose.TabulatedBelow(4096, formatLogKey)

func formatLogKey(i uint64) string {
	key := append(make([]byte, 0, 32), logPrefix...) // on the stack, so only the result is allocated
	return string(strconv.AppendUint(key, i, 10))
}

// deleteRecord removes the log entry at index i from the disk.
func deleteRecord(env *sim.Env, i uint64) { env.Persist(logKey(i), nil) }

// promise promises not to take part in views before n.
func (p *Replica) promise(env *sim.Env, n Number) {
	p.promised = n
	p.persistPromise(env)
}

// repeatPromise makes the handler's later messages wait until the current promise is durable. Its first write may still
// be in flight, and a crash could undo a promise that a reply has already given (TestAPromiseGivenAgainIsDurable).
//
// Writes finish in order, so waiting for any later write is enough. That write has a key of its own, which nobody reads.
// On a stalled disk, copies of the promise would soon be in flight on all of its keys, and a crash could tear them all
// (TestRepeatedSealsKeepTheDurablePromise).
func (p *Replica) repeatPromise(env *sim.Env) { env.Persist("repeated promise", p.promised) }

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
		deleteRecord(env, j)
	}
	p.log.truncate(i)
	p.durable = min(p.durable, i-1)
	p.matched = min(p.matched, i-1)
	p.commit = min(p.commit, i-1)
	p.lowerPeerIndexes(i) // matters only if this replica is an unfenced primary
	if p.applied >= i {   // the store has applied entries that are now gone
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
	p.restorePromise(env)
	p.restoreSnapshot(env)
	p.restoreLog(env)
	// The store lacks the entries after the snapshot, so it serves no stale reads until a primary says which are
	// committed.
	p.isRestoring = p.cfg.Reads == Stale && p.applied < p.log.last()
}

// restorePromise recovers the promise, and the view, that were written last. It skips keys that are missing or torn.
func (p *Replica) restorePromise(env *sim.Env) {
	for i := range uint64(slotCount) {
		v, _ := env.Recall(slotKey("promise ", i, slotCount))
		if stored, ok := v.(promise); ok && stored.Count > p.promises {
			p.promises = stored.Count
			p.promised = stored.Number
			p.view = stored.View
		}
	}
}

// restoreSnapshot resets the log and the store to the snapshot that was written last. It skips keys that are missing or
// torn. Without any snapshot on disk, the empty one that Init made stays.
func (p *Replica) restoreSnapshot(env *sim.Env) {
	for i := range uint64(snapshotSlots) {
		v, _ := env.Recall(slotKey("snapshot ", i, snapshotSlots))
		if stored, ok := v.(saved); ok && stored.Count > p.snapshots {
			p.snapshots = stored.Count
			p.snapshot = stored.Snapshot
		}
	}
	p.log = logAfter(p.snapshot)
	p.store = p.snapshot.Store.Clone()
	p.applied = p.log.base.Index
	p.commit = p.log.base.Index
}

// restoreLog recovers the entries that follow the snapshot. The log ends at the first record that is missing, torn, or
// left over from an older log. The entries are not applied, since the disk does not say which are committed.
func (p *Replica) restoreLog(env *sim.Env) {
	for {
		v, _ := env.Recall(logKey(p.log.last() + 1))
		r, ok := v.(record)
		if !ok {
			break
		}
		// A record names the view of the entry before it, and views never decrease along a log.
		if r.Prev != p.log.end().View || r.Entry.View < r.Prev {
			break
		}
		p.log.append(r.Entry)
	}
	p.durable = p.log.last()
	p.oldest = p.log.base.Index + 1 // the first record that a later snapshot makes obsolete
}
