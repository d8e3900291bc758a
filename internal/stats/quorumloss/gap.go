package quorumloss

import (
	"math"

	"lightcone/sim/measure"
)

const (
	// negligible is the share by which missed losses may change a metric. It is about the precision of a good sweep.
	negligible = 0.05
	// enoughLosses is also the number of outages from which a run has a confidence interval.
	enoughLosses = 10
	// minShare is how much of their expected time the losses must have taken. Ten losses of one kind seldom fall below it,
	// but many short ones do if the runs have missed a rare and long kind.
	minShare = 0.5
)

// Gap says that some runs saw too little of the loss of a quorum. Its JSON keys are stable.
type Gap struct {
	Point  string `json:"point"`  // in a sweep
	Losses int    `json:"losses"` // in all runs
	// Diagram is the unavailability by the block diagram. It is nil if the protocol has none.
	Diagram *float64 `json:"diagram"`

	missedShare float64 // of the time
	missedCount float64 // the losses, as a multiple of the outages that the runs had
}

// Gap returns what a sample has missed, or nil if its metrics can be trusted.
func (r Risk) Gap(s Sample) *Gap {
	expected := r.Unavailability * s.Measured
	if expected <= negligible*s.Down {
		return nil
	}
	// If every outage is a loss, no failovers narrow the confidence interval, so it already shows how few there were.
	isCounted := s.Losses >= enoughLosses || s.Losses > 0 && s.Losses == s.Outages
	isTypical := !r.HasQuorum || s.Lost >= minShare*expected
	if isCounted && isTypical {
		return nil
	}
	g := &Gap{Losses: s.Losses, missedShare: r.Unavailability}
	g.missedCount = r.Frequency * s.Measured / float64(max(1, s.Outages))
	if r.HasQuorum {
		g.Diagram = &r.Unavailability
	}
	return g
}

// Widen returns the confidence interval of a metric with room for the missed losses.
func (g *Gap) Widen(metric string, low, high float64) (float64, float64) {
	switch metric {
	case ByTime, ByProbes, ByRequest, ByOperation:
		return max(0, low-g.missedShare), high
	case Unavailability, "downtime by " + measure.Quorum.String(), "downtime by " + measure.Correlation.String():
		return low, min(1, high+g.missedShare)
	case Nines:
		return -math.Log10(math.Pow(10, -low) + g.missedShare), high
	case MTTF:
		return low / (1 + g.missedCount), high
	case Outages:
		return low, high * (1 + g.missedCount)
	}
	return low, high
}

// IsLength reports whether a metric is the length of outages. Runs with a gap give only a lower bound for it.
func IsLength(metric string) bool { return metric == Longest || metric == MTTR }
