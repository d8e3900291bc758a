package availability

import (
	"math"
	"slices"

	"lightcone/models/reliability"
)

// LacksMission reports whether some components are never repaired, and there is no mission. The report then answers only
// with the mean time to the first failure. Its other figures are those of the long run, in which these components have failed.
func (r *Report) LacksMission() bool { return r.Unrepaired && r.Mission == nil && !r.Estimated }

// RepairsSome reports whether any component is repaired.
func (r *Report) RepairsSome() bool { return r.repairsSome }

func repairsSome(d *reliability.Diagram) bool {
	return slices.ContainsFunc(d.Parts(), func(p reliability.Part) bool { return p.MTTF > 0 && !p.Unrepaired() })
}

// Unreliability returns the probability that the system fails during the mission, and bounds on it. They equal the value if
// that is exact. What is unknown is NaN.
func (r *Report) Unreliability() (value, low, high float64) {
	unknown := math.NaN()
	switch m := r.Mission; {
	case r.Estimated && r.Unrepaired: // only the end of the mission was simulated
		end := r.simulation.measures[0]
		if r.repairsSome || !r.Monotone { // the system may have failed and come back
			return unknown, end.Low, unknown
		}
		return end.Value, end.Low, end.High
	case m == nil || r.Crews != nil: // the mission assumes a crew for each component
		return unknown, unknown, unknown
	case m.Exact:
		return m.Failed, m.Failed, m.Failed
	default:
		return m.Failed, m.FailedLow, m.FailedHigh
	}
}
