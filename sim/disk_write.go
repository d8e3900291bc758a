package sim

import (
	"fmt"
	"time"
)

// storage is a node's durable state and its writes in flight.
type storage struct {
	data          table
	inFlight      []write // in issue order, which is also the order in which they complete
	issued        uint64  // writes so far, across restarts, so that no two writes of a node have the same number
	lastDurableAt Time    // when the latest scheduled write becomes durable

	syncStart   Time   // on a SyncingDisk, when the sync that ends at lastDurableAt begins
	syncHandler uint64 // the number of the handler that asked for that sync

	factor  float64   // the slowdown factor from Slow and SlowDisk; 0 means 1
	full    bool      // the disk is full
	stalled []stalled // the writes and messages blocked by a full disk, in order
	cached  []write   // writes that were acknowledged but are not durable; the process sees them until it crashes
	backup  table
	damaged bool // see View.LostData
}

// write is one write in flight.
type write struct {
	number  uint64
	link    uint64 // its Persist record
	key     string
	value   any
	seal    seal // in strict mode, the seal of value
	blocked bool // blocked by a full disk
	torn    bool // for a cached write: a crash leaves it torn
}

// writeRand returns the random stream for the latency of a node's write with the given number.
func (w *World) writeRand(id NodeID, number uint64) Rand {
	return NewRand(w.cfg.Seed, forDisk, uint64(id), number)
}

// persist implements Env.Persist. It records the write and schedules its completion. Unless the write is durable at once,
// it also sets the handler's barrier, which delays the handler's later messages.
func (w *World) persist(e *Env, under string, value any) {
	st := &w.coldOf(e.id).store
	st.issued++
	w.totals.stats.Writes++
	sealed := w.seal(value)
	if w.cfg.Strict {
		w.totals.content.add(uint64(uint32(e.id)), sealed.hash, uint64(w.now))
	}
	w.recordDigest(Persist, e.id, 0)
	if w.wants(Persist) {
		w.notify(Event{Kind: Persist, Node: e.id, Text: under, Value: value})
	}
	x := write{number: st.issued, link: w.totals.records, key: under, value: value, seal: sealed, blocked: st.full}
	if st.full {
		st.inFlight = append(st.inFlight, x)
		st.stalled = append(st.stalled, stalled{write: st.issued})
		e.barrier = untilDiskHasSpace
		return
	}
	done := w.durableAt(e.id, &x)
	// A write without latency is durable at once, unless an earlier write is due at this instant too. It would overtake
	// that write without the second condition (TestReference).
	if done == w.now && len(st.inFlight) == 0 {
		w.commitWrite(e.id, &x)
		return
	}
	st.inFlight = append(st.inFlight, x)
	w.scheduleCompletion(e.id, x.number, done)
	// Without the barrier, a node could announce a vote or a promise and then lose it in a crash
	// (TestMessagesWaitForTheWriteBeforeThem).
	e.barrier = done
}

// durableAt returns when a write that starts now becomes durable. It never completes before an earlier write.
func (w *World) durableAt(id NodeID, x *write) Time {
	st := &w.cold[id].store
	if w.disk == nil {
		return w.now
	}
	w.step.rand = w.writeRand(id, x.number) // a local Rand would be heap-allocated for each write
	d := w.disk.Latency(w.now, id, x.key, x.value, &w.step.rand)
	if d < 0 {
		panic(misuse{fmt.Sprintf("the disk (%T) gave a write of %v a latency of %v, want 0 or more", w.disk, id, d)})
	}
	if st.factor > 1 && d > 0 {
		d = scaled(d, st.factor)
	}
	if disk, ok := w.disk.(SyncingDisk); ok && disk.Syncs() != SyncParallel {
		return w.queueSync(st, disk.Syncs(), d)
	}
	// completeWrite and awaitWrites rely on this order. Without the max, a fast write would overtake a slow one
	// (TestReference).
	return max(w.now.Add(d), st.lastDurableAt)
}

