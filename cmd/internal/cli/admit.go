package cli

import (
	"fmt"
	"math"
	"runtime"

	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/toolarge"
)

// The memory of many nodes is predicted from smaller copies of the scenario, each with twice the nodes of the last.
const (
	firstCopy   = 256
	minPredict  = 8 * firstCopy // fewer nodes take little memory
	maxCopySize = 16 << 20      // bytes; a copy of this size shows the growth well enough
)

// Admit refuses a command whose first run has more nodes than can fit. The other checks may come too late: a single
// table with a row for each pair of nodes can exceed a limit at once.
func (o *RunMonitor) Admit(p *scenario.Plan) error {
	o.admission.Do(func() { // the other runs wait here, so they do not disturb the measurement
		nodes := p.Scenario.NodeCount()
		if o.free == 0 || nodes < minPredict {
			return
		}
		if need := o.predictStart(p, nodes); need > float64(o.free) {
			o.refusal = &toolarge.Error{Reason: fmt.Sprintf("%d nodes of %s need about %s of memory to start, but %s; to fit, use fewer nodes",
				nodes, p.Scenario.Name, RoughSize(need), o.available())}
		}
	})
	return o.refusal
}

// AdmitScenario is like Admit, for a scenario whose runs are not the first of a command, or have no monitor.
func AdmitScenario(s *scenario.Scenario) error {
	if s.NodeCount() < minPredict {
		return nil
	}
	p, err := s.Plan(1)
	if err != nil {
		return nil // the run reports it
	}
	return MonitorMany(1).Admit(p)
}

// predictStart returns the bytes that the nodes hold once they have started, or 0 if that is unknown.
func (o *RunMonitor) predictStart(p *scenario.Plan, nodes int) float64 {
	enough := float64(min(maxCopySize, o.free/16))
	var previous float64
	for n := firstCopy; n <= nodes/4; n *= 2 {
		size := o.measureStart(p, n)
		if size >= enough && previous > 0 {
			return extrapolate(previous, size, float64(nodes)/float64(n))
		}
		previous = size
	}
	return 0
}

// extrapolate returns the size for factor times as many nodes, given the sizes before and after their last doubling.
// Tables grow in steps, so it rounds the growth down to constant, linear or quadratic.
func extrapolate(before, after, factor float64) float64 {
	const slack = 0.3
	exponent := min(2, math.Floor(math.Log2(after/before)+slack))
	return after * math.Pow(factor, exponent)
}

// measureStart returns the bytes that a copy of the run with fewer nodes holds, or 0 if there can be no such copy.
func (o *RunMonitor) measureStart(p *scenario.Plan, nodes int) (size float64) {
	runtime.GC()
	before := float64(o.live())
	p.StartCopy(nodes, func() {
		runtime.GC()
		size = float64(o.live()) - before
	})
	return size
}
