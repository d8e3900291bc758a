// Package goal finds the points of a sweep that meet bounds such as availability_by_time>99.99%.
//
// [Parse] reads a goal, and [Goal.In] converts it to the unit of its metric. [Bound.Judge] compares it with a
// confidence interval. [Decide] takes the findings of all points, and gives the answer. Package limit searches between
// the points.
package goal

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/internal/input/amount"
	"lightcone/internal/text/mismatch"
)

// Goal is a bound on a metric, as the user wrote it.
type Goal struct {
	Metric   string
	Relation string // <, <=, > or >=; or = in a goal that the caller judges itself
	Value    string // with its unit, such as 99.99%, 40ms or 1/month
}

// String returns the goal in the form that Parse reads.
func (g Goal) String() string { return g.Metric + g.Relation + g.Value }

const examples = "'availability_by_time>99.99%' or 'latency_p99<40ms'"

// Parse reads METRIC<VALUE, or the same with <=, > or >=. It also reads NAME=VALUE for the names in own, such as
// survives=site. The caller checks and judges those goals itself.
func Parse(text string, own ...string) (Goal, error) {
	at := strings.IndexAny(text, "<>=")
	if at < 0 {
		return Goal{}, mismatch.Got("--goal %q has no bound", text).Want("a goal such as %s; "+
			"put it in quotes, or the shell takes < and > for redirections", examples)
	}
	end := at + 1
	if text[at] != '=' && strings.HasPrefix(text[end:], "=") {
		end++
	}
	g := Goal{
		Metric:   strings.TrimSpace(text[:at]),
		Relation: text[at:end],
		Value:    strings.TrimSpace(text[end:]),
	}
	isOwn := slices.Contains(own, g.Metric)
	switch {
	case g.Metric == "" || g.Value == "" || strings.ContainsAny(g.Value, "<>="):
		return Goal{}, mismatch.Got("--goal is %q", text).Want("one metric and one bound, such as %s; repeat --goal for more", examples)
	case isOwn && g.Relation != "=":
		return Goal{}, mismatch.Got("--goal is %q", text).Want("%s=%s", g.Metric, g.Value)
	case isOwn:
		return g, nil
	case g.Relation == "=":
		return Goal{}, mismatch.Got("--goal is %q", text).Want("<, <=, > or >= in place of =")
	}
	if _, ok := parseQuantity(g.Value); !ok {
		return Goal{}, mismatch.Got("--goal %q has the bound %q", text, g.Value).Want("a number, a percentage, a duration or a rate, "+
			"such as 3, 99.99%%, 40ms or 1/month%s", amount.Comma(g.Value))
	}
	return g, nil
}

// IsRate reports whether the bound is a number of events per time, such as 1/month.
func (g Goal) IsRate() bool {
	q, _ := parseQuantity(g.Value)
	return q.kind == rate
}

// In converts a goal to the unit of its metric. The unit is a unit of time, a share ("of the time"), a rate ("1/s"), a
// time per period ("s/year"), or anything else. A bound without a unit is taken to be in that of the metric.
func (g Goal) In(unit string) (Bound, error) {
	q, _ := parseQuantity(g.Value) // Parse has checked it
	top, bottom, _ := strings.Cut(unit, "/")
	length, isTime := secondsIn(top)
	period, isPerTime := secondsIn(bottom)
	isShare := strings.HasPrefix(unit, "of ")
	b := Bound{
		Limit:  q.value,
		Upper:  strings.HasPrefix(g.Relation, "<"),
		Strict: !strings.HasSuffix(g.Relation, "="),
		share:  isShare || q.kind == percentage,
	}
	switch {
	case q.kind == number && isShare && q.value > 1:
		return Bound{}, fmt.Errorf("--goal '%s': %s is a share, want a number up to 1, or a percentage such as %s%%", g, g.Metric, g.Value)
	case q.kind == number:
	case q.kind == timeShare && isShare && !b.Upper:
		return Bound{}, fmt.Errorf("--goal '%s': %s is a budget of downtime, want it as an upper bound, or a percentage such as 99.9%%", g, g.Value)
	case (q.kind == percentage || q.kind == timeShare) && (isShare || unit == ""):
	case q.kind == duration && isTime:
		b.Limit /= length
	case q.kind == timeShare && isTime && isPerTime:
		b.Limit *= period / length
	case q.kind == rate && isPerTime && !isTime:
		b.Limit *= period
	default:
		want := "a plain number"
		switch {
		case isTime:
			want = "a duration, such as 2s"
		case isPerTime:
			want = "a rate, such as 10/s"
		case isShare:
			want = "a percentage, such as 99.9%"
		}
		return Bound{}, fmt.Errorf("--goal '%s': %s does not fit the unit of %s, want %s", g, g.Value, g.Metric, want)
	}
	return b, nil
}

// quantity is the value of a bound. Times are in seconds.
type quantity struct {
	value float64
	kind  kind
}

type kind uint8

const (
	number     kind = iota
	percentage      // 99.9%
	duration        // 40ms
	rate            // 1/month
	timeShare       // 5m/year
)

func parseQuantity(text string) (quantity, bool) {
	if top, bottom, isRatio := strings.Cut(text, "/"); isRatio {
		period, ok := secondsIn(strings.TrimSpace(bottom))
		if !ok {
			period, ok = parseSeconds(bottom)
		}
		if !ok || period <= 0 {
			return quantity{}, false
		}
		if n, err := amount.Number(top); err == nil {
			return quantity{n / period, rate}, true
		}
		seconds, ok := parseSeconds(top)
		return quantity{seconds / period, timeShare}, ok
	}
	if n, err := amount.Number(text); err == nil {
		return quantity{n, number}, true
	}
	if share, err := amount.Share(text); err == nil {
		return quantity{share, percentage}, true
	}
	seconds, ok := parseSeconds(text)
	return quantity{seconds, duration}, ok
}

// parseSeconds reads a duration. Unlike one in a scenario, it may be in months, or longer than a time.Duration.
func parseSeconds(text string) (float64, bool) {
	if d, err := amount.Duration(text); err == nil {
		return d.Seconds(), true
	}
	digits, unit, _ := amount.Split(text)
	n, err := amount.Number(digits)
	length, ok := secondsIn(unit)
	return n * length, ok && err == nil
}

// secondsIn returns the length of a unit of time. A month is a twelfth of a year.
func secondsIn(unit string) (float64, bool) {
	if unit == "month" || unit == "months" || unit == "mo" {
		const year = 365 * 24 * time.Hour
		return year.Seconds() / 12, true
	}
	_, length, ok := amount.Unit(unit)
	return length.Seconds(), ok
}
