package sim

// retimeSyncs must be called when the slowdown of a node's disk changes. On a disk that does one sync at a time, a sync
// takes the slowdown that holds when it begins, so the queued syncs and the messages that wait for them get new times.
// Otherwise a brief fault would stay with all writes that queued up during it (TestSlowDiskEndsWithItsFault).
func (w *World) retimeSyncs(id NodeID) {
	store := &w.extras[id].store
	if w.syncMode() == SyncParallel || len(store.inFlight) == 0 {
		return
	}
	entries := w.diskQueue(id)
	newTimes := w.planSyncs(store, entries)
	for _, k := range entries {
		if due, isMoved := newTimes[Time(k.time)]; isMoved {
			w.moveDiskEvent(k.slot(), due)
		}
	}
	if w.net.fifo != nil {
		w.net.fifo.moveBarriers(id, newTimes)
	}
}

// planSyncs maps the end of each sync that has not begun to its end at the disk's present speed. entries is the node's
// diskQueue.
func (w *World) planSyncs(store *storage, entries []key) map[Time]Time {
	newTimes := map[Time]Time{}
	plannedEnd := Never // of the previous sync; the writes of one sync have the same end
	for _, k := range entries {
		s := &w.pending.slots[k.slot()]
		if s.kind != slotWriteDone || Time(k.time) == plannedEnd {
			continue
		}
		hasBegun := plannedEnd == Never // only the first sync has
		plannedEnd = Time(k.time)
		if hasBegun {
			store.lastDurableAt = plannedEnd
			continue
		}
		latency := store.findInFlight(s.writeNumber()).latency
		store.syncStart = store.lastDurableAt
		store.lastDurableAt = store.syncStart.Add(store.slowed(latency))
		newTimes[plannedEnd] = store.lastDurableAt
	}
	return newTimes
}

// moveDiskEvent gives a new time to the completion of a write, or the unsent message, in slot i. A radix heap cannot move
// an entry, so the event gets a new slot. The old one becomes a canceled timer, which discardStale removes.
func (w *World) moveDiskEvent(i uint32, due Time) {
	moved := w.allocSlot()
	w.pending.slots[moved] = w.pending.slots[i]
	if w.cfg.Strict {
		w.pending.checksums[moved] = w.pending.checksums[i]
	}
	w.pending.queue.push(key{uint64(due), w.nextRank(moved)})
	w.pending.slots[i] = slot{kind: slotDeadTimer, queueRefs: 1}
}
