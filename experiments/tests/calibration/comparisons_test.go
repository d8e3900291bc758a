package calibration

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"gonum.org/v1/gonum/stat/distuv"

	"lightcone/internal/sweep/effect"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/sim/measure"
)

// This file counts the false claims and the power of the comparisons, on synthetic sweeps with known means.

var seedCounts = [3]int{3, 5, 30}

// percents holds a rate for each of seedCounts.
type percents [3]float64

// design describes synthetic sweeps.
type design struct {
	name   string
	levels []int // for each factor
	named  bool  // the factors are not numeric
	kind   measure.Kind
	// seed samples the values of one of n seeds at all points.
	seed func(r *rand.Rand, n int) []float64
}

func light(z float64) float64 { return 1 + 0.05*z }

// heavy is lognormal with sigma 1.5 and mean 1.
func heavy(z float64) float64 { return math.Exp(1.5*z - 1.125) }

// noisy multiplies each mean by noise. The points of a seed have the correlation rho before noise is applied.
func noisy(means []float64, noise func(float64) float64, rho float64) func(*rand.Rand, int) []float64 {
	return func(r *rand.Rand, _ int) []float64 {
		common := math.Sqrt(rho) * r.NormFloat64()
		values := make([]float64, len(means))
		for i, mean := range means {
			values[i] = mean * noise(common+math.Sqrt(1-rho)*r.NormFloat64())
		}
		return values
	}
}

// events samples the count of one of n runs, which together expect the given number.
func events(r *rand.Rand, expected float64, n int) float64 {
	if expected == 0 {
		return 0
	}
	return distuv.Poisson{Lambda: expected / float64(n), Src: r}.Rand()
}

// outageShare is the mean share of a run that one outage takes.
const outageShare = 1e-5

// downtime adds up lognormal outages.
func downtime(r *rand.Rand, outages float64) float64 {
	sum := 0.0
	for range int(outages) {
		sum += outageShare * math.Exp(r.NormFloat64()-0.5)
	}
	return sum
}

func pair(name string, kind measure.Kind, seed func(r *rand.Rand, n int) (a, b float64)) design {
	return design{name: name, levels: []int{2}, kind: kind, seed: func(r *rand.Rand, n int) []float64 {
		a, b := seed(r, n)
		return []float64{a, b}
	}}
}

func scaled(name string, factor float64, noise func(float64) float64, rho float64) design {
	return design{name: name, levels: []int{2}, kind: measure.KindAmount, seed: noisy([]float64{1, factor}, noise, rho)}
}

func counts(first, second float64) design {
	return pair(fmt.Sprintf("count %v:%v", first, second), measure.KindCount, func(r *rand.Rand, n int) (float64, float64) {
		return events(r, first, n), events(r, second, n)
	})
}

func downtimes(first, second float64) design {
	return pair(fmt.Sprintf("downtime %v:%v", first, second), measure.KindTimeShare, func(r *rand.Rand, n int) (float64, float64) {
		return downtime(r, events(r, first, n)), downtime(r, events(r, second, n))
	})
}

// layout is a grid without its values.
type layout struct {
	levels []int
	named  bool
}

var layouts = []layout{{[]int{3}, true}, {[]int{12}, true}, {[]int{12}, false}, {[]int{6, 10}, false}, {[]int{3, 4, 5}, true}}

func (l layout) size() int {
	size := 1
	for _, n := range l.levels {
		size *= n
	}
	return size
}

func (l layout) with(name string, kind measure.Kind, seed func(*rand.Rand, int) []float64) design {
	name = fmt.Sprint(l.levels, " ", name)
	if l.named {
		name = "named " + name
	}
	return design{name: name, levels: l.levels, named: l.named, kind: kind, seed: seed}
}

// ramp returns means that rise evenly from 1 to top with the last factor.
func (l layout) ramp(top float64) []float64 {
	last := l.levels[len(l.levels)-1]
	means := make([]float64, l.size())
	for i := range means {
		means[i] = 1 + (top-1)*float64(i%last)/float64(last-1)
	}
	return means
}

