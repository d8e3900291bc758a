package sim

// settleWrites decides what a crash leaves on a node's disk. Each write in flight is kept, torn or lost. A write that a
// faulty disk had acknowledged, but only cached, is torn or lost. Messages that waited for the disk are never sent.
func (w *World) settleWrites(id NodeID) {
	store := &w.extras[id].store
	inFlight, cached := store.inFlight, store.onlyCached
	store.inFlight = nil
	store.onlyCached = nil
	// The next incarnation's writes must not queue behind writes that no longer exist
	// (TestWritesAfterACrashAreApartFromThoseBefore).
	store.lastDurableAt = w.now
	w.totals.stats.Unsent += store.unsent
	store.unsent = 0
	w.dropStalled(store)
	// The process was told that these writes were durable, so the node has lost data.
	for _, wr := range cached {
		store.lostData = true
		if wr.torn {
			w.applyTorn(id, &wr)
		}
		w.recordEvent(Event{Kind: WriteLost, Node: id, Text: wr.key, Value: wr.value, Link: wr.persistID, Fate: wr.fate()})
	}
	// Each write in flight has its own fate, so a crash can keep a later write and lose an earlier one.
	for _, wr := range inFlight {
		switch fate := w.fateOf(id, &wr); fate {
		case WriteKept:
			w.checkWritten(id, wr.key, wr.value, wr.checksum)
			store.data.put(wr.key, wr.value, wr.checksum)
			w.recordEvent(Event{Kind: Durable, Node: id, Text: wr.key, Value: wr.value, Link: wr.persistID})
		case WriteTorn:
			w.applyTorn(id, &wr)
			fallthrough // a torn write is reported as lost, with its fate
		default:
			w.recordEvent(Event{Kind: WriteLost, Node: id, Text: wr.key, Value: wr.value, Link: wr.persistID, Fate: fate})
		}
	}
}

// fateOf returns what a crash does to a write in flight. A write that a full disk has blocked is lost. For any other, an
// active TearWrites fault decides first, and otherwise the disk model does.
func (w *World) fateOf(id NodeID, wr *write) WriteFate {
	switch {
	case wr.blocked || w.disk == nil: // the disk was full, so the write never began, or there is no model to ask
		return WriteGone
	case len(w.faults.conditions) > 0 && w.tearsWrite(id, wr):
		return WriteTorn
	}
	r := w.fateRand(id, wr)
	return w.disk.Fate(id, wr.key, wr.value, &r)
}

// fateRand returns the random stream for a write's outcome in a crash. It is separate from the stream for the write's
// latency. A crash mostly catches slow writes, so with one stream their fates would be biased
// (TestAWritesFateIsDrawnApartFromItsLatency).
func (w *World) fateRand(id NodeID, wr *write) Rand {
	const forFate = 1
	latency := w.writeRand(id, wr.number)
	return NewRand(latency.key, forFate)
}

// applyTorn replaces the value under a write's key with a Torn, which holds a random part of the new value.
func (w *World) applyTorn(id NodeID, wr *write) {
	r := w.fateRand(id, wr)
	wasInFlight := !wr.torn // otherwise TearWrites had already marked it, when the disk acknowledged it
	if wasInFlight && w.disk != nil {
		w.disk.Fate(id, wr.key, wr.value, &r) // skip the model's draws, so that the tear is independent of them
	}
	torn := Torn{Have: tear(wr.value, &r)}
	w.extras[id].store.data.put(wr.key, torn, w.checksum(torn))
}

// tear returns the part of a value that a torn write leaves: a random prefix of a string or a byte slice, and nil for any
// other type.
func tear(v any, r *Rand) any {
	switch v := v.(type) {
	case string:
		return v[:r.IntN(len(v)+1)]
	case []byte:
		n := r.IntN(len(v) + 1)
		return v[:n:n]
	}
	return nil
}
