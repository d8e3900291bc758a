package trace

import (
	"time"

	"lightcone/sim"
)

// tick is a mark on the axis.
type tick struct {
	x     float64
	label string
}

// ticks returns at most n ticks, at round times or, in an order-based mapping, at moments.
func (a *axis) ticks(n int) []tick {
	n = max(n, 4)
	var ticks []tick
	if a.isTimeless() {
		return nil
	}
	if a.mapping == Rank || a.mapping == Compressed {
		next, grain := 0.0, time.Duration(1)
		for int64(grain) <= (a.hi-a.lo)/20_000 {
			grain *= 10
		}
		for _, p := range a.moments {
			if p.x >= next {
				ticks = append(ticks, tick{p.x, time.Duration(p.time).Round(grain).String()})
				next = p.x + 1/float64(n)
			}
		}
		return ticks
	}
	step := roundStep((a.hi - a.lo) / int64(n))
	t := a.lo / step * step
	if t < a.lo {
		t += step
	}
	for t <= a.hi {
		ticks = append(ticks, tick{a.scale(t), sim.Time(t).String()})
		if a.hi-t < step {
			break
		}
		t += step
	}
	return ticks
}

// isTimeless reports whether the axis orders events that all happen at the start, as those of an untimed run do.
func (a *axis) isTimeless() bool { return a.mapping == Rank && a.hi == 0 }

// roundStep returns the smallest of 1, 2, 5, 10, 20, 50, ... that is at least n.
func roundStep(n int64) int64 {
	step := int64(1)
	for step < n {
		for _, f := range [...]int64{2, 5, 10} {
			if s := step * f; s >= n || f == 10 {
				step = s
				break
			}
		}
	}
	return step
}

// name returns the axis label.
func (a *axis) name() string {
	if a.isTimeless() {
		return "event order; no time passes"
	}
	switch a.mapping {
	case Rank:
		return "event order, evenly spaced; labels are true time"
	case Compressed:
		return "true time, with logarithmic gaps"
	case OwnClock:
		return "each node's monotonic clock"
	case WallClock:
		return "each node's wall clock"
	}
	return "true time"
}
