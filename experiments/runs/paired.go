package runs

import (
	"math"
	"slices"
	"strings"

	"gonum.org/v1/gonum/mathext"

	"lightcone/internal/stats"
	"lightcone/models/reliability"
)

// Difference is the difference in a metric's mean between two sets of runs: the second minus the first. If one mean
// is a lower bound, the interval is open on one side, or absent if the sign is in doubt. If both are, the difference
// is NaN. If either is Partial, the difference describes only the runs with a value, and has no interval.
type Difference struct {
	Estimate // N is the number of pairs or, if unpaired, the total number of runs

	Paired        bool
	First, Second Estimate // the two means, over the compared runs
	Left          int      // runs that a paired comparison omits because they have no partner
	Missing       int      // runs that have no value

	untested  bool    // incomplete runs could overturn the difference
	observedP float64 // if untested: the p-value of the values as they were observed

	// Gain is the variance of the unpaired difference divided by that of the paired difference, which is the factor by
	// which common seeds reduce the number of runs needed. A value below 1 means that pairing lost precision. Gain is
	// infinite if all pairs differ by the same amount, and NaN if the runs are unpaired or do not vary.
	Gain float64

	// Ratio is the second mean divided by the first, with its confidence interval. It is NaN unless the runs are paired
	// and all values are positive.
	Ratio Estimate
	// Skewed indicates that the means are so uncertain that they are compared by their ratio. The confidence interval of
	// the difference is then derived from that of Ratio, and is conservative.
	Skewed bool

	// P is the two-sided p-value, or NaN if it is unknown.
	P float64
}

// censored returns the difference between two samples without the claims that their incomplete runs could overturn.
func censored(d Difference, a, b sample) Difference {
	d.First.inheritCensoring(a.mean)
	d.Second.inheritCensoring(b.mean)
	d.censor()
	return d
}

// sample holds one metric's values, in seed order.
type sample struct {
	seeds   []uint64
	values  []float64
	missing int
	mean    Estimate // over all runs of the point
	ratio   *sums    // set for a ratio metric; values then holds each run's contribution

	// plausible is mean with an interval even if it is Rare. anySize says that a few events may be of any size.
	plausible Estimate
	anySize   bool

	sampled   bool      // the mean comes from survival analysis, and there are no values
	influence []float64 // if sampled: each run's contribution to the error

	pool func(seeds []uint64) *pool // set for a percentile with known samples; pools the runs with the given seeds
}

func sampleOf(t *Table, point, measure int) sample {
	if t.Ratio(point, measure) {
		r := t.sums(point, measure)
		return sample{seeds: r.seeds, values: r.Pseudo(), missing: len(t.At(point)) - len(r.seeds), ratio: &r}
	}
	s := valuesOf(t, point, measure)
	if t.Pooled(point, measure) {
		s.pool = func(seeds []uint64) *pool { return t.poolOf(point, measure, seeds) }
	}
	return s
}

func valuesOf(t *Table, point, measure int) sample {
	var s sample
	for _, r := range t.At(point) {
		v := r.Values[measure]
		if math.IsNaN(v) {
			s.missing++
			continue
		}
		s.seeds, s.values = append(s.seeds, r.Seed), append(s.values, v)
	}
	return s
}

// pairs returns the values for the seeds that both samples have.
func pairs(a, b sample) (x, y []float64) {
	for i, j := 0, 0; i < len(a.seeds) && j < len(b.seeds); {
		switch {
		case a.seeds[i] < b.seeds[j]:
			i++
		case a.seeds[i] > b.seeds[j]:
			j++
		default:
			x, y = append(x, a.values[i]), append(y, b.values[j])
			i, j = i+1, j+1
		}
	}
	return x, y
}

// paired compares by seed.
func paired(a, b sample) Difference {
	if a.pool != nil && b.pool != nil {
		return pooledDifference(a, b, true)
	}
	if a.ratio != nil && b.ratio != nil {
		return pairedRatios(a, b)
	}
	x, y := pairs(a, b)
	off := make([]float64, len(x))
	for i := range x {
		if math.Abs(y[i]-x[i]) > rounding*max(math.Abs(x[i]), math.Abs(y[i])) {
			off[i] = y[i] - x[i]
		}
	}
	d := Difference{Estimate: meanOff(off), Paired: true, First: Mean.Of(x, Confidence), Second: Mean.Of(y, Confidence),
		Left: len(a.values) + len(b.values) - 2*len(x), Missing: a.missing + b.missing, Gain: gain(x, y, off), Ratio: ratio(x, y)}
	d.Method = "paired by seed, " + d.Method
	if d.Error == 0 {
		d.Method = "paired by seed, all differ by the same"
	}
	d.P = significance(d.Estimate, float64(len(x)-1), math.Ldexp(1, 1-len(x)))
	d.allowForFewChanges(off)
	return d
}

// allowForFewChanges applies the sign test if most pairs are equal. Five pairs that differ, all in the same direction,
// can still be chance, whatever Student's interval says.
func (d *Difference) allowForFewChanges(off []float64) {
	changed := len(slices.DeleteFunc(slices.Clone(off), func(x float64) bool { return x == 0 }))
	chance := math.Ldexp(1, 1-changed)
	if d.Significant() && 2*changed < len(off) && chance > 1-Confidence {
		d.widen(0, 0, ", longer for few changes")
		d.P = chance
	}
}

