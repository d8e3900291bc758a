package runs

import (
	"math"
	"slices"
	"strings"

	"gonum.org/v1/gonum/mathext"

	"lightcone/models/reliability"
	"lightcone/sim/measure"
)

const (
	// eventsToCompare is the number of runs that must have an event before two means that depend on the events' sizes
	// are compared, unless the means are far apart. With fewer, many short outages look worse than rare long ones in
	// most sweeps.
	eventsToCompare = 10
	// fewPairs is the number of pairs below which no skewness correction is applied. Differences are less skewed than
	// the runs themselves.
	fewPairs = 12
	// skewedWidth is the factor between the ends of a ratio's interval beyond which the ratio says more than the
	// difference.
	skewedWidth = 2
)

// contrast returns the mean of b minus that of a. Every comparison of sweeps, points and factors goes through it.
func contrast(a, b sample) Difference {
	d := untestedDifference(a.mean, b.mean)
	d.Missing = a.mean.Missing + b.mean.Missing
	d.pair(a, b)
	switch {
	case a.form == byInterval:
		d.testIntervals(a, b)
	case a.size < 2 || b.size < 2:
		d.Method = "none: fewer than two runs, or too few samples"
		d.Reason = ReasonFewRuns
	default:
		d.testTerms(a, b)
	}
	if !a.showsEvents(b) || !b.showsEvents(a) {
		d.withholdForFewEvents()
	}
	d.censor()
	d.withholdForShapes(a, b)
	return d
}

// pair counts the seeds that both samples have, and applies the sign test to them.
func (d *Difference) pair(a, b sample) {
	common := 0
	for _, x := range a.runs {
		y, ok := b.at(x.seed)
		if !ok {
			continue
		}
		common++
		switch off := y.value - x.value; {
		case math.IsNaN(x.value) != math.IsNaN(y.value):
			d.Unordered++
		case off > 0 && !nearlyEqual(x.value, y.value) && !x.bound:
			d.Higher++
		case off < 0 && !nearlyEqual(x.value, y.value) && !y.bound:
			d.Lower++
		case x.bound || y.bound:
			d.Unordered++
		}
	}
	d.Paired = common > 0
	d.N = len(a.runs) + len(b.runs) - common
	if d.Paired {
		d.Left = d.N - common
	}

	// Seeds of unknown order count against the claim.
	differing := d.Higher + d.Lower + d.Unordered
	against := min(d.Higher, d.Lower) + d.Unordered
	if against < differing {
		d.OrderP = min(1, 2*mathext.RegIncBeta(float64(differing-against), float64(against+1), 0.5))
	}
}

func nearlyEqual(x, y float64) bool { return math.Abs(y-x) <= rounding*max(math.Abs(x), math.Abs(y)) }

