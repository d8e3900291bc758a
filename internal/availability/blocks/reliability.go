package blocks

import (
	"fmt"
	"math"
	"slices"

	"lightcone/internal/analysis/goal"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/availability"
	"lightcone/internal/input/document"
	"lightcone/models/reliability"
)

// limitsReliability reports whether the goal's bound applies to the probability of a failure during the mission.
func (g Goal) limitsReliability() bool { return g.quantity.ID == metrics.ReliabilityID }

// NeedMission returns an error if a goal has no meaning for a diagram without a mission.
func NeedMission(goals []Goal, d *reliability.Diagram) error {
	const advice = "add its length, as in --mission 1y"
	for _, g := range goals {
		switch {
		case g.limitsReliability():
			return fmt.Errorf("lightcone: --goal '%s' bounds the probability of no failure during a mission; %s", g, advice)
		case g.limitsUnavailability() && slices.ContainsFunc(d.Parts(), reliability.Part.Unrepaired):
			return fmt.Errorf("lightcone: --goal '%s' needs a mission, since a component without mttr= is never repaired; %s", g, advice)
		}
	}
	return nil
}

// checkReliability completes the finding of a goal on the reliability.
func (g Goal) checkReliability(p Point, f *goal.Finding) {
	r := p.Report
	value, low, high := r.Unreliability()
	f.Judgment = g.bound.Judge(low, high)
	switch {
	case r.Tree != nil:
		f.Why = "a fault tree gives only the probability of its top event; bound the unavailability instead"
	case r.Crews != nil:
		f.Why = notWithCrews
	case math.IsNaN(value):
		f.Value = "at most " + g.format(low) + bySimulation
		f.Distance = g.bound.Distance(low)
		f.Why = "only the end of the mission was simulated"
	case r.Estimated:
		f.Value += bySimulation
	case !r.Mission.Exact:
		f.Value = fmt.Sprintf("about %s (between %s and %s)", f.Value, g.format(high), g.format(low))
		if f.Judgment == goal.Undecided {
			f.Why = "the system is too large, or the mission too long, for an exact value"
		}
	}
}

// reliabilityOf describes the probability of no failure during the mission.
func reliabilityOf(r *availability.Report) string {
	value, low, high := r.Unreliability()
	switch {
	case math.IsNaN(value):
		return "unknown"
	case low != high:
		return "about " + PercentUp(value)
	}
	return PercentUp(value)
}

// MeanLife describes the mean time to the first failure of a report. It may be unknown.
func MeanLife(r *availability.Report) string {
	switch {
	case r.NeverFails():
		return "infinite"
	case r.FirstFailure == nil:
		return "unknown"
	case !r.FirstExact:
		return fmt.Sprintf("about %s (%s)", inHours(*r.FirstFailure), FirstFailureBounds(r, inHours))
	}
	return inHours(*r.FirstFailure)
}

// inHours formats a lifetime in hours, unless another unit is far easier to read.
func inHours(hours float64) string {
	switch {
	case hours < 1 || hours > maxPlainHours:
		return availability.Lasting(hours)
	case hours < 100:
		return document.ThreeDigits(hours) + " h"
	}
	return fmt.Sprintf("%.0f h", hours)
}
