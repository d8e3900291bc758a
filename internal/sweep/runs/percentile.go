package runs

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"sync"
	"time"

	"lightcone/models/reliability"
	"lightcone/sim/measure"
)

// The prefixes of Estimate.Method for a percentile over several runs.
const (
	// PooledMethod marks the percentile of the samples of all runs.
	PooledMethod = "pooled samples"
	// UnpooledMethod marks the mean of the runs' own percentiles, which is all that results without histograms can give.
	UnpooledMethod = "mean of per-run percentiles, not pooled"
)

var percentileName = regexp.MustCompile(`, (median|p[0-9.]+|[0-9.]+(st|nd|rd|th) percentile)$`)

// IsPercentile reports whether a metric's name marks it as a percentile, as in "latency, p95".
func (m Measure) IsPercentile() bool { return percentileName.MatchString(m.Name) }

var maximumName = regexp.MustCompile(`(^|: )((max|maximum|longest|peak|deepest|highest|largest) |recovery point$)|, max(imum)?$`)

// IsMaximum reports whether a metric's name marks it as the highest value of a run, as in "max clock skew". The mean over the runs
// is no maximum, so it must not go by that name alone.
func (m Measure) IsMaximum() bool { return maximumName.MatchString(m.Name) }

// MeanOfMaxima names the mean of a metric for which [Measure.IsMaximum] is true, after the metric's own name.
const MeanOfMaxima = "mean of runs"

func (t *Table) isPercentile(metric int) bool { return t.Kind(metric) == measure.KindPercentile }

// Pooled reports whether a metric is a percentile whose samples are known for every run of a point that has a value. Its estimate
// for the statistic Mean is then the percentile of all these samples.
func (t *Table) Pooled(point, metric int) bool {
	rows := t.At(point)
	return slices.ContainsFunc(rows, func(r Row) bool { return r.hasSamples(metric) }) &&
		!slices.ContainsFunc(rows, func(r Row) bool { return !r.hasSamples(metric) && !math.IsNaN(r.Values[metric]) })
}

func (r *Row) hasSamples(metric int) bool {
	return r.Percentiles != nil && r.Percentiles[metric].Samples != "" && !math.IsNaN(r.Values[metric])
}

// pool is a percentile of the combined samples of several runs.
type pool struct {
	measure.Samples
	p           float64
	unit        float64 // the metric's unit, in nanoseconds
	value       float64
	least, most float64   // the range of the runs' own percentiles, which contains the pooled one
	censored    int       // samples that are only lower bounds, from runs in which such a bound is below value
	isExact     bool      // the runs are Certain
	isSame      bool      // the runs all have the same percentile
	residuals   []float64 // each run's contribution to the error in the share of samples beyond value
}

// poolOf pools the runs of a point.
func (t *Table) poolOf(point, metric int) *pool {
	o := &pool{least: math.Inf(1), most: math.Inf(-1), value: math.NaN()}
	o.unit = cmp.Or(math.Round(1e9*secondsPer[t.Measures[metric].Unit]), float64(time.Millisecond))
	o.isExact = t.Certain(point)
	o.isSame = t.allEqual(point, metric)
	var parts []measure.Packed
	for _, r := range t.At(point) {
		if r.hasSamples(metric) {
			own := r.Percentiles[metric]
			o.AddPacked(own.Samples)
			o.p, o.least, o.most = own.Quantile, min(o.least, r.Values[metric]), max(o.most, r.Values[metric])
			parts = append(parts, own.Samples)
		}
	}
	if o.N == 0 {
		return o
	}
	o.value = min(max(o.quantile(o.p), o.least), o.most)
	at, share := o.Quantile(o.p), 0.0
	within, all := make([]float64, len(parts)), make([]float64, len(parts))
	for i, part := range parts {
		within[i], all[i] = part.Within(at)
		if n, least := part.Censored(); float64(least)/o.unit <= o.value {
			o.censored += n
		}
		share += within[i] / float64(o.N)
	}
	for i := range parts {
		o.residuals = append(o.residuals, (share*all[i]-within[i])/float64(o.N))
	}
	return o
}

func (o *pool) quantile(p float64) float64 { return float64(o.Quantile(p)) / o.unit }

// tail is the number of samples beyond the percentile.
func (o *pool) tail() float64 { return float64(o.N) * min(o.p, 1-o.p) }

// shareError is the standard error of the share of samples beyond the percentile. Runs are independent; samples of one run are not.
func (o *pool) shareError() float64 {
	n := float64(len(o.residuals))
	return max(deviation(o.residuals)*math.Sqrt(n), math.Sqrt(o.p*(1-o.p)/float64(o.N)))
}

