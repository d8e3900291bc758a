package explore

import (
	"math"
	"slices"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/sim"
	search "lightcone/sim/explore"
)

// window returns the range of a distribution's values. A nil distribution is always 0.
func window(l *document.Law) search.Window {
	if l == nil {
		return search.Window{}
	}
	return search.Window{Min: duration(l.Dist.Quantile(0)), Max: duration(l.Dist.Quantile(1))}
}

func duration(ns float64) time.Duration {
	if ns >= 1<<62 {
		return search.Forever
	}
	return time.Duration(math.Round(max(ns, 0)))
}

func plus(a, b time.Duration) time.Duration { return time.Duration(sim.Time(a).Add(b)) }

// delays returns the range of message delays, by sender and receiver.
func delays(s *scenario.Scenario) ([][]search.Window, error) {
	n, places := &s.Network, s.Places()
	all := make([][]search.Window, s.Population())
	for from := range all {
		for to := range all {
			w := search.Window{Min: time.Millisecond, Max: time.Millisecond}
			switch {
			case n.Matrix != "" && from != to:
				rtt, err := s.Matrix().RTT(places[from], places[to])
				if err != nil {
					return nil, err
				}
				jitter := window(n.Jitter)
				w = search.Window{Min: plus(rtt/2, jitter.Min), Max: plus(rtt/2, jitter.Max)}
			case n.Latency != nil:
				w = window(n.Latency)
			}
			if n.Reorder != nil && n.Reorder.Share > 0 {
				w.Max = plus(w.Max, window(&n.Reorder.By).Max)
			}
			all[from] = append(all[from], promised(w, n.Timing))
		}
	}
	return all, nil
}

// promised returns the range of message delays w with its upper bound replaced by the one that the timing model
// guarantees.
func promised(w search.Window, t *scenario.Timing) search.Window {
	switch {
	case t == nil:
	case t.Model == "asynchronous":
		w.Max = search.Forever
	default:
		w.Min, w.Max = min(w.Min, window(t.Delta).Min), plus(window(t.GST).Max, window(t.Delta).Max)
	}
	return w
}

// tail is the probability that is cut off at each unbounded end of the drift distribution.
const tail = 0.001

// drifts returns the lowest and highest clock drift in whole ppm, or nil if clocks do not drift.
func drifts(c *scenario.Clocks) []int {
	var low, high float64
	switch {
	case c.Walk != nil:
		low, high = -float64(c.Walk.Max), float64(c.Walk.Max)
	case c.Drift != nil:
		low = c.Drift.Dist.Quantile(0)
		if math.IsInf(low, 0) {
			low = c.Drift.Dist.Quantile(tail)
		}
		high = c.Drift.Dist.Quantile(1)
		if math.IsInf(high, 0) {
			high = c.Drift.Dist.Quantile(1 - tail)
		}
	default:
		return nil
	}
	return slices.Compact([]int{int(low), int(high)})
}

// fates returns the possible effects of a crash on a write in flight.
func fates(d *scenario.Disk) (list []sim.WriteFate) {
	if d.Kept+d.Torn < 1 {
		list = append(list, sim.WriteGone)
	}
	if d.Kept > 0 {
		list = append(list, sim.WriteKept)
	}
	if d.Torn > 0 {
		list = append(list, sim.WriteTorn)
	}
	return list
}
