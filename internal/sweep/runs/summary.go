package runs

import (
	"encoding/csv"
	"io"
	"math"
	"slices"
	"strconv"

	"lightcone/models/reliability"
)

// Cell summarizes one metric at one point.
type Cell struct {
	Point, Measure int
	N, Missing     int // the number of runs with and without a value
	Mean           Estimate
	SD             float64 // NaN for fewer than two runs
	Median         Estimate
	P90, P99       Estimate
	Min, Max       float64 // NaN if there are no values
	Part, Whole    float64 // the summed numerator and denominator of Mean; NaN unless the metric is a ratio
}

// Estimate returns a statistic of a metric at a point, with its confidence interval.
//
// The mean of a proportion (see Table.Kind) has the Clopper-Pearson interval
// if it is 0 or 1 in every run at every point. Otherwise its interval is clipped to [0, 1]. A proportion of many events
// per run that happens to be equal in all runs is not a Bernoulli trial per run, and its interval is that single value.
// The mean of a ratio is the ratio of the sums over all runs (see Ratio). For a percentile, Mean gives the percentile
// of the samples of all runs (see Pooled); if the table lacks the samples, Method starts with UnpooledMethod.
//
// Under random faults, a mean duration comes from survival analysis of all intervals, and is a lower confidence bound if
// the runs are TooShort. A mean that rests on too few events is Rare, and has no interval. A share has the gamma
// interval of [reliability.Sums.Skewed] once two runs have an exception.
//
// Fewer than FewEqual runs with the same value give no interval, because the next run may well differ, unless they are
// Certain. Values that differ by less than a millionth count as the same. If a metric is never negative in the table,
// the interval of its mean does not extend below 0. An estimate that is a lower bound, or is Partial, has no interval.
//
// Under random crashes, a mean of availability is that of the long run. See package quorumloss.
func (t *Table) Estimate(point, measure int, s Statistic, level float64) Estimate {
	if s != Mean {
		return t.measured(point, measure, s, level)
	}
	if e, ok := t.longRun(point, measure, level); ok {
		return e
	}
	return t.allowForGap(t.measured(point, measure, s, level), point, measure)
}

// measured is like Estimate, but uses only the values of the runs.
func (t *Table) measured(point, measure int, s Statistic, level float64) Estimate {
	if s == Mean && t.sampled(point, measure) {
		e, _ := t.meanLength(point, measure, level, reliability.SkewedMean)
		return e
	}
	if bound, ok := t.withoutEvent(point, measure, level); ok && s == Mean {
		return bound
	}
	e := t.estimate(point, measure, s, level)
	pooled := s == Mean && t.Pooled(point, measure)
	if s == Mean && !pooled {
		if e.Known() && t.hasNoWidth(e, point, measure) {
			e.Error = 0 // so that no rule takes the noise for a distribution
		}
		e = t.allowForRareEvents(e, point, measure)
	}
	// This rule comes after all that widen an interval, so that none of them can restore one without width.
	if s == Mean && e.N < FewEqual && e.Known() && t.hasNoWidth(e, point, measure) && !t.Certain(point) {
		e.Low, e.High, e.Error, e.Method = math.NaN(), math.NaN(), math.NaN(), "none: too few runs that are all the same"
		if pooled {
			e.Method = PooledMethod + ", no interval: too few runs"
			e.Reason = ReasonFewRuns
		}
	}
	if pooled {
		return t.censor(e, point, measure, s)
	}
	if s == Mean && e.Reason == "" && !e.Known() && finite(e.Value) != nil {
		e.Reason = ReasonFewRuns
	}
	if s != Mean && math.IsInf(e.Value, 1) && t.isNines(measure) {
		e.Reason = ReasonNoEvent // JSON has no infinity, and would show only a missing value
	}
	if s == Mean && e.N > 0 && t.isPercentile(measure) {
		e.Method = UnpooledMethod + "; " + e.Method
	}
	if s == Mean && e.Low < 0 && e.Value >= 0 && t.positive(measure) {
		e.Low = 0
		e.Method += ", not below 0"
	}
	return t.censor(e, point, measure, s)
}

// hasNoWidth reports whether a confidence interval shows only that the runs were all the same.
func (t *Table) hasNoWidth(e Estimate, point, metric int) bool {
	// Student's interval from two runs is about twelve times as wide as their spread.
	const widest = 100 * negligible
	return e.Low == e.High || t.allEqual(point, metric) && e.High-e.Low <= widest*math.Abs(e.Value)
}