// testTerms applies Student's t test to the seeds. If all runs are positive, it tests the logarithm of the ratio of the
// means, which has far more power under heavy tails. Otherwise it tests the difference.
func (d *Difference) testTerms(a, b sample) {
	seeds := counted(a, b)
	x, y := a.spread(seeds), b.spread(seeds)
	off := make([]float64, len(seeds))
	for i := range off {
		if math.IsInf(x[i]+y[i], 0) || !nearlyEqual(x[i], y[i]) {
			off[i] = y[i] - x[i]
		}
	}
	standardError := deviation(off) / math.Sqrt(float64(len(off)))
	if math.IsNaN(standardError) {
		d.Method = "none: not all are finite"
		return
	}
	if standardError <= 1e-9*math.Abs(average(off)) {
		standardError = 0
	}
	test := newTTest(a, b, x, y, d.Paired)
	linear := test.of(average(off), standardError)
	if standardError > 0 { // the ratio may still be the same in every seed, and then has no test of its own
		test.constantP = min(test.constantP, linear.p)
	}
	d.P = linear.p
	d.LinearP = linear.p
	d.Gain = gain(x, y, off)
	d.Method = test.method(standardError)
	if a.form == byRate {
		d.testRates(a, b, x, y, test, linear)
		return
	}
	d.Value, d.Low, d.High, d.Error = linear.value, linear.low, linear.high, standardError
	if a.size >= fewPairs && b.size == a.size && len(seeds) == a.size {
		skewed := Mean.Of(off, Confidence)
		d.Low, d.High = skewed.Low, skewed.High
	}
	if a.kind == measure.KindNines { // these are logarithms already
		d.follow(linear.low, linear.high)
		return
	}
	ratio, isPositive := test.logRatio(x, y)
	if isPositive && a.positive() && b.positive() {
		d.Ratio = ratio.ratio(d.N)
	}
	switch {
	case nearOne(a, b):
		// The ratio of two availabilities says nothing, but that of the two downtimes does.
		ratio, isPositive = test.logRatio(complements(x), complements(y))
		if isPositive && a.alwaysPartial() && b.alwaysPartial() {
			gap := 1 - average(x)
			linear = tested{p: ratio.p, low: -gap * math.Expm1(ratio.high), high: -gap * math.Expm1(ratio.low)}
		}
	case d.Ratio.Known():
		linear = tested{p: ratio.p, low: average(x) * math.Expm1(ratio.low), high: average(x) * math.Expm1(ratio.high)}
		d.Skewed = d.Ratio.High > skewedWidth*d.Ratio.Low
	}
	d.P = linear.p
	d.follow(linear.low, linear.high)
	d.testFacingSides(test)
}

// testFacingSides retests two pooled percentiles if their intervals and their seeds both contradict the t test.
//
// A percentile between two modes has a lopsided interval, such as 9 to 100 ms around 10 ms. A standard error spreads
// that doubt evenly, which hides a difference from 5 ms, and invents one from 100 ms. Only the side that faces the other
// percentile bears on their order.
func (d *Difference) testFacingSides(test tTest) {
	a, b := d.First, d.Second
	if !strings.HasPrefix(a.Method, PooledMethod) || !strings.HasPrefix(b.Method, PooledMethod) {
		return
	}
	below := math.Hypot(b.Value-b.Low, a.High-a.Value)
	above := math.Hypot(b.High-b.Value, a.Value-a.Low)
	facing := below
	against := d.Lower
	if d.Value < 0 {
		facing = above
		against = d.Higher
	}
	// A side without width shows only that the values are discrete.
	isHidden := !d.Significant() && disjoint(a, b) && against == 0 && facing > 0
	isInvented := d.Significant() && (spanOneGap(a, b) || spanOneGap(b, a)) && !d.Ordered(1-Confidence)
	if !isHidden && !isInvented {
		return
	}
	standardError := facing / test.of(0, 1).high
	d.P = test.of(d.Value, standardError).p
	d.LinearP = d.P
	d.Low = d.Value - below
	d.High = d.Value + above
	d.Method = "confidence intervals of both"
	d.Ratio = unknown() // it rests on the same standard error
	d.Skewed = false
}

// spanOneGap reports whether two percentiles lie at the two ends of a gap that both of their intervals cross. A long tail
// does not look like that, since it stretches both intervals upward.
func spanOneGap(lower, higher Estimate) bool {
	const limit = 0.9 // of the gap
	gap := higher.Value - lower.Value
	bothCross := lower.High-lower.Value > limit*gap && higher.Value-higher.Low > limit*gap
	isAtEdge := lower.Value-lower.Low < (1-limit)*gap
	return gap > 0 && bothCross && isAtEdge
}

// follow makes the interval exclude 0 exactly if the one from the test does.
func (d *Difference) follow(low, high float64) {
	if (d.Low > 0) != (low > 0) {
		d.Low = low
	}
	if (d.High < 0) != (high < 0) {
		d.High = high
	}
}

