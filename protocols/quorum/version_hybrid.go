package quorum

import "lightcone/sim"

// hybrid is a hybrid logical clock (Kulkarni, Demirbas, Madappa, Avva, Leone, OPODIS 2014). Its stamps follow the wall
// clock and exceed every stamp that the server has seen, even if the wall clock is behind. Message receipts are not
// stamped, because nothing would read those stamps.
type hybrid struct {
	last Stamp // zero until the first stamp, which may be earlier: a wall clock can be negative
}

// isUnused reports whether the clock has neither issued nor seen a stamp.
func (h *hybrid) isUnused() bool { return h.last == Stamp{} }

// observe advances the clock to a stamp, if that stamp is later.
func (h *hybrid) observe(s Stamp) {
	if h.isUnused() || s.compare(h.last) > 0 {
		h.last = s
	}
}

// next returns a stamp greater than all so far, given the wall clock reading.
func (h *hybrid) next(wall sim.Local, writer sim.NodeID) Stamp {
	s := Stamp{Time: wall, Writer: writer}
	// The wall clock has not passed the latest stamp, so the logical counter orders this one (TestHybridClock).
	if !h.isUnused() && wall <= h.last.Time {
		s = Stamp{Time: h.last.Time, Count: h.last.Count + 1, Writer: writer}
	}
	if s.Time == 0 { // the zero Stamp stands for no stamp
		s.Count = max(s.Count, 1)
	}
	h.last = s
	return s
}
