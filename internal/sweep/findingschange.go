package sweep

import (
	"fmt"
	"math"
	"slices"

	"lightcone/internal/analysis/metrics"
	"lightcone/internal/draw/report"
	"lightcone/internal/input/document"
	"lightcone/internal/sweep/effect"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/readable"
	"lightcone/sim/measure"
)

// one formats an estimate with its confidence interval.
func (t *telling) one(e runs.Estimate) string {
	text := t.value(e)
	if _, ok := t.Places(e); ok {
		text = t.Value(e) + " (95 % confidence interval " + t.Interval(e) + ")"
	}
	switch {
	case e.Above && e.Bounds > 0 && !e.TooShort && !e.Rare:
		text += fmt.Sprintf(" (a lower bound in %d of %d runs)", e.Bounds, e.N+e.Missing)
	case e.Missing > 0 && (e.Events > 0 || e.TooShort): // a mean over events says nothing about each run
	case e.Missing > 0:
		text += fmt.Sprintf(" in %d of %d runs", e.N, e.N+e.Missing)
	case e.N == 1:
		text += " in the only run"
	}
	return text
}

// value formats an estimate, with "more than" if it is a lower bound.
func (t *telling) value(e runs.Estimate) string {
	e = t.coarse(e)
	if e.Above {
		return "more than " + t.Value(e)
	}
	return t.Value(e)
}

// coarse widens a very narrow interval, so that a sentence gives its value about four digits. A share keeps its nines.
func (t *telling) coarse(e runs.Estimate) runs.Estimate {
	const minError = 5e-4
	if e.Low < e.High && !t.w.Table.Kind(t.metric).IsShare() {
		e.Low = min(e.Low, e.Value-minError*math.Abs(e.Value))
		e.High = max(e.High, e.Value+minError*math.Abs(e.Value))
	}
	return e
}

// both formats the two means of a change.
func (t *telling) both(c effect.Change) (first, second string) {
	if c.First.Above || c.Second.Above || c.Partial {
		return t.value(c.First), t.value(c.Second)
	}
	return t.Both(t.coarse(c.First), t.coarse(c.Second), c.Difference)
}

// verdict says how the second mean of a change compares with the first.
func (t *telling) verdict(c effect.Change) string {
	if c.Claim != effect.Means {
		return t.unproven(c)
	}
	text := "higher"
	if c.Value < 0 {
		text = "lower"
	}
	if size := t.size(c.Difference); size != "" {
		text += " by " + size
	}
	return text
}

// byFactor reports whether a difference is easier to read as a ratio.
func (t *telling) byFactor(d runs.Difference) bool {
	const large = 2
	if !d.Ratio.Known() || d.Error == 0 {
		return false
	}
	isLarge := max(d.Ratio.Value, 1/d.Ratio.Value) >= large
	return d.Skewed || isLarge && !t.w.Table.Kind(t.metric).IsShare()
}

// size formats the size of a significant difference. It returns "" if a lower bound leaves the size open.
func (t *telling) size(d runs.Difference) string {
	if d.First.Above || d.Second.Above {
		return ""
	}
	if !t.byFactor(d) {
		return t.Difference(d) + t.ofDowntimes(d)
	}
	ratio := d.Ratio
	if ratio.Value < 1 {
		ratio.Value, ratio.Low, ratio.High = 1/ratio.Value, 1/ratio.High, 1/ratio.Low
	}
	plain := document.TextOf(runs.Measure{})
	if math.IsInf(ratio.High, 1) {
		return "a factor of " + document.ThreeDigits(ratio.Low) + " or more"
	}
	if _, ok := plain.Places(ratio); !ok {
		return "a factor of " + plain.Value(ratio)
	}
	return "a factor of " + plain.Value(ratio) + " (95 % confidence interval " + plain.Interval(ratio) + ")"
}

