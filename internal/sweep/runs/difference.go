package runs

import (
	"fmt"
	"math"
	"slices"

	"gonum.org/v1/gonum/mathext"

	"lightcone/sim/measure"
)

// Difference is the difference in a metric's mean between two sets of runs: the second minus the first. If one mean
// is a lower bound, the interval is open on one side, or absent if the sign is in doubt. If both are, the difference
// is NaN. If either is Partial, the difference describes only the runs with a value, and has no interval.
type Difference struct {
	Estimate // N is the number of seeds

	Paired        bool
	First, Second Estimate // the two means, over the compared runs
	Left          int      // runs of a paired comparison that have no partner; only [Groups] still uses them
	Missing       int      // runs that have no value

	untested  bool    // incomplete runs could overturn the difference
	observedP float64 // if untested, or if the runs differ in shape: the p-value of the values as they were observed

	// Gain is the variance of the unpaired difference divided by that of the paired difference, which is the factor by
	// which common seeds reduce the number of runs needed. A value below 1 means that pairing lost precision. Gain is
	// infinite if all pairs differ by the same amount, and NaN if the runs are unpaired or do not vary.
	Gain float64

	// Ratio is the second mean divided by the first, with its confidence interval. It is NaN unless all values are
	// positive, or the metric is a mean duration under random faults.
	Ratio Estimate
	// Skewed indicates that the means are so uncertain that Ratio says more than the difference.
	Skewed bool

	// P is the two-sided p-value, or NaN if it is unknown. It tests the ratio of the means where there is one.
	P float64
	// LinearP is like P, but tests the plain difference. It has less power, and is more reliable far below 5 %.
	LinearP float64

	// Higher and Lower count the seeds whose second value is the higher or the lower. Unordered counts those whose order
	// a lower bound or a missing value hides.
	Higher, Lower, Unordered int
	// OrderP is the two-sided p-value of the sign test on these counts. It says nothing about the means.
	OrderP float64
}

// untestedDifference returns the difference between two estimates, without any claim.
func untestedDifference(first, second Estimate) Difference {
	nan := math.NaN()
	d := Difference{Estimate: unknown(), First: first, Second: second, Ratio: unknown(), Gain: nan, P: nan, LinearP: nan, OrderP: 1}
	d.Value = second.Value - first.Value
	return d
}

func unknown() Estimate {
	return Estimate{Value: math.NaN(), Low: math.NaN(), High: math.NaN(), Level: Confidence, Error: math.NaN(), Method: "none"}
}

// Significant reports whether the confidence interval excludes 0. If the runs do not vary, the interval is a single
// number, and P must also be small, because a few runs can be equal by chance.
func (d *Difference) Significant() bool {
	return d.Known() && (d.Low > 0 || d.High < 0) && !(d.Error == 0 && d.P > 1-Confidence)
}

// orderPenalty multiplies the p-value of the sign test, which is a second chance to find a difference.
const orderPenalty = 5

// Ordered reports whether one side is the greater in significantly more seeds, at the significance level alpha. That is
// weaker than a difference between the means, and can hold where the means cannot be compared.
func (d *Difference) Ordered(alpha float64) bool { return d.orderEvidence() < alpha }

// orderEvidence returns the p-value of the claim that a typical run of one side is the greater.
func (d *Difference) orderEvidence() float64 {
	if d.DiffersInShape() { // the t test is wrong about such means, but right about the typical run
		return min(d.observedP, orderPenalty*d.OrderP)
	}
	return orderPenalty * d.OrderP
}

// Difference returns the difference in a metric's mean between two points, paired by seed. Runs with the same seed get
// the same random faults and delays, so much of the noise cancels.
func (t *Table) Difference(measure, from, to int) Difference {
	d := overPairs(side{t, from, measure}, side{t, to, measure})
	d.withholdIfEventless()
	return d
}

// side is one of the two things that are compared: a metric at a point of a table.
type side struct {
	table         *Table
	point, metric int
}

func samplesOf(a, b side) (first, second sample) {
	f := commonForm(a.table.formOf(a.point, a.metric), b.table.formOf(b.point, b.metric))
	return a.table.sampleOf(a.point, a.metric, f), b.table.sampleOf(b.point, b.metric, f)
}

