package dist

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"sort"
	"strconv"

	"lightcone/internal/text/spell"
	"lightcone/sim"
)

// Quantiles is a distribution defined by measured percentiles, such as those that a dashboard shows for a service or a
// link. Create one with [NewQuantiles].
//
// Between two percentiles, the logarithm of the value is linear in the standard normal quantile, so log-normal
// percentiles give a log-normal distribution. Below the lowest percentile, values are uniform down to the minimum.
// Above the highest, their logarithm is uniform up to the maximum. If the minimum or maximum is not given, the
// log-normal curve through the two nearest percentiles is extended.
type Quantiles struct {
	inner    []quantile // ascending, with probabilities strictly between 0 and 1
	min, max *float64
}

// Percentile is a value that Percent percent of samples do not exceed. Percent 0 is the minimum and 100 is the maximum.
type Percentile struct{ Percent, Value float64 }

// quantile is a value with its probability p and the standard normal quantile z of p.
type quantile struct{ percent, p, z, x float64 }

// NewQuantiles returns the distribution with the given percentiles. It needs at least two percentiles other than the
// minimum and maximum, or one percentile together with both of those.
func NewQuantiles(points ...Percentile) (Quantiles, error) {
	var q Quantiles
	for _, at := range points {
		switch at.Percent {
		case 0:
			q.min = &at.Value
		case 100:
			q.max = &at.Value
		default:
			p := suffix{power: -2, factor: 1}.value(number(at.Percent))
			q.inner = append(q.inner, quantile{at.Percent, p, phiInverse(p), at.Value})
		}
	}
	sort.SliceStable(q.inner, func(i, j int) bool { return cmp.Less(q.inner[i].percent, q.inner[j].percent) })
	return q, q.Validate()
}

// percentiles returns the defining percentiles in order.
func (q Quantiles) percentiles() (list []Percentile) {
	if q.min != nil {
		list = append(list, Percentile{0, *q.min})
	}
	for _, at := range q.inner {
		list = append(list, Percentile{at.percent, at.x})
	}
	if q.max != nil {
		list = append(list, Percentile{100, *q.max})
	}
	return list
}

// name returns the percentile's name in the text form.
func (p Percentile) name() string {
	switch p.Percent {
	case 0:
		return "min"
	case 100:
		return "max"
	}
	return "p" + strconv.FormatFloat(p.Percent, 'f', -1, 64)
}

// slope returns the sigma of the log-normal curve that interpolates between the given percentiles i and i+1, not
// counting min and max. If i is out of range, it uses the nearest pair.
func (q Quantiles) slope(i int) float64 {
	i = min(max(i, 0), len(q.inner)-2)
	a, b := q.inner[i], q.inner[i+1]
	return Log(b.x/a.x) / (b.z - a.z)
}

// Sample returns a random value, by inversion.
func (q Quantiles) Sample(r *sim.Rand) float64 { return q.Quantile(r.Float64()) }

// Quantile returns the smallest x with CDF(x) >= p. It reproduces the defining percentiles exactly.
func (q Quantiles) Quantile(p float64) float64 {
	if !isProbability(p) {
		return math.NaN()
	}
	n := len(q.inner)
	i, given := slices.BinarySearchFunc(q.inner, p, func(at quantile, p float64) int { return cmp.Compare(at.p, p) })
	switch {
	case given:
		return q.inner[i].x
	case i == 0 && q.min != nil:
		first := q.inner[0]
		return math.Min(*q.min+float64((first.x-*q.min)*(p/first.p)), first.x)
	case i == n && p == 1 && q.max != nil:
		return *q.max
	case i == n && q.max != nil:
		last := q.inner[n-1]
		x := float64(last.x * Exp(float64(Log(*q.max/last.x)*((p-last.p)/(1-last.p)))))
		return math.Min(math.Max(x, last.x), *q.max)
	case p == 0 && q.slope(0) > 0:
		return 0
	case p == 1 && q.slope(n) > 0:
		return math.Inf(1)
	case p == 0 || p == 1:
		return q.inner[max(i-1, 0)].x
	}
	from := q.inner[max(i-1, 0)]
	x := float64(from.x * Exp(float64(q.slope(i-1)*(phiInverse(p)-from.z))))
	if i > 0 {
		x = math.Max(x, from.x)
	}
	if i < n {
		x = math.Min(x, q.inner[i].x)
	}
	return x
}

