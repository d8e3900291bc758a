package quorumloss

import (
	"math"

	"gonum.org/v1/gonum/mathext"

	"lightcone/models/reliability"
)

// Estimate returns the long-run value of a metric from what some runs saw. ok is false unless the risk is exact and the
// metric follows from the unavailability.
func (r Risk) Estimate(metric string, runs []Sample, level float64) (e reliability.Estimate, ok bool) {
	if !r.Decides(metric) || !(Sum(runs).Measured > 0) {
		return e, false
	}
	e = r.With(r.otherOutages(runs, level))
	switch metric {
	case ByTime:
		e = e.Complement()
	case Nines:
		e = e.Nines()
	}
	e.Level = level
	e.N = len(runs)
	e.Method = "block diagram, plus the measured failovers"
	return e, true
}

// Decides reports whether [Risk.Estimate] has a value for a metric.
func (r Risk) Decides(metric string) bool {
	return r.IsExact && (metric == ByTime || metric == Unavailability || metric == Nines)
}

// With returns the unavailability of a service whose other outages, such as failovers, take a share of the time.
func (r Risk) With(others reliability.Estimate) reliability.Estimate {
	others.Value = min(1, r.Unavailability+others.Value)
	others.Low = min(1, r.Unavailability+others.Low)
	others.High = min(1, r.Unavailability+others.High)
	return others
}

// otherOutages returns the share of the time in which the service was down although it had a quorum. The interval is that of
// Fay and Feuer (Statistics in Medicine 16, 1997) for a sum of weighted rare events. Its upper limit adds one long event.
func (r Risk) otherOutages(runs []Sample, level float64) reliability.Estimate {
	all := Sum(runs)
	down := max(0, all.Down-all.Lost)
	variance := varianceOf(runs)
	tail := (1 - level) / 2
	e := reliability.Estimate{Value: down / all.Measured}
	e.High = gammaQuantile(1-tail, down+r.Longest, variance+float64(r.Longest*r.Longest)) / all.Measured
	switch {
	case down > 0:
		e.Low = gammaQuantile(tail, down, variance) / all.Measured
	case r.Changes > 0: // each failure or repair costs at most one failover
		e.High = min(e.High, r.Changes*r.Longest)
	}
	return e
}

// varianceOf returns the variance of the seconds that the other outages take in all runs together.
func varianceOf(runs []Sample) float64 {
	all := Sum(runs)
	down := all.Down - all.Lost
	var betweenRuns float64
	affected := 0
	for _, s := range runs {
		own := s.Down - s.Lost
		deviation := own - down*s.Measured/all.Measured
		betweenRuns += float64(deviation * deviation)
		if own > 0 {
			affected++
		}
	}
	betweenRuns *= float64(len(runs)) / float64(max(1, len(runs)-1))
	if affected >= enoughRuns { // their spread also shows whether outages come in clusters, or on a schedule
		return betweenRuns
	}
	withinRuns := all.Squares
	if withinRuns == 0 && all.Outages > 0 { // take the lengths to be exponentially distributed
		withinRuns = 2 * down * down / float64(all.Outages)
	}
	return max(betweenRuns, withinRuns)
}

// enoughRuns is the number of runs with an outage from which their spread is trusted.
const enoughRuns = 20

func gammaQuantile(p, mean, variance float64) float64 {
	const nearlyNormal = 1e6
	shape := mean * mean / variance
	if !(shape < nearlyNormal) { // which includes a variance of 0
		return mean + float64(mathext.NormalQuantile(p)*math.Sqrt(variance))
	}
	return mathext.GammaIncRegInv(shape, p) * variance / mean
}
