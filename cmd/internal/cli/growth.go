package cli

import (
	"time"

	"lightcone/sim"
)

// growth predicts a run's memory use at its end by extrapolating from two samples. Most of that memory is the run's
// history, which grows with time.
type growth struct {
	first, last point
	told        bool
}

// point is a sample of memory use.
type point struct {
	at   sim.Time
	held uint64
}

// until takes a sample. The first time that a prediction is possible, it returns the number of bytes needed at the end
// of the run, and true.
func (g *growth) until(end, now sim.Time, held uint64) (need float64, news bool) {
	if g.told || end == 0 || held == g.last.held {
		return 0, false
	}
	g.last = point{now, held}
	if g.first.at == 0 {
		g.first = g.last
		return 0, false
	}
	if held < longHeap || held < 2*g.first.held {
		return 0, false
	}
	g.told = true
	return float64(held) + g.rate()*float64(end-now), true
}

// rate returns the growth in bytes per nanosecond of virtual time.
func (g *growth) rate() float64 {
	return float64(g.last.held-g.first.held) / float64(g.last.at-g.first.at)
}

// reaches returns the virtual time at which the run will use the given number of bytes.
func (g *growth) reaches(room uint64) time.Duration {
	left := time.Duration((float64(room) - float64(g.last.held)) / g.rate())
	return roundDown((g.last.at.Sub(0) + left).Round(time.Millisecond))
}
