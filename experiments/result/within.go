package result

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"lightcone/internal/sweep/runs"
	"lightcone/models/reliability"
	"lightcone/sim/measure"
)

// WithinLevel is the level of confidence intervals that are computed from a single run.
const WithinLevel = 0.95

// WithinRun adds a 95 % confidence interval to a metric of one run. It uses the standard error from batch means or, if
// the protocol's observations are independent, rescales the protocol's own interval of 4 standard errors.
func WithinRun(m Measure) Measure {
	switch {
	case m.Level == 0 && m.Low < m.High:
		narrower := reliability.Widening(FourErrors, WithinLevel, 0)
		m.Low, m.High, m.Level = m.Value-narrower*(m.Value-m.Low), m.Value+narrower*(m.High-m.Value), WithinLevel
		return m
	case m.Batches < 2 || !math.IsNaN(m.Low):
		return m
	}
	e := reliability.ByBatches(m.Value, m.Error, m.Batches, WithinLevel)
	if isShare(m) {
		e = reliability.ShareByBatches(m.Value, m.Error, m.Batches, WithinLevel)
	}
	m.Low, m.High, m.Level = e.Low, e.High, WithinLevel
	return m
}

// isShare reports whether a metric lies between 0 and 1.
func isShare(m Measure) bool {
	t := runs.Table{
		Measures: []runs.Measure{{Name: m.Name, Unit: m.Unit}},
		Kinds:    []measure.Kind{m.Kind},
		Rows:     []runs.Row{{Values: []float64{m.Value}}},
	}
	return t.Kind(0).IsShare()
}

// HeadingWithin is the former heading of a run's confidence intervals; see HeadingConfidence. HeadingErrors is the
// heading of the intervals from a study's own runs.
const (
	HeadingErrors = "4 standard errors"
)

// HeadingConfidence is the printed heading of 95 % confidence intervals.
const HeadingConfidence = "95 % confidence interval"

// Bounded returns a sentence that explains lower bounds, or "" if none of the metrics is one.
func Bounded(measures []Measure) string {
	if !slices.ContainsFunc(measures, func(m Measure) bool { return m.Above }) {
		return ""
	}
	return "> marks a lower bound: some operations or intervals had not finished, so the true value may be higher"
}

// Withheld says which metrics have no confidence interval because the run is too short; it is empty if there are none.
func Withheld(measures []Measure) string {
	var names []string
	for _, m := range measures {
		if m.TooShort {
			names = append(names, strconv.Quote(runs.MetricLabel(m.Name)))
		}
	}
	if len(names) == 0 {
		return ""
	}
	which := strings.Join(names, " and ")
	if len(names) > 2 {
		which = fmt.Sprintf("%s and %d other metrics", names[0], len(names)-1)
	}
	return "No confidence interval for " + which + ": the run is too short for its autocorrelation. Raise the duration, or sweep over seeds."
}