// fewPairs is the number of pairs below which no skewness correction is applied. Differences are less skewed than the
// runs themselves.
const fewPairs = 12

// meanOff returns the mean of paired differences. With few pairs it uses the plain Student interval.
func meanOff(off []float64) Estimate {
	e := Mean.Of(off, Confidence)
	if student := reliability.Student(off, Confidence); e.Error > 0 && len(off) < fewPairs {
		e.Low, e.High, e.Method = student.Low, student.High, "Student, for approximately normal differences"
	}
	return e
}

// unpaired compares two independent sets of runs, using Welch's interval.
func unpaired(a, b sample) Difference {
	if a.pool != nil && b.pool != nil {
		return pooledDifference(a, b, false)
	}
	if a.ratio != nil && b.ratio != nil {
		return unpairedRatios(a, b)
	}
	d := Difference{First: Mean.Of(a.values, Confidence), Second: Mean.Of(b.values, Confidence), Missing: a.missing + b.missing,
		Gain: math.NaN(), Ratio: unknown(), P: math.NaN()}
	if !d.First.Known() || !d.Second.Known() {
		d.Estimate = unknown()
		d.Value, d.N, d.Method = d.Second.Value-d.First.Value, d.First.N+d.Second.N, "none: fewer than two runs, or not all are finite"
		return d
	}
	d.Estimate = estimate(reliability.Unpaired(b.values, a.values, Confidence))
	d.Error, d.Method = math.Hypot(d.First.Error, d.Second.Error), "Welch"
	if d.Error == 0 {
		d.Method = "all the same in each"
	}
	u, v := d.First.Error*d.First.Error, d.Second.Error*d.Second.Error
	degrees := (u + v) * (u + v) / (u*u/float64(d.First.N-1) + v*v/float64(d.Second.N-1))
	d.P = significance(d.Estimate, max(1, math.Floor(degrees)), apart(d.First.N, d.Second.N)) // rounded down, as for the interval
	return d
}

