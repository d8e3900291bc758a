package meter

import (
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// Backlogged reports whether a backlog has grown throughout a run, as defined by measure.Backlogged. If so, every pending
// operation counts as unanswered, whatever its age.
func Backlogged(waits []kv.Wait) bool {
	const steps = 256
	pending, end := 0, sim.Time(0)
	for _, w := range waits {
		if w.UnderWay {
			pending, end = pending+1, max(end, w.Until)
		}
	}
	if pending < measure.MinBacklog {
		return false
	}
	step := end/steps + 1
	flow := make([]measure.Flow, steps+1)
	for _, w := range waits {
		flow[min(steps, w.From/step+1)].Arrived++
		if !w.UnderWay {
			flow[min(steps, w.Until/step+1)].Ended++
		}
	}
	for i := 1; i <= steps; i++ {
		f, before := &flow[i], flow[i-1]
		f.At, f.Arrived, f.Ended = min(end, sim.Time(i)*step), f.Arrived+before.Arrived, f.Ended+before.Ended
	}
	return measure.Backlogged(flow)
}