// testRates compares two times per event, given the terms of their rates and the test of the rates' difference.
func (d *Difference) testRates(a, b sample, x, y []float64, test tTest, linear tested) {
	first, second := average(x), average(y)
	if linear.p == 1 {
		d.Value, d.Low, d.High, d.Error = 0, 0, 0, 0
		if linear.high == 0 {
			return
		}
	}
	ratio, isPositive := test.logRatio(y, x) // the times have the inverse ratio of the rates
	switch {
	case isPositive && a.alwaysNonzero() && b.alwaysNonzero():
		d.P = ratio.p
	case first >= second: // the greater rate is the better known
		ratio.low = -math.Log(max(0, 1+linear.high/first))
		ratio.high = -math.Log(max(0, 1+linear.low/first))
	default:
		ratio.low = math.Log(max(0, 1-linear.high/second))
		ratio.high = math.Log(max(0, 1-linear.low/second))
	}
	// A rate near 0 leaves one end of the ratio open. The intervals of the two times can close it.
	if a.mean.Known() && b.mean.Known() {
		if math.IsInf(ratio.high, 1) {
			ratio.high = math.Log(b.mean.High / a.mean.Low)
		}
		if math.IsInf(ratio.low, -1) {
			ratio.low = math.Log(b.mean.Low / a.mean.High)
		}
	}
	ratio.value = math.Log(first / second)
	d.setRatio(ratio.ratio(d.N))
	d.Method = "rates, " + d.Method
}

// nearOne reports whether two samples are shares whose exceptions are the events, as with availabilities.
func nearOne(a, b sample) bool {
	return a.kind.IsShare() && a.kind != measure.KindUtilization && a.mean.Value+b.mean.Value > 1
}

func complements(shares []float64) []float64 {
	rest := make([]float64, len(shares))
	for i, x := range shares {
		rest[i] = 1 - x
	}
	return rest
}

func (s *sample) positive() bool {
	return !slices.ContainsFunc(s.runs, func(o observation) bool { return !(o.value > 0) })
}

func (s *sample) alwaysPartial() bool {
	return !slices.ContainsFunc(s.runs, func(o observation) bool { return !o.partial })
}

func (s *sample) alwaysNonzero() bool {
	return !slices.ContainsFunc(s.runs, func(o observation) bool { return !o.nonzero })
}

// showsEvents reports whether enough runs of s had an event to compare its mean with that of other.
func (s *sample) showsEvents(other sample) bool {
	exceptions := nearOne(*s, other)
	events := 0
	for _, o := range s.runs {
		if exceptions && o.partial || !exceptions && o.nonzero {
			events++
		}
	}
	if !s.guarded || events >= min(eventsToCompare, len(s.runs)) {
		return true
	}
	// Fewer events leave the mean uncertain, but its interval allows for that.
	if events >= fewestEvents && disjoint(s.mean, other.mean) {
		return true
	}
	// The events that a share has missed can at most fill whole runs, which a wide enough gap survives.
	atMost := reliability.ClopperPearson(events, len(s.runs), Confidence).High
	others := other.mean.Value
	if exceptions {
		others = 1 - others
	}
	return s.kind.IsShare() && others > atMost
}

// disjoint reports whether two estimates have confidence intervals that do not overlap.
func disjoint(a, b Estimate) bool { return a.High < b.Low || b.High < a.Low }

// withholdForFewEvents drops the interval of a difference whose events are too few to show their size.
func (d *Difference) withholdForFewEvents() {
	identical := d.Value == 0 && d.Error == 0
	if identical {
		d.Rare = d.First.Rare && d.First.Events == 0
		return
	}
	d.Rare = true
	d.withhold(ReasonFewEvents)
}

// withholdIfEventless drops the interval if neither side had an event, which does not make two settings equal.
func (d *Difference) withholdIfEventless() {
	if d.Rare && d.Known() {
		d.withhold(ReasonNoEvent)
	}
}

// gain returns the variance of an unpaired difference of x and y divided by the variance of their paired differences,
// off. It is the factor by which common seeds reduce the number of runs needed.
func gain(x, y, off []float64) float64 {
	apart := deviation(x)*deviation(x) + deviation(y)*deviation(y)
	together := deviation(off) * deviation(off)
	if apart == 0 {
		return math.NaN()
	}
	return apart / together
}