// edited returns the side with only the runs that keep accepts. It may change its copy of a run.
func (s side) edited(keep func(*Row) bool) side {
	t := *s.table
	t.Rows = nil
	t.index = nil
	t.Kinds = make([]measure.Kind, len(t.Measures))
	t.Kinds[s.metric] = s.table.Kind(s.metric)
	for _, r := range s.table.At(s.point) {
		if keep(&r) {
			t.Rows = append(t.Rows, r)
		}
	}
	return side{&t, s.point, s.metric}
}

// overPairs compares two sides, and leaves out the runs that have no partner with the same seed.
func overPairs(a, b side) Difference {
	first, second := samplesOf(a, b)
	d := contrast(first, second)
	partial := first.mean.Partial || second.mean.Partial
	hasPartner := func(r *Row) bool {
		x, inFirst := first.at(r.Seed)
		y, inSecond := second.at(r.Seed)
		return inFirst && inSecond && !(partial && math.IsNaN(x.value+y.value))
	}
	x, y := a.edited(hasPartner), b.edited(hasPartner)
	if len(x.table.Rows) == d.N {
		return d
	}
	pairs := contrast(samplesOf(x, y))
	pairs.Paired = true
	pairs.Left = first.mean.N + second.mean.N - pairs.First.N - pairs.Second.N
	pairs.Missing = d.Missing
	pairs.Unordered, pairs.OrderP = d.Unordered, d.OrderP
	pairs.First.inheritCensoring(first.mean)
	pairs.Second.inheritCensoring(second.mean)
	if !pairs.untested {
		pairs.censor()
	}
	return pairs
}

// Baseline returns, for each point, the point that it is compared with: the same point with its factors set to the
// levels in baseline, where -1 leaves a factor unchanged. The result is -1 for a point that is its own baseline or
// whose baseline is not in the table.
func (t *Table) Baseline(baseline []int) []int {
	if len(baseline) != len(t.Factors) {
		panic(fmt.Sprintf("table: Baseline: %d levels, want %d, one per factor", len(baseline), len(t.Factors)))
	}
	partners := make([]int, len(t.Points))
	for p, levels := range t.Points {
		want := slices.Clone(levels)
		for f, l := range baseline {
			if l >= 0 {
				want[f] = l
			}
		}
		partners[p] = slices.IndexFunc(t.Points, func(other []int) bool { return slices.Equal(other, want) })
		if partners[p] == p {
			partners[p] = -1
		}
	}
	return partners
}

// Independent returns the difference between two independent estimates, using their standard errors and the normal
// approximation. It has no interval unless both have a standard error. The difference between two lower bounds is
// unknown.
func Independent(first, second Estimate) Difference {
	d := untestedDifference(first, second)
	d.N = first.N + second.N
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
	d.LinearP = d.P
	d.censor()
	return d
}

// censor removes from a difference whatever the incomplete runs on either side could overturn.
func (d *Difference) censor() {
	d.Partial = d.First.Partial || d.Second.Partial
	if !d.Partial && !d.First.Above && !d.Second.Above {
		return
	}
	d.Ratio = unknown()
	d.Skewed = false
	d.Gain = math.NaN()
	reason := ReasonLowerBounds
	switch {
	case d.Partial:
		reason = ReasonMissingValues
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
		d.withhold(reason)
	}
}

// withhold drops the interval, the ratio and the p-values of the means. The order of the seeds stands.
func (d *Difference) withhold(reason Reason) {
	d.dropInterval(reason)
	d.Ratio = unknown()
	d.Skewed = false
	d.P = math.NaN()
	d.LinearP = math.NaN()
}

// Inconclusive reports whether lower bounds or missing values leave it open which side is greater.
func (d *Difference) Inconclusive() bool {
	onlyOneSide := math.IsNaN(d.First.Value) != math.IsNaN(d.Second.Value)
	incomplete := onlyOneSide || d.Partial || d.First.Above || d.Second.Above
	return incomplete && !d.Known()
}