// CDF returns the probability of a value of at most x.
func (q Quantiles) CDF(x float64) float64 {
	n := len(q.inner)
	i, _ := slices.BinarySearchFunc(q.inner, x, func(at quantile, x float64) int { // find the first quantile above x
		if at.x <= x {
			return -1
		}
		return 1
	})
	switch {
	case x != x:
		return x
	case i == 0 && q.min != nil:
		return math.Max(float64(q.inner[0].p*((x-*q.min)/(q.inner[0].x-*q.min))), 0)
	case i == 0 && x <= 0:
		return 0
	case i == n && q.max != nil && x >= *q.max:
		return 1
	case i == n && q.max != nil:
		last := q.inner[n-1]
		return last.p + float64((1-last.p)*(Log(x/last.x)/Log(*q.max/last.x)))
	}
	from, slope := q.inner[max(i-1, 0)], q.slope(i-1)
	if slope == 0 { // there is no tail beyond two equal quantiles
		return math.Min(float64(i), 1)
	}
	p := phi(from.z + Log(x/from.x)/slope)
	if i > 0 {
		p = math.Max(p, from.p)
	}
	if i < n {
		p = math.Min(p, q.inner[i].p)
	}
	return p
}

// Moments returns the mean and the variance, summing a closed form for each piece.
func (q Quantiles) Moments() (mean, variance float64) {
	mean = q.moment(1)
	return mean, math.Max(q.moment(2)-float64(mean*mean), 0)
}

// moment returns E[X^k], for k = 1 and 2.
func (q Quantiles) moment(k float64) float64 {
	power := func(x float64) float64 {
		if k == 2 {
			return float64(x * x)
		}
		return x
	}
	// below is E[X^k; X <= x] for the log-normal distribution with this slope through a quantile, and above is the same
	// for X > x. With the normal quantile z and t = z - k slope, it equals x^k e^((t^2-z^2)/2) phi(t), whose factors
	// would overflow if computed separately.
	below := func(at quantile, slope float64) float64 {
		return float64(power(at.x) * float64(Exp(float64(-0.5*float64(at.z*at.z)))*scaledPhi(at.z-float64(k*slope))))
	}
	above := func(at quantile, slope float64) float64 {
		return float64(power(at.x) * float64(Exp(float64(-0.5*float64(at.z*at.z)))*scaledPhi(float64(k*slope)-at.z)))
	}
	first, last := q.inner[0], q.inner[len(q.inner)-1]
	sum := 0.0
	switch a, b := q.min, first.x; {
	case a == nil:
		sum = below(first, q.slope(0))
	case k == 1:
		sum = float64(first.p * ((*a + b) / 2))
	default:
		sum = float64(first.p * ((power(*a) + float64(*a*b) + power(b)) / 3))
	}
	for i := range len(q.inner) - 1 {
		slope := q.slope(i)
		sum += below(q.inner[i+1], slope) - below(q.inner[i], slope)
	}
	switch b := q.max; {
	case b == nil:
		return sum + above(last, q.slope(len(q.inner)))
	case *b == last.x:
		return sum + float64((1-last.p)*power(*b))
	default:
		return sum + float64((1-last.p)*((power(*b)-power(last.x))/float64(k*Log(*b/last.x))))
	}
}

