package result

import (
	"math"
	"time"

	"lightcone/internal/analysis/meter"
	"lightcone/models/reliability"
	"lightcone/sim/measure"
)

// Effective sample sizes that the confidence interval of a percentile needs within one run.
const (
	neededForMedian = 40 // for the indicator series "this observation is above the median"
	neededInTail    = 2  // independent observations beyond the percentile
	minTailSamples  = 10 // observations beyond the percentile, dependent or not
)

// PercentileWithin adds a 95 % confidence interval to a percentile of one run, or sets TooShort. quantile is the run's
// quantile function, and series describes the autocorrelation of its observations. residuals holds, for each successive
// slice of the run, that slice's contribution to the error in the share of observations at or below the percentile. The
// interval is omitted if it would extend into censored observations.
func PercentileWithin(m Measure, quantile func(p float64) time.Duration, series measure.Dependence, residuals []float64) Measure {
	p, n := m.Quantile, float64(m.N)
	if m.Above || float64(n*(1-p)) < minTailSamples || len(residuals) < measure.Batches {
		return m
	}
	factor, ok := series.Widening(max(measure.NeededForMean, neededInTail/(1-p)))
	if p <= 0.5 && !series.Independent { // a median depends little on rare backlogs, so it needs a shorter run
		factor, ok = measure.DependenceOf(m.N, float64(p*(1-p)), residuals).Widening(neededForMedian)
	}
	if !ok {
		m.TooShort = true
		return m
	}
	se := max(measure.BatchError(residuals), math.Sqrt(float64(p*(1-p))/n))
	low, high := reliability.Woodruff(func(p float64) float64 { return meter.Milliseconds(quantile(p)) }, p, float64(factor*se), measure.Batches, WithinLevel)
	if censored, least := m.Samples.Censored(); censored == 0 || high < meter.Milliseconds(least) {
		m.Low, m.High, m.Level, m.Batches = low, high, WithinLevel, measure.Batches
	}
	return m
}

// LatencyWithin is PercentileWithin for a percentile of client latency. series must be l.Dependence().
func LatencyWithin(m Measure, l *meter.Latencies, series measure.Dependence) Measure {
	n := len(l.InOrder)
	if n < measure.Slices {
		return m
	}
	at, residuals, within := l.Quantile(m.Quantile), make([]float64, measure.Slices), 0.0
	for _, d := range l.InOrder {
		if d <= at {
			within++
		}
	}
	share := within / float64(n)
	ifAbove := -share / float64(n)
	ifWithin := (1 - share) / float64(n)
	for i, d := range l.InOrder {
		residual := ifAbove
		if d <= at {
			residual = ifWithin
		}
		residuals[i*measure.Slices/n] += residual
	}
	return PercentileWithin(m, l.Quantile, series, residuals)
}