// each samples every point independently.
func (l layout) each(value func(r *rand.Rand, n int) float64) func(*rand.Rand, int) []float64 {
	return func(r *rand.Rand, n int) []float64 {
		values := make([]float64, l.size())
		for i := range values {
			values[i] = value(r, n)
		}
		return values
	}
}

// table samples a sweep with n seeds.
func (d design) table(r *rand.Rand, n int) *runs.Table {
	t := &runs.Table{Measures: []runs.Measure{{Name: "x"}}, Kinds: []measure.Kind{d.kind}, Points: [][]int{{}}}
	for _, count := range d.levels {
		f := runs.Factor{Numeric: !d.named}
		var points [][]int
		for _, point := range t.Points {
			for level := range count {
				points = append(points, append(slices.Clone(point), level))
			}
		}
		for level := range count {
			f.Levels = append(f.Levels, runs.Level{Label: fmt.Sprint(level), Value: float64(level)})
		}
		t.Factors = append(t.Factors, f)
		t.Points = points
	}
	t.Rows = make([]runs.Row, n*len(t.Points))
	for seed := range n {
		for point, value := range d.seed(r, n) {
			t.Rows[point*n+seed] = runs.Row{Point: point, Seed: uint64(seed), Values: []float64{value}, Random: d.kind != measure.KindAmount}
		}
	}
	return t
}

// claims says what the effects of one sweep claim.
type claims struct {
	means    bool // the averages of some factor have different means
	either   bool // they have different means, or a significant order of the seeds
	rises    bool // the means rise with the last factor
	ordered  bool // they do, or the seeds are in that order
	series   bool // only a single series makes a claim
	crossing bool // two series cross

	firstFactor bool // the first of several factors has a claim, from its average or from a series
}

func claimsOf(effects []effect.Effect) claims {
	var c claims
	for _, e := range effects {
		main := e.Average.Main()
		c.means = c.means || main.Claim == effect.Means
		c.either = c.either || main.Claim != effect.Nothing
		c.crossing = c.crossing || e.Crossing != nil
		c.series = c.series || len(e.Claiming) > 0
		c.rises = main.Claim == effect.Means && (main.Value > 0) == (main.To > main.From)
		c.ordered = c.rises || main.Claim == effect.Order && (main.Higher > main.Lower) == (main.To > main.From)
	}
	c.series = c.series && !c.either
	c.firstFactor = len(effects) > 1 && (len(effects[0].Claiming) > 0 || effects[0].Average.Main().Claim != effect.Nothing)
	return c
}

// group is a set of designs with one limit on a rate of claims.
type group struct {
	name    string
	designs []design
	counted func(claims) bool
	limit   percents
	isPower bool // limit is the least rate, and not the highest
}

