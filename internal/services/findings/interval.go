package findings

import (
	"lightcone/experiments/result"
	"lightcone/protocols/declare"
	"lightcone/sim/measure"
)

// sums returns a ratio's numerator and denominator for a period.
type sums func(*period) (part, whole float64)

// ratio computes a ratio of sums over n observations. It has a confidence interval if the run is stationary and long
// enough for the autocorrelation of both this metric and the users' latency.
func (r *run) ratio(name, unit string, n int, of sums) result.Measure {
	part, whole := of(&r.total)
	m := declare.Ratio(name, unit, part, whole)
	m.N = max(n, 1)
	residuals := r.residuals(of)
	if residuals == nil || n < fewest {
		return m
	}
	se := measure.BatchError(residuals)
	if se <= 1e-9*m.Value {
		return m
	}
	factor, ok := r.dependence().Widening(measure.NeededForMean)
	own := max(0, measure.Autocorrelation(residuals))
	m.TooShort = !ok || own >= measure.MaxAutocorrelation
	if m.TooShort {
		return m
	}
	// Users do not wait for some queues, such as a message queue. The autocorrelation from such a queue shows only in
	// this metric, and not in the users' latency.
	own /= measure.MaxAutocorrelation
	m.Error, m.Batches = float64(se*max(factor, 1+float64(2*own*own*own))), measure.Batches
	return result.WithinRun(m)
}

// share computes a ratio of counts whose denominator is the number of observations.
func (r *run) share(name, unit string, of func(*period) (part, whole int)) result.Measure {
	_, n := of(&r.total)
	return r.ratio(name, unit, n, func(p *period) (float64, float64) {
		part, whole := of(p)
		return float64(part), float64(whole)
	})
}

// perSecond computes the rate of a count.
func (r *run) perSecond(name string, of func(*period) int) result.Measure {
	return r.ratio(name, "1/s", of(&r.total), func(p *period) (float64, float64) { return float64(of(p)), length(p).Seconds() })
}

// residuals returns each period's contribution to the error of a ratio, after the warm-up. It returns nil if the run is
// not stationary.
func (r *run) residuals(of sums) []float64 {
	part, whole := of(&r.total)
	if r.batches == nil || whole == 0 {
		return nil
	}
	periods := r.Periods[r.First:]
	list := make([]float64, len(periods))
	for i := range list {
		p, w := of(&periods[i])
		list[i] = (p - float64(part/whole*w)) / whole
	}
	return list
}

// dependence returns the autocorrelation of the users' successive latencies.
func (r *run) dependence() measure.Dependence {
	if r.latencies == nil {
		h := &r.total.Users.Latency
		r.latencies = &measure.Dependence{N: h.N, Independent: true}
		if residuals := r.residuals(r.latencySums); residuals != nil && h.N >= fewest {
			*r.latencies = measure.DependenceOf(h.N, h.Variance()/1e12, residuals)
		}
	}
	return *r.latencies
}

// latencySums returns the numerator and denominator of the mean latency, in milliseconds.
func (r *run) latencySums(p *period) (sum, n float64) {
	latency := &r.outcomes(p).Latency
	return latency.Sum / 1e6, float64(latency.N)
}
