package sim

// settleWrites resolves the writes in flight during a crash, and discards the writes that were only cached.
func (w *World) settleWrites(id NodeID) {
	st := &w.cold[id].store
	flight, cached := st.inFlight, st.cached
	st.inFlight = nil
	st.cached = nil
	// The next incarnation's writes must not queue behind writes that no longer exist
	// (TestWritesAfterACrashAreApartFromThoseBefore).
	st.lastDurableAt = w.now
	w.dropStalled(st)
	// The process was told that these writes were durable, so the node has lost data.
	for _, x := range cached {
		st.damaged = true
		if x.torn {
			w.applyTorn(id, &x)
		}
		w.recordEvent(Event{Kind: WriteLost, Node: id, Text: x.key, Value: x.value, Link: x.link, Fate: x.fate()})
	}
	// Each write in flight has its own fate, so a crash can keep a later write and lose an earlier one.
	for _, x := range flight {
		switch fate := w.fateOf(id, &x); fate {
		case WriteKept:
			w.checkWritten(id, x.key, x.value, x.seal)
			st.data.put(x.key, x.value, x.seal)
			w.recordEvent(Event{Kind: Durable, Node: id, Text: x.key, Value: x.value, Link: x.link})
		case WriteTorn:
			w.applyTorn(id, &x)
			fallthrough
		default:
			w.recordEvent(Event{Kind: WriteLost, Node: id, Text: x.key, Value: x.value, Link: x.link, Fate: fate})
		}
	}
}

// fateOf returns what a crash does to a write in flight.
func (w *World) fateOf(id NodeID, x *write) WriteFate {
	switch {
	case x.blocked || w.disk == nil: // the disk was full, so the write never began, or there is no model to ask
		return WriteGone
	case len(w.faults.conditions) > 0 && w.tearsWrite(id, x):
		return WriteTorn
	}
	r := w.fateRand(id, x)
	return w.disk.Fate(id, x.key, x.value, &r)
}

// fateRand returns the random stream for a write's outcome in a crash. It is separate from the stream for the write's
// latency. A crash mostly catches slow writes, so with one stream their fates would be biased
// (TestAWritesFateIsDrawnApartFromItsLatency).
func (w *World) fateRand(id NodeID, x *write) Rand {
	r := w.writeRand(id, x.number)
	return NewRand(r.key, 1)
}

// applyTorn leaves part of a write on the disk.
func (w *World) applyTorn(id NodeID, x *write) {
	r := w.fateRand(id, x)
	if !x.torn && w.disk != nil {
		w.disk.Fate(id, x.key, x.value, &r) // skip the draws that decided the write's fate
	}
	torn := Torn{Have: tear(x.value, &r)}
	w.cold[id].store.data.put(x.key, torn, w.seal(torn))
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