func falseClaims() []group {
	ordinary := []design{
		scaled("light", 1, light, 0),
		scaled("light, paired", 1, light, 0.9),
		pair("coin", measure.KindCount, func(r *rand.Rand, _ int) (float64, float64) { return float64(r.IntN(2)), float64(r.IntN(2)) }),
		pair("unequal variance", measure.KindAmount, func(r *rand.Rand, _ int) (float64, float64) {
			return light(r.NormFloat64()), light(4 * r.NormFloat64())
		}),
		layouts[3].with("one factor unused", measure.KindAmount, func(r *rand.Rand, n int) []float64 {
			var values []float64
			for range 6 {
				values = append(values, slices.Repeat([]float64{light(r.NormFloat64())}, 10)...)
			}
			return values
		}),
	}
	for _, e := range []float64{3, 30, 300} {
		ordinary = append(ordinary, counts(e, e), downtimes(e, e))
	}
	for _, e := range []float64{3, 15, 30, 300} {
		ordinary = append(ordinary,
			pair(fmt.Sprint("the same outages: ", e), measure.KindTimeShare, func(r *rand.Rand, n int) (float64, float64) {
				outages := events(r, e, n)
				return downtime(r, outages), downtime(r, outages)
			}),
			pair(fmt.Sprint("bursts of five: ", e), measure.KindCount, func(r *rand.Rand, n int) (float64, float64) {
				return events(r, 5*events(r, e, n), 1), events(r, 5*events(r, e, n), 1)
			}))
	}
	tails := []design{scaled("heavy", 1, heavy, 0), scaled("heavy, paired", 1, heavy, 0.9)}
	var collapses []design
	for _, l := range layouts {
		ordinary = append(ordinary,
			l.with("light", measure.KindAmount, noisy(l.ramp(1), light, 0)),
			l.with("downtime", measure.KindTimeShare, l.each(func(r *rand.Rand, n int) float64 { return downtime(r, events(r, 30, n)) })))
		tails = append(tails, l.with("heavy", measure.KindAmount, noisy(l.ramp(1), heavy, 0.9)))
		collapses = append(collapses, l.with("half collapse", measure.KindAmount, l.each(func(r *rand.Rand, _ int) float64 {
			return float64(r.IntN(2)) * (1 + 0.01*r.NormFloat64())
		})))
	}
	shapes := []design{
		pair("single events or bursts", measure.KindCount, func(r *rand.Rand, n int) (float64, float64) {
			return events(r, 300, n), 100 * events(r, 3, n)
		}),
		pair("light or exponential", measure.KindAmount, func(r *rand.Rand, _ int) (float64, float64) { return light(r.NormFloat64()), r.ExpFloat64() }),
	}
	for _, e := range []float64{0.3, 3, 10, 30} {
		shapes = append(shapes, pair(fmt.Sprint("short outages or long ones: ", e), measure.KindTimeShare, func(r *rand.Rand, n int) (float64, float64) {
			return downtime(r, events(r, 300, n)), downtime(r, events(r, e, n)) * 300 / e
		}))
	}
	lopsided := pair("light or heavy", measure.KindAmount, func(r *rand.Rand, _ int) (float64, float64) {
		return light(r.NormFloat64()), heavy(r.NormFloat64())
	})

	rising := layouts[3].with("light, twofold", measure.KindAmount, noisy(layouts[3].ramp(2), light, 0))

	either := func(c claims) bool { return c.either }
	means := func(c claims) bool { return c.means } // where the shapes differ, so does the order of the seeds
	crossing := func(c claims) bool { return c.crossing }
	severalFactors := func(list ...[]design) []design {
		return slices.DeleteFunc(slices.Concat(list...), func(d design) bool { return len(d.levels) == 1 })
	}
	return []group{
		{name: "light tails, counts and downtime", designs: ordinary, counted: either, limit: percents{8, 8, 8}},
		{name: "heavy tails", designs: tails, counted: either, limit: percents{6, 6, 6}},
		{name: "half of the runs collapse", designs: collapses, counted: either, limit: percents{14, 14, 14}},
		{name: "equal means, other shapes", designs: shapes, counted: means, limit: percents{9, 9, 9}},
		{name: "equal means, light against heavy", designs: []design{lopsided}, counted: means, limit: percents{12, 5, 5}},
		{name: "a single series, light tails", designs: severalFactors(ordinary), counted: func(c claims) bool { return c.series }, limit: percents{8, 8, 8}},
		{name: "a single series, heavy tails", designs: severalFactors(tails), counted: func(c claims) bool { return c.series }, limit: percents{8, 8, 8}},
		{name: "a single series, collapses", designs: severalFactors(collapses), counted: func(c claims) bool { return c.series }, limit: percents{18, 18, 18}},
		{name: "a factor without effect, if another has one", designs: []design{rising}, counted: func(c claims) bool { return c.firstFactor }, limit: percents{8, 8, 8}},
		{name: "series that cross", designs: severalFactors(ordinary, tails), counted: crossing, limit: percents{2, 2, 2}},
		// Three seeds often all collapse at one level, and none at another. Then only the F test, at 5 %, prevents a claim.
		{name: "series that cross, collapses", designs: severalFactors(collapses), counted: crossing, limit: percents{5, 2, 2}},
	}
}