func (t *Table) estimate(point, measure int, s Statistic, level float64) Estimate {
	if s == Mean && t.Pooled(point, measure) {
		return t.pooledPercentile(point, measure, level)
	}
	if s == Mean && t.Ratio(point, measure) {
		return t.pooled(point, measure, level)
	}
	xs := t.valuesFor(point, measure, s)
	suited := t.Suited(point, measure, s)
	if suited != s && !t.coin(measure) {
		suited = s
	}
	e := suited.Of(xs, level)
	if s == Mean && t.Kind(measure).IsShare() && all(xs, func(x float64) bool { return 0 <= x && x <= 1 }) && (e.Low < 0 || e.High > 1) {
		e.Low, e.High = max(0, e.Low), min(1, e.High)
		e.Method += ", within 0 and 1"
	}
	return e
}

// Cell summarizes a metric at a point, with intervals at level Confidence.
func (t *Table) Cell(point, measure int) Cell {
	xs := t.valuesFor(point, measure, Median)
	c := Cell{Point: point, Measure: measure, N: len(xs), Missing: len(t.At(point)) - len(xs),
		Mean: t.Estimate(point, measure, Mean, Confidence), SD: math.NaN(), Min: math.NaN(), Max: math.NaN(), Part: math.NaN(), Whole: math.NaN()}
	if t.Ratio(point, measure) {
		c.Part, c.Whole = t.sums(point, measure).total()
	}
	of := func(p float64) Estimate { return t.Estimate(point, measure, Quantile(p), Confidence) }
	c.Median, c.P90, c.P99 = of(0.5), of(0.9), of(0.99)
	if len(xs) > 0 {
		c.SD, c.Min, c.Max = deviation(xs), slices.Min(xs), slices.Max(xs)
	}
	return c
}

// Failed returns the proportion of a point's runs in which a check failed, with its confidence interval.
func (t *Table) Failed(point int) Estimate {
	rows, failed := t.At(point), 0
	for i := range rows {
		if rows[i].Failed != "" {
			failed++
		}
	}
	return Share(failed, len(rows), Confidence)
}

// Verdicts returns the number of runs with each verdict at a point, ordered by the verdicts' first occurrence in the
// table.
func (t *Table) Verdicts(point int) []Count {
	verdicts := t.allVerdicts()
	counts := make([]Count, len(verdicts))
	for i, verdict := range verdicts {
		counts[i].Name = verdict
	}
	for _, r := range t.At(point) {
		counts[slices.Index(verdicts, r.Verdict)].N++
	}
	return slices.DeleteFunc(counts, func(c Count) bool { return c.N == 0 })
}

// Count is a name with its number of occurrences.
type Count struct {
	Name string
	N    int
}

// WriteSummaryCSV writes one row for each metric at each point. The columns are the factors as in WriteCSV, the metric
// and its unit, n and missing, and the statistics with the ends of their intervals. The first metric of each point is
// "failed", the proportion of runs in which a check failed. If the table has ratios, the columns part and whole hold
// their summed numerators and denominators. If it has lower bounds, the last columns count them and mark the statistics
// that depend on them. Unknown values are empty. A factor with the name of another column gets the prefix run_.
func (t *Table) WriteSummaryCSV(w io.Writer) error {
	if err := t.Check(); err != nil {
		return err
	}
	c := csv.NewWriter(w)
	factors := t.headers()
	factors = texts(factors[:slices.Index(factors, fixed[0])])
	names := append(factors, "measure", "unit", "n", "missing", "mean", "mean_low", "mean_high", "method", "sd",
		"median", "median_low", "median_high", "p90", "p90_low", "p90_high", "p99", "p99_low", "p99_high", "min", "max")
	if len(t.ratios()) > 0 {
		names = append(names, "part", "whole")
	}
	width := len(names)
	hasBounds := len(t.boundedMetrics()) > 0
	if hasBounds {
		names = append(names, summaryBoundHeaders...)
	}
	for i := range factors {
		// A statistic keeps its name, by which the reader will look for it.
		for slices.Contains(names[i+1:], names[i]) || slices.Contains(names[:i], names[i]) {
			names[i] = "run_" + names[i]
		}
	}
	if err := c.Write(names); err != nil {
		return err
	}
	write := func(record []string, cell Cell) error {
		record = record[:width]
		if hasBounds {
			record = append(record, summaryBoundCells(cell)...)
		}
		return c.Write(record)
	}
	valued := t.valued()
	for p := range t.Points {
		levels := t.levelCells(nil, p, valued)
		if err := write(failedRecord(slices.Clone(levels), t.Failed(p)), Cell{}); err != nil {
			return err
		}
		for m := range t.Measures {
			cell := t.Cell(p, m)
			if err := write(t.cellRecord(slices.Clone(levels), cell), cell); err != nil {
				return err
			}
		}
	}
	c.Flush()
	return c.Error()
}