// scaledPhi returns phi(t) e^(t^2/2).
func scaledPhi(t float64) float64 {
	y := -t / math.Sqrt2
	if y >= 0.75 {
		return float64(0.5 * millsErf(y))
	}
	return float64(0.5 * float64(Exp(float64(y*y))*Erfc(y)))
}

// steepest is the largest log-normal sigma with which a tail is extrapolated. LogNormal has the same limit.
const steepest = 10

// Validate checks that there are enough percentiles and that their values do not decrease.
func (q Quantiles) Validate() error {
	list := q.percentiles()
	p := problems{distribution: "Quantiles"}
	for i, at := range list {
		switch {
		case !(at.Percent >= 0 && at.Percent <= 100):
			p.add(at.name(), number(at.Percent)+" percent", "a quantile from p0 to p100")
		case at.Percent == 0 && at.Value == 0:
		default:
			p.positive(at.name(), at.Value)
		}
		if i > 0 && at.Percent == list[i-1].Percent {
			p.add(at.name(), "given twice", "each quantile once")
		} else if i > 0 && at.Value < list[i-1].Value {
			p.add(at.name(), number(at.Value), "at least "+list[i-1].name()+": quantiles must not decrease")
		}
	}
	if len(p.all) > 0 {
		return p.err()
	}
	switch n := len(q.inner); {
	case n == 0 || n == 1 && (q.min == nil || q.max == nil):
		return errors.New("dist: Quantiles has too few values, want two quantiles, such as p50 and p99, or one between min and max")
	case q.min == nil && q.slope(0) > steepest:
		p.add(list[0].name(), number(list[0].Value), fmt.Sprintf("a value closer to %s, or an explicit min", list[1].name()))
	case q.max == nil && q.slope(n) > steepest:
		p.add(list[len(list)-1].name(), number(list[len(list)-1].Value), fmt.Sprintf("a value closer to %s, or an explicit max", list[len(list)-2].name()))
	}
	return p.err()
}

func (q Quantiles) String() string { return Format(q, Numbers) }

// quantiles reads quantiles(p50=2ms, p99.9=20ms, max=150ms), in any order.
func (p *parser) quantiles(name token, u Unit) (node, error) {
	var points []Percentile
	var given []argument
	for more := true; more; {
		at, err := p.percentile()
		if err != nil {
			return node{}, err
		}
		if err := p.expect("="); err != nil {
			return node{}, err
		}
		a, err := p.value(param{Percentile{Percent: at}.name(), inUnit}, u)
		if err != nil {
			return node{}, err
		}
		if slices.ContainsFunc(given, func(b argument) bool { return a.name == b.name }) {
			return node{}, &ParseError{a.offset, strconv.Quote(spell.Clip(a.text, maxShown)), a.name + " once"}
		}
		points, given = append(points, Percentile{at, a.value}), append(given, a)
		if more, err = p.more(); err != nil {
			return node{}, err
		}
	}
	q, err := NewQuantiles(points...)
	p.report(err, name, given)
	return node{distribution: q, token: name, depth: 1}, nil
}

// percentile reads the name of a percentile (min, p99.9 or max) and returns it in percent.
func (p *parser) percentile() (float64, error) {
	first := p.tok
	word := first.text
	if first.kind == nameToken {
		p.advance()
		if p.tok.kind == numberToken && p.tok.offset == first.offset+len(word) { // the fractional part of p99.9
			word += p.tok.text
			p.advance()
		}
	}
	switch word {
	case "min":
		return 0, nil
	case "median":
		return 50, nil
	case "max":
		return 100, nil
	}
	x, err := strconv.ParseFloat(word[min(len(word), 1):], 64)
	if first.kind != nameToken || word[0] != 'p' || err != nil || !(x >= 0 && x <= 100) {
		if first.kind == nameToken {
			first.text = word
		}
		return 0, &ParseError{first.offset, first.quoted(), "a quantile, such as p50, p99.9, min or max"}
	}
	return x, nil
}
