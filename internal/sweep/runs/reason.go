package runs

import (
	"math"
	"strings"
)

// Reason says why an estimate is uncertain: why it has no confidence interval, or why its interval may be too narrow.
// It is empty if there is no such reason. Later versions may add values.
type Reason string

// The reasons, as they appear in JSON.
const (
	ReasonNoEvent       Reason = "no_event"       // no run had the event
	ReasonFewEvents     Reason = "few_events"     // too few runs had it; an interval, if any, misses much larger events
	ReasonFewRuns       Reason = "few_runs"       // the runs are too few for how much they may differ
	ReasonFewSamples    Reason = "few_samples"    // too few samples lie beyond a percentile
	ReasonShortRuns     Reason = "short_runs"     // see Estimate.TooShort
	ReasonLowerBounds   Reason = "lower_bounds"   // some values are lower bounds
	ReasonMissingValues Reason = "missing_values" // see Estimate.Partial
	ReasonShapes        Reason = "shapes"         // the runs of two settings differ in shape, so their means are not compared
	ReasonLightTail     Reason = "light_tail"     // see Estimate.LightTail
)

// method returns the Estimate.Method of an estimate whose interval is dropped for this reason.
func (r Reason) method() string {
	switch r {
	case ReasonNoEvent:
		return "none: no event"
	case ReasonFewEvents:
		return "none: too few events"
	case ReasonLowerBounds:
		return "none: some values are lower bounds"
	case ReasonShapes:
		return "none: the runs differ in shape"
	case ReasonMissingValues:
		return "none: some runs have no value"
	}
	return "none"
}

func (e *Estimate) dropInterval(reason Reason) {
	e.Low = math.NaN()
	e.High = math.NaN()
	e.Error = math.NaN()
	e.Reason = reason
	method := reason.method()
	if strings.HasPrefix(e.Method, UnpooledMethod) {
		method = UnpooledMethod + "; " + method
	}
	e.Method = method
}