func failedRecord(record []string, e Estimate) []string {
	record = append(record, "failed", "of runs", strconv.Itoa(e.N), "0")
	record = append(triple(record, e), e.Method)
	return append(record, make([]string, 14)...) // sd, three quantiles with their intervals, min, max, part, whole
}

func (t *Table) cellRecord(record []string, c Cell) []string {
	m := t.Measures[c.Measure]
	record = append(record, text(m.Name), m.Unit, strconv.Itoa(c.N), strconv.Itoa(c.Missing))
	record = append(triple(record, c.Mean), c.Mean.Method, formatFloat(c.SD))
	for _, e := range []Estimate{c.Median, c.P90, c.P99} {
		record = triple(record, e)
	}
	return append(record, formatFloat(c.Min), formatFloat(c.Max), formatFloat(c.Part), formatFloat(c.Whole))
}

func triple(record []string, e Estimate) []string {
	return append(record, formatFloat(e.Value), formatFloat(e.Low), formatFloat(e.High))
}

// Summary is the machine-readable summary of a table. Unknown values and infinite interval ends are null.
type Summary struct {
	Factors []SummaryFactor `json:"factors"`
	Points  []SummaryPoint  `json:"points"`
}

// SummaryFactor is one factor of a Summary.
type SummaryFactor struct {
	Name   string   `json:"name"`
	Unit   string   `json:"unit"`
	Levels []string `json:"levels"`
}

// SummaryPoint is one point of a Summary.
type SummaryPoint struct {
	Levels   []SummaryLevel   `json:"levels"`
	Runs     int              `json:"runs"`
	Failed   SummaryEstimate  `json:"failed"` // the proportion of runs
	Verdicts []SummaryCount   `json:"verdicts"`
	Measures []SummaryMeasure `json:"measures"`
}

// SummaryLevel is a level of a factor: its label and, for a numeric factor, its value in the factor's unit.
type SummaryLevel struct {
	Factor string   `json:"factor"`
	Label  string   `json:"label"`
	Value  *float64 `json:"value"`
}

// SummaryCount is the number of runs with one verdict.
type SummaryCount struct {
	Verdict string `json:"verdict"`
	Runs    int    `json:"runs"`
}

// SummaryMeasure summarizes one metric at one point.
type SummaryMeasure struct {
	Name    string          `json:"name"`
	ID      string          `json:"id"` // see MetricIDs
	Unit    string          `json:"unit"`
	N       int             `json:"n"`
	Missing int             `json:"missing"`
	Mean    SummaryEstimate `json:"mean"`
	SD      *float64        `json:"sd"`
	Median  SummaryEstimate `json:"median"`
	P90     SummaryEstimate `json:"p90"`
	P99     SummaryEstimate `json:"p99"`
	Min     *float64        `json:"min"`
	Max     *float64        `json:"max"`
	Part    *float64        `json:"part"` // the summed numerator and denominator of the mean; null unless the metric is a ratio
	Whole   *float64        `json:"whole"`
	Spread  *Spread         `json:"spread,omitempty"` // set if the runs fall into distinct groups
}

// SummaryEstimate is an Estimate in a Summary.
type SummaryEstimate struct {
	Value  *float64 `json:"value"`
	Low    *float64 `json:"low"`
	High   *float64 `json:"high"`
	Error  *float64 `json:"error"`
	Level  float64  `json:"level"`
	N      int      `json:"n"`
	Method string   `json:"method"`
	Above  bool     `json:"above,omitempty"` // the value is a lower bound
	Below  bool     `json:"below,omitempty"` // the value is an upper bound

	Reason Reason `json:"reason,omitempty"` // why there is no interval, or why it may be too narrow

	Bounds  int  `json:"lower_bounds,omitempty"` // runs, among n, whose value is a lower bound
	Missing int  `json:"missing,omitempty"`      // runs, besides n, that have no value
	Partial bool `json:"partial,omitempty"`      // those runs could change the value by any amount

	Events   int     `json:"events,omitempty"`    // the events on which a mean rests, if they may be rare
	Rare     bool    `json:"rare,omitempty"`      // there are too few of them for an interval
	TooShort bool    `json:"too_short,omitempty"` // the value is a lower confidence bound, because the runs end too early
	Settles  float64 `json:"settles_s,omitempty"` // a duration of the runs that is likely to show the mean

	LightTail bool `json:"light_tail,omitempty"` // the upper limit assumes a light tail
}

