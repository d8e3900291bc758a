package rare

import (
	"fmt"
	"sort"
	"time"

	"lightcone/sim"
	"lightcone/sim/measure"
)

// Quiet holds diagnostics that show whether it was safe to skip the time removed from a compressed run. Skipping is
// safe if each window ended in a state that would have lasted until the next transition.
type Quiet struct {
	Windows   int           // gaps that were shortened
	Disturbed int           // windows in whose second half the service went up or down
	Unsettled int           // windows that ended while a connected majority had no leader
	First     sim.Time      // the real time of the first disturbed or unsettled window, or sim.Never
	Timer     time.Duration // the longest timer that any process set, if that was measured
	window    time.Duration
}

// maxDisturbed is the largest acceptable fraction of the simulated windows after a fault or repair in which the service
// is still going up or down in the second half. If only one window in a thousand has such a late change, the skipped
// time would rarely have had one.
const maxDisturbed = 1e-3

// Err explains why the removed time cannot be assumed to be quiet, or returns nil if it can.
func (q Quiet) Err() error {
	switch {
	case q.Unsettled > 0:
		return fmt.Errorf("rare: %d of %d windows of %v end before a connected majority serves, first at %v: want a longer window", q.Unsettled, q.Windows, q.window, q.First)
	case float64(q.Disturbed) > float64(maxDisturbed*float64(q.Windows)):
		return fmt.Errorf("rare: in %d of %d windows of %v the service changes state in the second half, first at %v: want at most 1 in 1000; use a longer window", q.Disturbed, q.Windows, q.window, q.First)
	case q.Timer > q.window:
		return fmt.Errorf("rare: a process sets a timer of %v: want a window longer than that, got %v", q.Timer, q.window)
	}
	return nil
}

// Quiet computes the diagnostics from the report of a compressed run, before conversion to real time.
func (m *Map) Quiet(r *measure.Report) Quiet {
	q := Quiet{Windows: m.Windows(), First: sim.Never, window: time.Duration(m.window)}
	disturbed := map[int]bool{}
	for _, o := range r.Outages {
		for _, t := range []sim.Time{o.From, o.To} {
			if i := m.before(t); t > r.From && t < m.end && t != m.knots[i].at && m.cut(i) && t >= m.windowEnd(i)-m.window/2 && !disturbed[i] {
				disturbed[i] = true
				q.Disturbed++
				q.First = min(q.First, m.Real(t))
			}
		}
		for _, p := range o.Parts {
			if p.Term != measure.Failover && p.Term != measure.CatchUp && p.Term != measure.Impaired {
				continue
			}
			for i := sort.Search(len(m.knots), func(i int) bool { return m.windowEnd(i) > p.From }); i < len(m.knots) && m.windowEnd(i) <= p.To; i++ {
				if m.cut(i) {
					q.Unsettled++
					q.First = min(q.First, m.Real(p.From))
				}
			}
		}
	}
	return q
}

// add merges the diagnostics of another world.
func (q *Quiet) add(o Quiet) {
	if q.window == 0 {
		q.First = sim.Never
	}
	q.window = o.window
	q.Windows += o.Windows
	q.Disturbed += o.Disturbed
	q.Unsettled += o.Unsettled
	q.First = min(q.First, o.First)
	q.Timer = max(q.Timer, o.Timer)
}
