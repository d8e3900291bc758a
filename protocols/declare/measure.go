package declare

import (
	"math"
	"time"

	"lightcone/sim/measure"
)

// Measure is a metric: a number measured in a run.
type Measure struct {
	Name, Unit string
	Value      float64 // NaN if the run produced no value
	N          int     // number of observations that Value is the mean of; 1 for a count
	Low, High  float64 // confidence interval of Value within the run; NaN if there is none
	Level      float64 // confidence level, such as 0.95; 0 means plus or minus 4 standard errors
	Above      bool    // Value is a lower bound: the measured activity had not finished, or was abandoned
	Expected   float64 // the analytic value; NaN if there is none, or if it depends on the network or the faults

	// Kind selects the statistics of a sweep. Count, Duration, MeanDuration and Percentile set it. Use [Measure.As] with
	// the other constructors; otherwise a sweep guesses the kind from the name, the unit and the values.
	Kind measure.Kind

	// Part and Whole are the numerator and denominator of Value, such as uptime and failures, or messages and entries.
	// Runs are pooled by summing both, so a run without a failure still contributes its uptime. Both are 0 if Value is
	// not a ratio.
	Part, Whole float64
	// Unbiased indicates that Part and Whole already allow for unfinished intervals, as the uptime and the number of
	// random failures do. The pooled ratio is then an estimate, even if Above is set for this run.
	Unbiased bool
	// Exposure is the time in which the events of a count could happen, if that is not the whole run. A rate is divided by it.
	Exposure *time.Duration
	// Lengths is set for a mean duration. A sweep pools the lengths of its runs; see [Measure.Sampled].
	Lengths measure.Lengths

	// MeanDuration sets these for Recurring and Sampled.
	lengths measure.Lengths
	sample  measure.Sample
	sampled bool
	// Error is the standard error of Value when Value is a mean of autocorrelated observations, and Batches is the
	// number of batch means from which it was estimated (see measure.Series). If Low and High are left NaN, they are
	// derived from these two fields. Both are 0 if there is no estimate.
	Error   float64
	Batches int

	// WholeRun indicates that the run had a warm-up and that this metric includes it.
	WholeRun bool
	// TooShort indicates that there is no confidence interval because the run is too short for its autocorrelation.
	TooShort bool
	// Note is a sentence without a final period that the run prints, for example to say why there is no value.
	Note string

	// Quantile and Samples are set for a percentile: Value is that quantile of the samples, in milliseconds. A sweep pools the samples
	// of its runs.
	Quantile float64
	Samples  measure.Packed
}

// As returns the metric with the given kind.
func (m Measure) As(kind measure.Kind) Measure {
	m.Kind = kind
	return m
}

// Successive returns the mean of n observations that may be autocorrelated. The function at returns them in the order
// in which they were made.
func Successive(name, unit string, n int, at func(int) float64) Measure {
	var s measure.Series
	for i := range n {
		s.Add(at(i))
	}
	m := Ratio(name, unit, s.Sum(), float64(n))
	m.N = n
	m.Error, m.Batches = s.Error()
	m.TooShort = m.Batches == 0 && n >= measure.Batches
	return m
}

// Percentile returns the p-quantile of durations, in milliseconds, for p above 0 and below 1. A sweep reports the
// quantile of the pooled samples of all runs.
func Percentile(name string, p float64, s *measure.Samples) Measure {
	m := Plain(name, "ms", math.NaN(), s.N).As(measure.KindPercentile)
	if s.N > 0 {
		at := s.Quantile(p)
		m.Value, m.Above, m.Quantile, m.Samples = float64(at)/1e6, s.Censored > 0 && s.Least <= at, p, s.Pack()
	}
	return m
}

// Plain returns a Measure with no confidence interval and no analytic value.
func Plain(name, unit string, value float64, n int) Measure {
	return Measure{Name: name, Unit: unit, Value: value, N: n, Low: math.NaN(), High: math.NaN(), Expected: math.NaN()}
}

// Count returns a Measure for a simple count, with no analytic value.
func Count(name, unit string, value int) Measure {
	return Plain(name, unit, float64(value), 1).As(measure.KindCount)
}

// Ratio returns the Measure part/whole, with no confidence interval. Its value is NaN if whole is not positive or part
// is NaN.
func Ratio(name, unit string, part, whole float64) Measure {
	m := Plain(name, unit, math.NaN(), 1)
	if math.IsNaN(part) {
		return m
	}
	m.Part, m.Whole = part, whole
	if whole > 0 {
		m.Value = part / whole
	}
	return m
}

// Share returns a Ratio whose denominator is also the number of observations.
func Share(name, unit string, part, whole float64) Measure {
	m := Ratio(name, unit, part, whole)
	m.N = max(1, int(whole))
	return m
}
