package document

import (
	"math"
	"strings"

	"lightcone/internal/draw/report"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/prose"
	"lightcone/internal/text/readable"
)

// Number formats a value that has no confidence interval for a table. It returns "" for nil.
func (u Unit) Number(x *float64) string {
	if x == nil {
		return ""
	}
	return u.bare().significant(*x, exactDigits)
}

// Value formats an estimate for a table, with > for a lower bound and < for an upper bound.
func (u Unit) Value(e runs.SummaryEstimate) string {
	text := u.within(e, e.Value)
	switch {
	case e.Value == nil:
	case e.Above:
		return "> " + text
	case e.Below:
		return "< " + text
	}
	return text
}

// within formats the value of an estimate, or an end of its confidence interval, with the digits that it has in a
// sentence.
func (u Unit) within(e runs.SummaryEstimate, x *float64) string {
	if x == nil {
		return ""
	}
	return u.bare().within(runs.Estimate{Value: orNaN(e.Value), Low: orNaN(e.Low), High: orNaN(e.High)}, *x)
}

func orNaN(x *float64) float64 {
	if x == nil {
		return math.NaN()
	}
	return *x
}

// Interval formats the confidence interval of an estimate for a table, or the reason why it has none.
func (u Unit) Interval(e runs.SummaryEstimate) string {
	if why := WhyNoInterval(e); why != "" {
		return "none: " + why
	}
	switch {
	case e.Low != nil && e.High != nil && u.within(e, e.Low) != u.within(e, e.High):
		return u.within(e, e.Low) + " .. " + u.within(e, e.High)
	case e.Above && e.Low != nil:
		return u.Number(e.Low) + " or more"
	case e.Below && e.High != nil:
		return u.Number(e.High) + " or less"
	}
	return ""
}

// DifferenceInterval is like Interval, for the difference between two estimates.
func (u Unit) DifferenceInterval(d runs.SummaryEstimate) string {
	if d.Rare { // a difference has no count of events
		return "none: too few events"
	}
	return u.Interval(d)
}

// RatioCells formats the ratio of two estimates, and its confidence interval, for a table.
func RatioCells(ratio runs.SummaryEstimate) []string {
	digits := func(x *float64) string { return report.Number(readable.Round(*x, 3)) }
	switch {
	case ratio.Value == nil || ratio.Low == nil:
		return []string{"", ""}
	case ratio.High == nil:
		return []string{"> " + digits(ratio.Value), digits(ratio.Low) + " or more"}
	case *ratio.Low == 0:
		return []string{"< " + digits(ratio.Value), digits(ratio.High) + " or less"}
	}
	return []string{digits(ratio.Value), digits(ratio.Low) + " .. " + digits(ratio.High)}
}

// WhyNoInterval returns the reason why an estimate has no confidence interval, such as "only 3 events". It returns "" if
// there is an interval, or no particular reason.
func WhyNoInterval(e runs.SummaryEstimate) string {
	switch {
	case e.Rare && e.Events == 0:
		return "no event"
	case e.TooShort:
		return "the runs are too short"
	case e.Rare:
		return "only " + prose.Count(e.Events, "event")
	case e.Partial && e.Missing > 0:
		return "no value in " + prose.Count(e.Missing, "run")
	case e.Partial:
		return "some runs have no value"
	case e.Above && e.Bounds > 0:
		return "a lower bound in " + prose.Count(e.Bounds, "run")
	case e.Reason == runs.ReasonLowerBounds:
		return "a lower bound"
	case e.Reason == runs.ReasonFewSamples:
		return "too few samples beyond the percentile"
	}
	// A value needs no remark if all runs agree on it. Any other would look exact without one.
	runsDiffer := e.Error != nil && *e.Error > 0
	isPooled := strings.HasPrefix(e.Method, runs.PooledMethod)
	if runsDiffer && e.Low == nil && e.High == nil || isPooled && e.Reason == runs.ReasonFewRuns {
		return "too few runs"
	}
	return ""
}