// queueSync returns when a write becomes durable on a disk that does one sync at a time. The write joins the last sync
// in the queue if it can, and otherwise adds one that takes d.
func (w *World) queueSync(st *storage, mode SyncMode, d time.Duration) Time {
	busy := st.lastDurableAt > w.now
	sameHandler := st.syncHandler == w.totals.handlers
	notBegun := st.syncStart > w.now
	if busy && (sameHandler || mode == SyncGroup && notBegun) {
		return st.lastDurableAt
	}
	st.syncStart = max(w.now, st.lastDurableAt)
	st.syncHandler = w.totals.handlers
	return st.syncStart.Add(d)
}

// scheduleCompletion queues the event at which a node's write with the given number becomes durable.
func (w *World) scheduleCompletion(id NodeID, number uint64, done Time) {
	w.cold[id].store.lastDurableAt = done
	i := w.allocSlot()
	s := &w.pending.slots[i]
	s.kind = slotDurable
	s.to = id
	s.words.A = number
	w.pending.queue.push(key{uint64(done), w.nextRank(i)})
}

// commitWrite completes a write, which becomes durable unless a disk fault loses or tears it.
func (w *World) commitWrite(id NodeID, x *write) {
	st := &w.cold[id].store
	if len(w.faults.conditions) == 0 || !w.fakesWrite(id, x) {
		if len(st.cached) > 0 {
			// An older write to this key that the disk only pretended to store is now overwritten. If it stayed in the
			// cache, it would hide this write (TestALaterWriteSavesALostOne).
			st.dropCached(x.key)
		}
		st.data.put(x.key, x.value, x.seal)
	}
	w.recordDigest(Durable, id, x.link)
	if w.wants(Durable) {
		w.notify(Event{Kind: Durable, Node: id, Text: x.key, Value: x.value, Link: x.link})
	}
}

// completeWrite handles the event of scheduleCompletion. It commits the node's oldest write in flight, unless a crash has
// already decided the outcome of the write with this number.
func (w *World) completeWrite(id NodeID, number uint64) {
	st := &w.cold[id].store
	// A crash settles the writes in flight, but leaves their completion events in the queue. Such an event must not
	// complete a write of the next incarnation early (TestWritesAfterACrashAreApartFromThoseBefore).
	if len(st.inFlight) == 0 || st.inFlight[0].number != number {
		return
	}
	x := st.inFlight[0]
	st.inFlight = append(st.inFlight[:0], st.inFlight[1:]...)
	w.checkWritten(id, x.key, x.value, x.seal)
	w.commitWrite(id, &x)
	w.checkProperties(id)
}

// recall implements Env.Recall. It searches from the newest data to the oldest: the handler's writes after its crash
// point, the writes in flight, the writes that a faulty disk has only cached, and the durable values. A nil value is a
// removed key.
func (w *World) recall(id NodeID, key string) (any, bool) {
	x := w.cold[id]
	if x == nil {
		return nil, false
	}
	for _, writes := range [...][]write{w.step.unwritten, x.store.inFlight} {
		for i := len(writes) - 1; i >= 0; i-- {
			if f := &writes[i]; f.key == key {
				return f.value, f.value != nil
			}
		}
	}
	if v, ok := x.store.cachedValue(key); ok {
		return v, v != nil
	}
	v, sealed := x.store.data.getSealed(key)
	w.checkWritten(id, key, v, sealed)
	return v, v != nil
}

// checkWritten verifies, in strict mode, that a persisted value has not been modified.
func (w *World) checkWritten(id NodeID, key string, value any, sealed seal) {
	if w.isModified(sealed) {
		w.blame(id)
		panic(misuse{fmt.Sprintf("the value that %v persisted under %q (%T) was changed afterwards: persisted values are immutable", id, key, value)})
	}
}

// durable implements View.Durable.
func (w *World) durable(id NodeID, key string) (any, bool) {
	if w.cold[id] == nil {
		return nil, false
	}
	return w.cold[id].store.data.get(key)
}