func powers() []group {
	rises := func(c claims) bool { return c.rises }
	power := func(d design, counted func(claims) bool, least percents) group {
		return group{name: "power: " + d.name, designs: []design{d}, counted: counted, limit: least, isPower: true}
	}
	var crossed []float64
	for i := range 60 {
		row, column := float64(i/10)*2/5-1, float64(i%10)*2/9-1
		crossed = append(crossed, 1+row*column/3)
	}
	longer := pair("the same 30 outages, 3 times as long", measure.KindTimeShare, func(r *rand.Rand, n int) (float64, float64) {
		outages := events(r, 30, n)
		usual := downtime(r, outages)
		return usual, usual + 2*outageShare*outages
	})
	constants := pair("two constants", measure.KindAmount, func(*rand.Rand, int) (float64, float64) { return 208, 10400 })
	return []group{
		power(layouts[3].with("light, twofold", measure.KindAmount, noisy(layouts[3].ramp(2), light, 0)), rises, percents{95, 95, 95}),
		power(layouts[1].with("light, twofold", measure.KindAmount, noisy(layouts[1].ramp(2), light, 0)), rises, percents{85, 95, 95}),
		power(constants, rises, percents{100, 100, 100}),
		power(scaled("light, 10 % more", 1.1, light, 0), rises, percents{20, 55, 95}),
		power(scaled("heavy, tenfold, paired", 10, heavy, 0.9), rises, percents{65, 85, 95}),
		power(longer, rises, percents{85, 90, 95}),
		power(downtimes(30, 300), rises, percents{85, 90, 95}),
		power(downtimes(0, 30), func(c claims) bool { return c.ordered }, percents{0, 0, 95}),
		power(counts(0, 30), rises, percents{70, 95, 95}),
		power(layouts[0].with("heavy, tenfold", measure.KindAmount, noisy(layouts[0].ramp(10), heavy, 0.9)), func(c claims) bool { return c.ordered }, percents{0, 0, 95}),
		// These limits are the rates at which version 0.6.0 found any difference.
		power(layouts[3].with("effects that cross", measure.KindAmount, noisy(crossed, light, 0)), func(c claims) bool { return c.crossing }, percents{1, 59, 100}),
	}
}

// sweepsOf returns the number of sweeps for each number of seeds, and how far a rate may miss its limit by chance.
func (d design) sweepsOf(limit float64) (sweeps int, slack float64) {
	if tier.IsFull() {
		sweeps = 1000
		if len(d.levels) > 1 { // such a sweep costs thirty times as much
			sweeps = 500
		}
		if hasNewSeeds() {
			rarer := min(limit, 100-limit) // the rate of false claims, or of missed effects
			slack = 100*float64(maxByChance(sweeps, rarer/100))/float64(sweeps) - rarer
		}
		return sweeps, slack
	}
	sweeps = 40
	if slices.Max(d.levels) > 3 {
		sweeps = 4
	}
	return sweeps, 3 * math.Sqrt(max(limit*(100-limit), 100)/float64(sweeps))
}

func TestComparisonsKeepTheirRates(t *testing.T) {
	long.Only(t, "thousands of synthetic sweeps")
	t.Parallel()
	sampled := map[string][]claims{} // some designs are in several groups
	for _, g := range append(falseClaims(), powers()...) {
		var worst percents
		for _, d := range g.designs {
			for i, seeds := range seedCounts {
				sweeps, slack := d.sweepsOf(g.limit[i])
				key := fmt.Sprintf("%s, %d seeds", d.name, seeds)
				r := rand.New(rand.NewPCG(uint64(len(sampled)), uint64(tier.Offset()+1)))
				for len(sampled[key]) < sweeps {
					sampled[key] = append(sampled[key], claimsOf(effect.Of(d.table(r, seeds), 0)))
				}
				made := 0
				for _, c := range sampled[key] {
					made += count(g.counted(c))
				}
				rate := 100 * float64(made) / float64(sweeps)
				worst[i] = max(worst[i], rate)
				if g.isPower {
					assert.GreaterOrEqual(t, rate, g.limit[i]-slack, "%s: %s", g.name, key)
				} else {
					assert.LessOrEqual(t, rate, g.limit[i]+slack, "%s: %s", g.name, key)
				}
			}
		}
		t.Logf("%s: %s %% with 3, 5 and 30 seeds", g.name, strings.Trim(fmt.Sprintf("%.1f", worst), "[]"))
	}
}