// Independent returns the difference between two independent estimates, using their standard errors and the normal
// approximation. It has no interval unless both have a standard error. The difference between two lower bounds is
// unknown.
func Independent(first, second Estimate) Difference {
	d := Difference{Estimate: unknown(), First: first, Second: second, Gain: math.NaN(), Ratio: unknown(), P: math.NaN()}
	d.Value, d.N = second.Value-first.Value, first.N+second.N
	if math.IsNaN(first.Error) || math.IsNaN(second.Error) || math.IsNaN(d.Value) {
		d.censor()
		return d
	}
	d.Error = math.Hypot(first.Error, second.Error)
	half := mathext.NormalQuantile((1+Confidence)/2) * d.Error
	d.Low, d.High, d.Method = d.Value-half, d.Value+half, "standard errors of both"
	switch {
	case d.Error > 0:
		d.P = 1 - math.Erf(math.Abs(d.Value/d.Error)/math.Sqrt2)
	case d.Value == 0:
		d.P = 1
	default:
		d.P = 0
	}
	d.censor()
	return d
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

func ratio(x, y []float64) Estimate {
	positive := func(v float64) bool { return v > 0 && !math.IsInf(v, 1) }
	for i := range x {
		if !positive(x[i]) || !positive(y[i]) {
			return unknown()
		}
	}
	if len(x) < 2 {
		return unknown()
	}
	return estimate(reliability.RatioOfMeans(y, x, Confidence))
}

// significance returns the two-sided p-value from Student's t distribution. If the values do not vary, which can happen
// by chance with few runs, it returns constant, a distribution-free p-value based on the order of the runs.
func significance(e Estimate, degrees, constant float64) float64 {
	switch {
	case !e.Known():
		return math.NaN()
	case e.Error == 0 && e.Value == 0:
		return 1
	case e.Error == 0:
		return constant
	}
	t := e.Value / e.Error
	return mathext.RegIncBeta(degrees/2, 0.5, degrees/(t*t+degrees))
}

// apart returns the probability that n values all lie above, or all below, m other values if both groups come from the same
// distribution.
func apart(n, m int) float64 { return 2 / stats.Choose(n+m, n) }

func unknown() Estimate {
	return Estimate{Value: math.NaN(), Low: math.NaN(), High: math.NaN(), Level: Confidence, Error: math.NaN(), Method: "none"}
}

// Significant reports whether the confidence interval excludes 0. If the runs do not vary, the interval is a single
// number, and P must also be small, because a few runs can be equal by chance.
func (d *Difference) Significant() bool {
	return d.Known() && (d.Low > 0 || d.High < 0) && !(d.Error == 0 && d.P > 1-Confidence)
}

// pairedRatios compares a ratio metric between two samples, pairing the runs by seed. The interval comes from each
// run's contribution to the ratio.
func pairedRatios(a, b sample) Difference {
	seeds := common(a.seeds, b.seeds)
	first, second := a.ratio.among(seeds), b.ratio.among(seeds)
	x, y := first.Pseudo(), second.Pseudo()
	if x == nil || y == nil || len(seeds) < 2 {
		x, y = nil, nil
	}
	d := paired(sample{seeds: seeds[:len(x)], values: x}, sample{seeds: seeds[:len(y)], values: y})
	if d.Error > 0 { // the per-run contributions overstate the ratio's skew
		student := reliability.Paired(y, x, Confidence)
		d.Low, d.High, d.Method = student.Low, student.High, "paired by seed, Student"
	}
	d.Left, d.Missing = len(a.seeds)+len(b.seeds)-2*len(seeds), a.missing+b.missing
	d.settle(first, second, len(seeds))
	d.Ratio = unknown()
	if len(seeds) > 1 && first.Value() > 0 && second.Value() > 0 {
		d.Ratio = estimate(reliability.RatioOfSums(second, first, Confidence))
	}
	return d
}

// unpairedRatios compares two ratios of runs that share no seeds.
func unpairedRatios(a, b sample) Difference {
	d := unpaired(sample{seeds: a.seeds, values: a.values}, sample{seeds: b.seeds, values: b.values})
	d.Missing = a.missing + b.missing
	d.settle(a.ratio.Sums, b.ratio.Sums, len(a.seeds)+len(b.seeds))
	return d
}

// settle replaces d's point estimates with the exact ratios of sums, and shifts the interval to match. The per-run
// contributions from which the interval was computed are slightly biased.
func (d *Difference) settle(first, second reliability.Sums, n int) {
	off := second.Value() - first.Value() - d.Value
	if math.IsNaN(d.Value) {
		d.Value, d.Method = second.Value()-first.Value(), "none: a ratio of sums rests on fewer than two runs"
	} else {
		d.Value, d.Low, d.High = d.Value+off, d.Low+off, d.High+off
		d.Method = "ratios of sums, " + d.Method
	}
	d.N = n
	d.First, d.Second = sums{Sums: first}.estimate(Confidence), sums{Sums: second}.estimate(Confidence)
	if d.First.vague() || d.Second.vague() {
		d.Method += ", conservative"
	}
}

// vague reports whether a ratio is based on so few events (about 40 or fewer) that the confidence interval of a
// difference is conservative, with coverage of up to 99%.
func (e Estimate) vague() bool { return e.Error > 0.15*math.Abs(e.Value) }

// common returns the seeds that are in both ascending lists.
func common(a, b []uint64) (both []uint64) {
	for i, j := 0, 0; i < len(a) && j < len(b); {
		switch {
		case a[i] < b[j]:
			i++
		case a[i] > b[j]:
			j++
		default:
			both = append(both, a[i])
			i, j = i+1, j+1
		}
	}
	return both
}

// pooledDifference compares two pooled percentiles, by seed if byPairs is set.
func pooledDifference(a, b sample, byPairs bool) Difference {
	first, second, compare := a.seeds, b.seeds, unpaired
	if byPairs {
		first = append([]uint64{}, common(a.seeds, b.seeds)...)
		second, compare = first, paired
	}
	x, y := a.pool(first), b.pool(second)
	u, v := x.linearized(), y.linearized()
	if u == nil || v == nil {
		u, v = nil, nil
	}
	d := compare(sample{seeds: first[:len(u)], values: u}, sample{seeds: second[:len(v)], values: v})
	d.First, d.Second, d.Missing = x.estimate(Confidence), y.estimate(Confidence), a.missing+b.missing
	d.Method = PooledMethod + ", " + strings.TrimPrefix(d.Method, "none: ")
	d.N = len(first) + len(second)
	if byPairs {
		d.N, d.Left = len(first), len(a.seeds)+len(b.seeds)-2*len(first)
	}
	if u == nil {
		d.Value, d.Method = y.value-x.value, PooledMethod+", no interval: too few runs or samples"
	}
	return d
}

// censor removes from a difference whatever the incomplete runs on either side could overturn.
func (d *Difference) censor() {
	d.Partial = d.First.Partial || d.Second.Partial
	if !d.Partial && !d.First.Above && !d.Second.Above {
		return
	}
	d.Ratio = unknown()
	d.Gain = math.NaN()
	method := boundMethod
	switch {
	case d.Partial:
		method = partialMethod
	case d.First.Above && d.Second.Above:
		d.Value = math.NaN()
	case d.Second.Above:
		d.Above = true
	default:
		d.Below = true
	}
	// A difference stands if the true values can only move it further from 0.
	switch {
	case d.Above && d.Low > 0:
		d.High = math.Inf(1)
	case d.Below && d.High < 0:
		d.Low = math.Inf(-1)
	default:
		d.untested = true
		d.observedP = d.P
		d.dropInterval(method)
		d.P = math.NaN()
	}
}

// Inconclusive reports whether lower bounds or missing values leave it open which side is greater.
func (d *Difference) Inconclusive() bool {
	onlyOneSide := math.IsNaN(d.First.Value) != math.IsNaN(d.Second.Value)
	incomplete := onlyOneSide || d.Partial || d.First.Above || d.Second.Above
	return incomplete && !d.Known()
}