// Bounds below which a pooled percentile has no confidence interval.
const (
	minPooledRuns = 3
	minPooledTail = 5 // samples beyond the percentile
)

// woodruff returns the percentile with Woodruff's confidence interval. A censored sample, whose true value is unknown,
// counts as its lower bound.
func (o *pool) woodruff(level float64) Estimate {
	n := len(o.residuals)
	e := Estimate{Value: o.value, Low: math.NaN(), High: math.NaN(), Level: level, Error: math.NaN(), N: n}
	switch {
	case o.isSame && (o.isExact || o.tail() >= minPooledTail): // otherwise all runs may have missed the tail
		e.Low, e.High, e.Error, e.Method = o.value, o.value, 0, PooledMethod+", all the same"
	case n < minPooledRuns:
		e.Method = PooledMethod + ", no interval: too few runs"
		e.Reason = ReasonFewRuns
	case o.tail() < minPooledTail:
		e.Method = PooledMethod + ", no interval: too few samples beyond the percentile"
		e.Reason = ReasonFewSamples
	default:
		shareError := o.shareError() * o.fewClusters()
		if o.p > 0.5 { // a rare backlog hardly moves a median
			shareError *= fewRuns(n)
		}
		e.Low, e.High = reliability.Woodruff(o.quantile, o.p, shareError, n, level)
		e.Low, e.High, e.Method = min(e.Low, o.value), max(e.High, o.value), PooledMethod+", Woodruff"
		e.Error = (e.High - e.Low) / 2 / (usual * reliability.Widening(Confidence, level, n) * studentOverNormal(n))
	}
	return e
}

// fewRuns returns the factor by which to widen a confidence interval from n runs, since a few runs tend to miss rare
// long backlogs. It is calibrated on the M/M/1 queue.
func fewRuns(n int) float64 { return 1 + 2/math.Sqrt(float64(n)) }

// fewClusters returns an extra factor by which to widen the confidence interval when most samples beyond the percentile
// come from a handful of runs.
func (o *pool) fewClusters() float64 { return 1 + 2*max(0, o.shareError()/(1-o.p)-0.3) }

// studentOverNormal returns the length of Student's 95% interval for n runs, relative to the normal interval.
func studentOverNormal(n int) float64 {
	if known, ok := studentLengths.Load(n); ok {
		return known.(float64)
	}
	length := reliability.ByBatches(0, 1, n, Confidence).High / usual
	studentLengths.Store(n, length)
	return length
}

// studentLengths caches studentOverNormal, which is slow, and which every comparison of a sweep needs.
var studentLengths sync.Map

// estimate is like woodruff, but widens the interval by the histogram's resolution. A lower bound gets no interval.
func (o *pool) estimate(level float64) Estimate {
	e := o.woodruff(level)
	const coarse, material = 0.25, 0.05 // as shares of the tail
	if lo, hi, n := o.Bucket(time.Duration(math.Round(o.value * o.unit))); e.Error > 0 && float64(n) > coarse*o.tail() {
		e.Low, e.High = min(e.Low, float64(lo)/o.unit), max(e.High, float64(hi)/o.unit)
	}
	if float64(o.censored) > material*o.tail() {
		e.Above, e.Low, e.High, e.Error, e.Method = true, math.NaN(), math.NaN(), math.NaN(), PooledMethod+", no interval: a lower bound"
		e.Reason = ReasonLowerBounds
	}
	return e
}

// linearized returns one term for each run, by the delta method. Their mean is the percentile, and their standard error
// is the percentile's. It returns nil if that error is unknown.
func (o *pool) linearized() []float64 {
	e := o.woodruff(Confidence)
	if !e.Known() {
		return nil
	}
	// The slope of the quantile function turns an error in the share of samples into one in the percentile.
	low := max(o.p-usual*o.shareError(), o.p/2)
	high := min(o.p+usual*o.shareError(), (1+o.p)/2)
	slope := (o.quantile(high) - o.quantile(low)) / (high - low)
	const clustered = 1.5 // times the error of independent samples, which is large too if the tail has few
	if o.fewClusters() > 1 && o.shareError() > clustered*math.Sqrt(o.p*(1-o.p)/float64(o.N)) {
		// One backlog fills the tail and flattens its slope, so the much wider interval must set the error.
		slope = e.Error / o.shareError()
	}
	if e.Error == 0 {
		slope = 0
	}
	terms := make([]float64, len(o.residuals))
	for i, residual := range o.residuals {
		terms[i] = o.value + float64(slope*residual*float64(len(terms)))
	}
	return terms
}
