package trace

import "lightcone/sim"

// placeCrosses moves the cross of each lost message next to its sender or its receiver. Between two other lanes, it would
// make those nodes look cut off.
func (l *layout) placeCrosses() {
	for i := range l.arrows {
		a := &l.arrows[i]
		gaps := float64(max(a.to-a.from, a.from-a.to))
		if !a.lost || gaps < 2 {
			continue
		}
		// The distance from the nearer lane, as a fraction of the whole way.
		distance := min(a.stop, 1-a.stop) / gaps
		if l.isLostAtReceiver(a) {
			a.stop = 1 - distance
		} else {
			a.stop = distance
		}
	}
}

// isLostAtReceiver reports whether a lost message's cross belongs next to the receiver. For a partition, the cross belongs
// next to the node on the smaller side.
func (l *layout) isLostAtReceiver(a *arrow) bool {
	if l.event(a.end).Cause == sim.Partition {
		for _, b := range l.bands {
			isActive := b.event < a.end && (b.healed < 0 || a.end < b.healed)
			if isActive && b.apart[a.from] != b.apart[a.to] {
				return b.apart[a.to]
			}
		}
	}
	return a.stop > 0.5
}
