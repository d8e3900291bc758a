package declare

import (
	"math"
	"time"

	"lightcone/sim"
)

// timeline holds snapshots of the counts at evenly spaced times during a period. The spacing doubles as the period grows.
type timeline[C any] struct {
	from sim.Time
	step time.Duration // 0 means firstStep
	at   []C
}

const (
	batches   = 16
	maxTimes  = 8 * batches
	firstStep = time.Millisecond
)

// due reports whether it is time for a snapshot.
func (c *timeline[C]) due(now sim.Time) bool { return now >= c.next() }

func (c *timeline[C]) next() sim.Time {
	return c.from.Add(time.Duration(len(c.at)+1) * max(c.step, firstStep))
}

// take records the counts. They also fill in any snapshots that came due since the last call, because nothing relevant
// happened in between.
func (c *timeline[C]) take(now sim.Time, counts C) {
	for c.due(now) {
		c.at = append(c.at, counts)
		if len(c.at) < maxTimes {
			continue
		}
		for i := range maxTimes / 2 {
			c.at[i] = c.at[2*i+1]
		}
		c.at, c.step = c.at[:maxTimes/2], 2*max(c.step, firstStep)
	}
}

// error returns the standard error of a ratio of two sums and the number of batches behind it. Batches are consecutive
// parts of the period with nearly equal shares of the denominator, so an idle stretch does not form a batch. The error
// is that of the linearized ratio (Law, Simulation Modeling and Analysis, 5th ed. 2015, sections 9.5.3 and 9.5.4). Both
// results are 0 if the denominator grew in bursts too large to split into batches.
func (c *timeline[C]) error(of func(*C) (part, whole float64), then, now *C) (se float64, n int) {
	part0, whole0 := of(then)
	part1, whole1 := of(now)
	part, whole := part1-part0, whole1-whole0
	mean, squares := part/whole, 0.0
	lastPart, lastWhole, i := part0, whole0, 0
	for b := range batches {
		p, w := part1, whole1
		if b < batches-1 {
			share := whole0 + float64(whole*float64(b+1))/batches
			for p, w = lastPart, lastWhole; w < share && i < len(c.at); i++ {
				p, w = of(&c.at[i])
			}
		}
		if w-lastWhole < whole/batches/2 {
			return 0, 0
		}
		off := p - lastPart - float64(mean*(w-lastWhole))
		squares += float64(off * off)
		lastPart, lastWhole = p, w
	}
	return math.Sqrt(squares*batches/(batches-1)) / whole, batches
}
