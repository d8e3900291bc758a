package skew

import "lightcone/sim"

// maxKnotsPerNode bounds the memory of deferred changes. It also spreads the cost of a reading over that many changes
// of each clock.
const maxKnotsPerNode = 16

// deferred holds the changes of clocks since the last reading of all of them.
//
// If n clocks synchronize, reading all of them at each correction takes n² readings per round. A large world therefore
// reads only the clock that changes, and finds the highest and lowest errors at the next scheduled reading.
type deferred struct {
	curves []curve // by node; the first knot is a placeholder for the last reading
	knots  int     // in all curves, without the placeholders
}

func newDeferred(nodes int) *deferred {
	d := &deferred{curves: make([]curve, nodes)}
	for id := range d.curves {
		d.curves[id] = make(curve, 1, 2)
	}
	return d
}

func (d *deferred) isFull() bool { return d.knots >= maxKnotsPerNode*len(d.curves) }

// add records a change of a clock. Several changes at one instant make one jump.
func (d *deferred) add(id sim.NodeID, k knot) {
	c := d.curves[id]
	if last := len(c) - 1; last > 0 && c[last].at == k.at {
		c[last].after = k.after
		return
	}
	d.curves[id] = append(c, k)
	d.knots++
}

// take returns the envelopes of all clocks over a segment, and forgets the changes. The envelopes are valid until the
// next call of add.
func (d *deferred) take(s segment) (lowest, highest curve) {
	for id, c := range d.curves {
		c[0] = knot{s.from, s.start[id], s.start[id]}
		if last := &c[len(c)-1]; last.at == s.to {
			last.after = last.before // the jump belongs to the next segment
		} else {
			d.curves[id] = append(c, knot{s.to, s.end[id], s.end[id]})
		}
	}
	lowest = envelope(d.curves, -1)
	highest = envelope(d.curves, +1)
	for id, c := range d.curves {
		d.curves[id] = c[:1]
	}
	d.knots = 0
	return lowest, highest
}

// deferChange records that a clock is replaced with next, some time after the last reading.
func (w *Watch) deferChange(id sim.NodeID, next sim.WallClock, now sim.Time) {
	w.deferSlewEnd(id, now)
	w.deferred.add(id, knot{now, errorAt(w.clocks[id], now), errorAt(next, now)})
}

// deferSlewEnd records the end of a clock's slew, if it lies after the last reading and no later than until.
func (w *Watch) deferSlewEnd(id sim.NodeID, until sim.Time) {
	if !w.cfg.Slews {
		return
	}
	end := w.slewEnds[id]
	if end <= w.at || end > until {
		return
	}
	w.slewEnds[id] = 0
	w.markCorrected(id, end)
	if end < until { // the caller reads the clock at until
		e := errorAt(w.clocks[id], end)
		w.deferred.add(id, knot{end, e, e})
	}
}

// addDeferred records a segment in which the errors are linear only between the deferred changes.
func (w *Watch) addDeferred(s segment) {
	for id := range w.slewEnds {
		w.deferSlewEnd(sim.NodeID(id), s.to)
	}
	if w.deferred.knots == 0 && (w.synced <= s.from || w.synced >= s.to) {
		w.add(s)
		return
	}
	lowest, highest := w.deferred.take(s)
	previous := s.from
	inStep(lowest, highest.withKnotAt(w.synced), func(low, high knot, _, _ bool) {
		w.addPoint(point{low.at, low.before, high.before}, previous, nil)
		if low.at < s.to {
			w.addPoint(point{low.at, low.after, high.after}, low.at, nil)
		}
		previous = low.at
	})
}