// ofDowntimes returns a clause that compares what two availabilities lack, if both are near 100 %. Their difference then looks
// small even if one is down a thousand times as long. Otherwise ofDowntimes returns "".
func (t *telling) ofDowntimes(d runs.Difference) string {
	const farFromAll = 0.1
	first := 1 - d.First.Value
	second := 1 - d.Second.Value
	isAvailability := metrics.NatureOf(t.w.Table.Measures[t.metric].Name).Form == metrics.GoodShare
	if !isAvailability || min(first, second) <= 0 || max(first, second) > farFromAll {
		return ""
	}
	lack := "the share of failures"
	if t.w.Table.Kind(t.metric) == measure.KindTimeShare {
		lack = "the downtime"
	}
	verb := "divides"
	if second > first {
		verb = "multiplies"
	}
	factor := readable.Round(max(first, second)/min(first, second), 2)
	if factor == 1 {
		return ""
	}
	return fmt.Sprintf(", which %s %s by about %s", verb, lack, report.Number(factor))
}

// unproven says what is known of two means that cannot be said to differ.
func (t *telling) unproven(c effect.Change) string {
	var text string
	switch d := c.Difference; {
	case d.DiffersInShape():
		return seedOrder(d) + ", but " + shapesDiffer(d)
	case d.Partial:
		text = "the difference is unknown, " + sinceMissing
	case d.Inconclusive():
		text = "the difference is unknown, " + t.sinceUnfinished()
	case d.Rare:
		text = "there are too few events to compare the means"
	case d.Known() && d.Value == 0 && d.Error == 0:
		return "there is no difference"
	case !d.Known() || d.Error == 0:
		text = "there are too few runs to rule out chance"
	case d.Significant():
		return "a difference of " + t.size(d) + ", which may be chance among so many comparisons"
	case d.Skewed && d.Ratio.Low > 0 && !math.IsInf(d.Ratio.High, 1):
		text = "no significant difference (their ratio has the 95 % confidence interval " + document.TextOf(runs.Measure{}).Interval(d.Ratio) + ")"
	case d.Skewed:
		text = "no significant difference"
	default:
		text = "no significant difference (95 % confidence interval " + t.Interval(d.Estimate) + t.Apart + ")"
	}
	switch {
	case c.Claim == effect.Order:
		return seedOrder(c.Difference) + ", but " + text
	case !c.Known() && c.N > 1 && max(c.Higher, c.Lower) == c.N: // the seeds are too few for the sign test
		return text + " (" + seedOrder(c.Difference) + ")"
	}
	return text
}

// shapesDiffer says why the order of the seeds is all that is known of a difference.
func shapesDiffer(d runs.Difference) string {
	seeds := min(d.First.N, d.Second.N)
	return fmt.Sprintf("the runs differ in shape, and %d seeds can miss a kind of run that comes %s of the time, so the means may not differ",
		seeds, readable.Percent(runs.UnseenShare(seeds), 2))
}

// seedOrder counts the seeds in which the second value is the higher and the lower.
func seedOrder(d runs.Difference) string {
	more, fewer := "higher", "lower"
	most, least := d.Higher, d.Lower
	if least > most {
		more, fewer = fewer, more
		most, least = least, most
	}
	text := fmt.Sprintf("%s in %d of %d seeds", more, most, d.N)
	switch {
	case most == d.N:
	case least == 0:
		text += ", " + fewer + " in none"
	default:
		text += fmt.Sprintf(", %s in %d", fewer, least)
	}
	if d.Unordered > 0 {
		text += fmt.Sprintf(", unknown in %d", d.Unordered)
	}
	return text
}

// doubt says why incomplete runs leave the order of some means open. It returns "" if they do not.
func (t *telling) doubt(means []runs.Estimate) string {
	switch {
	case slices.ContainsFunc(means, func(e runs.Estimate) bool { return e.Partial }):
		return sinceMissing
	case slices.ContainsFunc(means, func(e runs.Estimate) bool { return e.Above }):
		return t.sinceUnfinished()
	}
	return ""
}

const sinceMissing = "since some runs have no value"

// sinceUnfinished gives the reason for the metric's lower bounds.
func (t *telling) sinceUnfinished() string {
	if kind := t.w.Table.Kind(t.metric); kind == measure.KindLatency || kind == measure.KindPercentile {
		return "since some operations got no response"
	}
	return "since some runs ended too early to tell"
}