// JSON converts the estimate for use in a Summary.
func (e Estimate) JSON() SummaryEstimate {
	return SummaryEstimate{
		Value:   finite(e.Value),
		Low:     finite(e.Low),
		High:    finite(e.High),
		Error:   finite(e.Error),
		Level:   e.Level,
		N:       e.N,
		Method:  e.Method,
		Above:   e.Above,
		Below:   e.Below,
		Reason:  e.Reason,
		Bounds:  e.Bounds,
		Missing: e.Missing,
		Partial: e.Partial,

		Events:   e.Events,
		Rare:     e.Rare,
		TooShort: e.TooShort,
		Settles:  e.Settles,

		LightTail: e.LightTail,
	}
}

// finite returns a pointer to x, or nil if JSON cannot represent x.
func finite(x float64) *float64 {
	if math.IsNaN(x) || math.IsInf(x, 0) {
		return nil
	}
	return &x
}

// Summary summarizes every metric at every point.
func (t *Table) Summary() Summary {
	s := Summary{Factors: []SummaryFactor{}, Points: []SummaryPoint{}}
	for _, f := range t.Factors {
		sf := SummaryFactor{f.Name, f.Unit, []string{}}
		for _, l := range f.Levels {
			sf.Levels = append(sf.Levels, l.Label)
		}
		s.Factors = append(s.Factors, sf)
	}
	for p := range t.Points {
		s.Points = append(s.Points, t.summaryPoint(p))
	}
	return s
}

func (t *Table) summaryPoint(p int) SummaryPoint {
	s := SummaryPoint{Levels: []SummaryLevel{}, Runs: len(t.At(p)), Failed: t.Failed(p).JSON(), Measures: []SummaryMeasure{}}
	for f, l := range t.Points[p] {
		level := t.Factors[f].Levels[l]
		s.Levels = append(s.Levels, SummaryLevel{t.Factors[f].Name, level.Label, finite(level.Value)})
	}
	for _, c := range t.Verdicts(p) {
		s.Verdicts = append(s.Verdicts, SummaryCount{c.Name, c.N})
	}
	ids := t.MetricIDs()
	for m := range t.Measures {
		c := t.Cell(p, m)
		s.Measures = append(s.Measures, SummaryMeasure{t.Measures[m].Name, ids[t.Measures[m].Name], t.Measures[m].Unit, c.N, c.Missing, c.Mean.JSON(),
			finite(c.SD), c.Median.JSON(), c.P90.JSON(), c.P99.JSON(), finite(c.Min), finite(c.Max), finite(c.Part), finite(c.Whole), t.Spread(p, m)})
	}
	return s
}

// summaryBoundHeaders names the columns of summaryBoundCells.
var summaryBoundHeaders = []string{"lower_bounds", "mean_above", "median_above", "p90_above", "p99_above"}

// summaryBoundCells returns the number of runs with a lower bound, and a mark for each statistic that is one.
func summaryBoundCells(c Cell) []string {
	cells := []string{strconv.Itoa(c.Mean.Bounds)}
	for _, e := range []Estimate{c.Mean, c.Median, c.P90, c.P99} {
		cells = append(cells, formatFloat(indicator(e.Above)))
	}
	return cells
}

// Incomplete says how many runs at the given points have only a lower bound for a statistic, and how many have no
// value. Each phrase completes "the value is", as in "missing from 3 of 40 runs at network.loss=0.8".
func (t *Table) Incomplete(points []int, metric int, s Statistic) []string {
	var bounds, missing, eventless []runCount
	perEvent := slices.ContainsFunc(points, func(point int) bool { return t.perEvent(point, metric) })
	for _, point := range points {
		e := t.Estimate(point, metric, s, Confidence)
		if e.Bounds > 0 && (e.Above && !e.TooShort && !e.Rare || s != Mean) {
			bounds = append(bounds, runCount{point, e.Bounds})
		}
		switch {
		case e.Missing == 0:
		case perEvent && !e.Partial:
			eventless = append(eventless, runCount{point, e.Missing})
		default:
			missing = append(missing, runCount{point, e.Missing})
		}
	}
	var phrases []string
	if len(bounds) > 0 {
		phrases = append(phrases, "a lower bound in "+t.describeCounts(bounds))
	}
	if len(missing) > 0 {
		phrases = append(phrases, "missing from "+t.describeCounts(missing))
	}
	if len(eventless) > 0 {
		phrases = append(phrases, "undefined in "+t.describeCounts(eventless)+", which had no such event")
	}
	return phrases
}
