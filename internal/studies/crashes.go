package studies

import (
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/models/dist"
	"lightcone/models/fault"
	"lightcone/protocols/idle"
	"lightcone/sim"
)

// Crashes returns the mean time to failure in hours, for a scenario whose only faults are crashes of all nodes.
func Crashes(s *scenario.Scenario) (mttf float64, ok bool) {
	if len(s.Faults) != 1 || s.Faults[0].Kind != "crash" || s.Faults[0].Up == nil {
		return 0, false
	}
	up, ok := s.Faults[0].Up.Dist.(dist.Exponential)
	return up.Mean / float64(time.Hour), ok
}

// ConstantOf returns the value of a constant distribution. If l is nil, it returns the parameter otherwise.
func ConstantOf(l *document.Law, otherwise time.Duration) time.Duration {
	if l == nil {
		return otherwise
	}
	return time.Duration(l.Dist.(dist.Constant).Value)
}

// Felled returns a configuration of idle nodes that crash and recover according to a fault process.
func Felled(model fault.Law, nodes int, until sim.Time, seed uint64) (sim.Config, error) {
	plan, err := fault.Model{Laws: []fault.Law{model}, Until: until}.Draw(seed, nodes)
	return sim.Config{Seed: seed, Nodes: nodes, New: idle.New, Faults: []sim.Fault{plan.Schedule()}, Until: until}, err
}
