package overview

import (
	"math"
	"time"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/sim"
)

// metricOf returns a metric of a run, and whether it has a value. The views quote metrics, so that they agree with the report.
func metricOf(o *scenario.Outcome, name string) (result.Measure, bool) {
	for _, m := range o.Measures {
		if m.Name == name {
			return m, !math.IsNaN(m.Value)
		}
	}
	return result.Measure{}, false
}

func timeOf(m result.Measure, unit time.Duration) sim.Time {
	return sim.Time(math.Round(m.Value * float64(unit)))
}
