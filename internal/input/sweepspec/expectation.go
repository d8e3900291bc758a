package sweepspec

import (
	"math"
	"slices"

	"lightcone/experiments/result"
	"lightcone/internal/sweep/runs"
	"lightcone/sim/measure"
)

// Expectation holds the measured and expected values of a statistic of a metric at one point.
type Expectation struct {
	Point     int
	Measure   string
	Statistic string        // mean, median, p99, ...
	Value     runs.Estimate // with its 95 % confidence interval
	Bound     Bound
	Expected  float64
	Error     float64 // standard error of Expected, if it is itself sampled
	Within    float64 // tolerance relative to Expected, in addition to sampling error
	Agrees    result.Agreement
	Source    string // the formula or model that gives Expected
	Because   string // the declared reason for a difference, if any
}

// Bound says whether an expected value is exact, an upper bound or a lower bound.
type Bound uint8

// The bounds.
const (
	Exactly Bound = iota // the statistic should equal the expected value
	AtMost
	AtLeast
)

// String returns the words that precede the expected value, such as "at most ".
func (b Bound) String() string { return [...]string{"", "at most ", "at least "}[b] }

// Finding is the result of checking an expectation.
type Finding uint8

// The findings. Only Agreed and Explained count as expected.
const (
	Agreed      Finding = iota // the statistic agrees with the expected value
	Explained                  // it differs, for the reason declared in Because
	Undecidable                // there are not enough runs to tell
	Unshown                    // it agrees, although it was declared to differ
	Contrary                   // it differs
)

// String returns the finding as it is printed and stored in JSON.
func (f Finding) String() string {
	return [...]string{"agrees", "differs as explained", "cannot be told", "agrees, though declared to differ", "differs"}[f]
}

// AsExpected reports whether the finding matches the declaration.
func (f Finding) AsExpected() bool { return f <= Explained }

// Finding returns the result of the check.
func (e Expectation) Finding() Finding {
	switch {
	case e.Agrees == result.Unknown:
		return Undecidable
	case e.Because != "" && e.Agrees == result.Differs:
		return Explained
	case e.Because != "":
		return Unshown
	case e.Agrees == result.Differs:
		return Contrary
	}
	return Agreed
}

// FalseAlarm is the probability that a sweep reports any difference when all of its expectations are true. Each
// expectation is tested at this level divided by their number (the Bonferroni correction).
const FalseAlarm = 0.001

// declaredChance is the significance level for a metric that the scenario says should differ from its formula: the
// probability of confirming such a difference when there is none.
const declaredChance = 0.01

// AgreementOf tests an expectation against the runs in t. e.Value must hold the measured statistic. The parameter
// chance is the significance level: the highest probability of rejecting a true expectation.
func AgreementOf(t *runs.Table, measure int, s runs.Statistic, e Expectation, chance float64) result.Agreement {
	v := e.Value.Value
	if math.IsNaN(v) || s == runs.Mean && math.IsInf(v, 0) || math.IsNaN(e.Expected) || math.IsInf(e.Expected, 0) {
		return result.Unknown
	}
	if e.Value.Partial {
		return result.Unknown
	}
	if e.Value.Above {
		return byBound(t, measure, s, e, chance)
	}
	agreement := byValue(t, measure, s, e, chance)
	if agreement == result.Agrees && !confirmable(t, measure, s, e, chance) {
		return result.Unknown
	}
	return agreement
}

// confirmable reports whether the runs saw enough to confirm an expectation that they do not refute.
func confirmable(t *runs.Table, measure int, s runs.Statistic, e Expectation, chance float64) bool {
	// Random faults cause an outage sooner or later, so here even "never" is a claim about a rate.
	if t.Random(e.Point) && t.Eventless(e.Point, measure) && slices.Contains(result.OfOutages, t.Measures[measure].Name) {
		if e.span().Never(true) || t.Measures[measure].Name == result.LongestName {
			return false
		}
	}
	if e.isOneRunWithTolerance() && !t.Random(e.Point) {
		return true
	}
	return t.Confirms(e.Point, measure, s, e.span()) && rulesOutTenfold(t, measure, s, e, chance)
}

// rulesOutTenfold reports whether the runs refute a mean of ten times the expected one. A handful of runs of a skewed
// metric can all be small by chance, and their confidence interval is then narrow too.
func rulesOutTenfold(t *runs.Table, measure int, s runs.Statistic, e Expectation, chance float64) bool {
	const handful, factor = 10, 10
	tenfold := runs.Range{Low: factor * e.span().High, High: math.Inf(1)}
	hasScale := tenfold.Low > 0 && !math.IsInf(tenfold.Low, 1)
	isPossible := tenfold.Low < 1 || !t.Kind(measure).IsShare()
	varies := e.Value.Error > 0
	if s != runs.Mean || e.Value.N >= handful || !hasScale || !isPossible || !varies || countsOperations(t, e.Point, measure) {
		return true
	}
	return t.Judge(e.Point, measure, s, tenfold, max(chance, FalseAlarm)) == runs.Refuted
}

// countsOperations reports whether the value of each run rests on its many operations, so that chance cannot make it tiny.
func countsOperations(t *runs.Table, point, metric int) bool {
	kind := t.Kind(metric)
	return t.Pooled(point, metric) || t.Ratio(point, metric) && (kind == measure.KindShare || kind == measure.KindThroughput)
}

// byValue tests an expectation against a measured value that is not a bound.
func byValue(t *runs.Table, measure int, s runs.Statistic, e Expectation, chance float64) result.Agreement {
	v, expected := e.Value.Value, e.span()
	if expected.Low <= v && v <= expected.High {
		return result.Agrees
	}
	if s == runs.Mean && t.Contradicts(e.Point, measure, expected) {
		return result.Differs
	}
	if e.Because != "" {
		chance = declaredChance
	}
	switch t.Judge(e.Point, measure, s, expected, chance) {
	case runs.Refuted:
		return result.Differs
	case runs.Upheld:
		return result.Agrees
	}
	if e.isOneRunWithTolerance() {
		return result.Differs
	}
	return result.Unknown
}

// isOneRunWithTolerance reports whether the expectation is tested against a single run, which has no confidence interval
// and can only be compared with the tolerance.
func (e Expectation) isOneRunWithTolerance() bool {
	return e.Within > 0 && e.Value.N == 1 && !e.Value.Rare
}

// byBound tests an expectation when the measured value is only a lower bound. An "at least" expectation agrees if the
// measured value reaches the expected one. An exact or "at most" expectation differs if the measured value exceeds the
// expected one. All other cases are unknown.
func byBound(t *runs.Table, measure int, s runs.Statistic, e Expectation, chance float64) result.Agreement {
	expected := e.span()
	switch {
	case e.Bound == AtLeast && e.Value.Value >= expected.Low:
		return result.Agrees
	case e.Bound == AtLeast || e.Value.Value <= expected.High:
		return result.Unknown
	}
	expected.Low = math.Inf(-1)
	if t.Judge(e.Point, measure, s, expected, chance) == runs.Refuted {
		return result.Differs
	}
	return result.Unknown
}

// span returns the range of values that agree with the expectation.
func (e Expectation) span() runs.Range {
	off := e.Within * math.Abs(e.Expected)
	r := runs.Range{Low: e.Expected - off, High: e.Expected + off, Error: e.Error}
	switch e.Bound {
	case AtMost:
		r.Low = math.Inf(-1)
	case AtLeast:
		r.High = math.Inf(1)
	}
	return r
}
