package runs

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"sort"
	"strings"
)

// Comparison describes how two sweeps differ, for the points and metrics that they have in common.
type Comparison struct {
	Differences []Compared // ordered by point and metric, as in the first sweep
	Verdicts    []Changed  // runs whose verdict changed, ordered by point and seed

	// The names of the points and metrics that only one of the sweeps has.
	PointsLeft   [2][]string
	MeasuresLeft [2][]string
	// At the common points, SameSeeds is the number of runs that have a partner with the same point and seed in the
	// other sweep. Alone is the number of runs in both sweeps that have none.
	SameSeeds, Alone int
}

// Compared is one difference of a Comparison.
type Compared struct {
	Difference
	Points  [2]int // the point's index in the first and in the second sweep
	Point   string // as formatted by Label
	Measure Measure

	// Holds reports whether the difference is significant after Holm's correction for multiple comparisons. If two
	// sweeps do not truly differ, the chance that any difference holds is at most 5%.
	Holds bool
}

// Changed is a run whose verdict differs between the sweeps.
type Changed struct {
	Point    string
	Seed     uint64
	Verdicts [2]string
	Failed   [2]string // the first check that failed, or ""
}

// Compare reports how the second sweep differs from the first. It matches factors by name, and levels by label or, if
// both are numbers, by value.
//
// If at least two runs, and at least half the runs of the smaller sample, have a partner with the same seed, Compare
// uses the pairs. Otherwise it treats all runs as independent and uses Welch's interval. It returns an error if the
// sweeps cannot be compared.
func Compare(first, second *Table) (*Comparison, error) {
	order, err := matchFactors(first, second)
	if err != nil {
		return nil, err
	}
	c := &Comparison{}
	partners := c.matchPoints(first, second, order)
	measures := c.matchMeasures(first, second)
	for p, q := range partners {
		if q < 0 {
			continue
		}
		c.compareVerdicts(first, second, p, q)
		for _, m := range measures {
			d := between(side{first, p, m[0]}, side{second, q, m[1]})
			if first.isPercentile(m[0]) && d.First.N > 0 && d.Second.N > 0 {
				method := PooledMethod + ", "
				if !first.Pooled(p, m[0]) || !second.Pooled(q, m[1]) {
					method = UnpooledMethod + "; "
				}
				d.Method = method + d.Method
			}
			c.Differences = append(c.Differences, Compared{Difference: d,
				Points: [2]int{p, q}, Point: first.Label(p), Measure: first.Measures[m[0]]})
		}
	}
	c.Correct()
	return c, nil
}

// between compares a point of two sweeps.
func between(a, b side) Difference {
	// A file of an earlier version may lack sums or samples. The same statistic must then serve for both.
	hasValues := len(a.table.Values(a.point, a.metric)) > 0 && len(b.table.Values(b.point, b.metric)) > 0
	if hasValues && a.pools() != b.pools() {
		a, b = a.edited(perRun), b.edited(perRun)
	}
	first, second := a.table.At(a.point), b.table.At(b.point)
	seeds := map[uint64]bool{}
	for _, r := range slices.Concat(first, second) {
		seeds[r.Seed] = true
	}
	common := len(first) + len(second) - len(seeds)
	if common >= 2 && 2*common >= min(len(first), len(second)) {
		return overPairs(a, b)
	}
	x, y := samplesOf(a, b)
	d := contrast(x.renumbered(0), y.renumbered(len(first)))
	d.Gain = math.NaN()
	return d
}

// pools reports whether the mean comes from the runs' sums or samples, and not from their values.
func (s side) pools() bool {
	hasSums := slices.ContainsFunc(s.table.At(s.point), func(r Row) bool { return r.hasSums(s.metric) })
	return hasSums || s.table.Pooled(s.point, s.metric)
}

// perRun leaves a run only its values.
func perRun(r *Row) bool {
	r.Parts, r.Wholes, r.Unbiased = nil, nil, nil
	r.Percentiles, r.Lengths = nil, nil
	return true
}

// renumbered gives the runs consecutive seeds, so that they can be kept from pairing with any other.
func (s sample) renumbered(first int) sample {
	for i := range s.runs {
		s.runs[i].seed = uint64(first + i)
	}
	return s
}

// matchFactors returns, for each factor of the first table, its index in the second.
func matchFactors(first, second *Table) ([]int, error) {
	var errs []error
	at := func(fs []Factor, name string) int {
		return slices.IndexFunc(fs, func(f Factor) bool { return f.Name == name })
	}
	order := make([]int, len(first.Factors))
	for i, f := range first.Factors {
		order[i] = at(second.Factors, f.Name)
		switch {
		case order[i] < 0:
			errs = append(errs, fmt.Errorf("table: factor %s is varied in the first sweep only, want it in both", f.Name))
		case f.Numeric && second.Factors[order[i]].Numeric && f.Unit != second.Factors[order[i]].Unit:
			errs = append(errs, fmt.Errorf("table: factor %s is in %q in the first sweep and in %q in the second, want one unit", f.Name, f.Unit, second.Factors[order[i]].Unit))
		}
	}
	for _, f := range second.Factors {
		if at(first.Factors, f.Name) < 0 {
			errs = append(errs, fmt.Errorf("table: factor %s is varied in the second sweep only, want it in both", f.Name))
		}
	}
	return order, errors.Join(errs...)
}

// matchPoints returns, for each point of the first table, its index in the second, or -1.
func (c *Comparison) matchPoints(first, second *Table, order []int) []int {
	byValue := make([]bool, len(order))
	for f := range order {
		byValue[f] = first.Factors[f].Numeric && second.Factors[order[f]].Numeric
	}
	keys := map[string]int{}
	for q := range second.Points {
		keys[second.key(q, order, byValue)] = q
	}
	own := make([]int, len(first.Factors))
	for f := range own {
		own[f] = f
	}
	partners := make([]int, len(first.Points))
	matched := map[int]bool{}
	for p := range first.Points {
		q, ok := keys[first.key(p, own, byValue)]
		if !ok {
			q = -1
			c.PointsLeft[0] = append(c.PointsLeft[0], first.Label(p))
		}
		partners[p], matched[q] = q, true
	}
	for q := range second.Points {
		if !matched[q] {
			c.PointsLeft[1] = append(c.PointsLeft[1], second.Label(q))
		}
	}
	return partners
}

// key identifies a point by the levels of its factors, taken in the given order. byValue marks the places in that order
// where a level is identified by its value, and not by its label.
func (t *Table) key(point int, order []int, byValue []bool) string {
	var b strings.Builder
	for i, f := range order {
		level := t.Factors[f].Levels[t.Points[point][f]]
		if byValue[i] {
			fmt.Fprintf(&b, "%.15g|", level.Value) // 0.7% is not exactly 0.007
			continue
		}
		fmt.Fprintf(&b, "%q|", level.Label)
	}
	return b.String()
}

// matchMeasures returns the index pairs of the metrics that both tables have. Metrics with different units do not
// match.
func (c *Comparison) matchMeasures(first, second *Table) (both [][2]int) {
	for i, m := range first.Measures {
		if j := slices.Index(second.Measures, m); j >= 0 {
			both = append(both, [2]int{i, j})
			continue
		}
		c.MeasuresLeft[0] = append(c.MeasuresLeft[0], header(m.Name, m.Unit))
	}
	for _, m := range second.Measures {
		if !slices.Contains(first.Measures, m) {
			c.MeasuresLeft[1] = append(c.MeasuresLeft[1], header(m.Name, m.Unit))
		}
	}
	return both
}

func (c *Comparison) compareVerdicts(first, second *Table, p, q int) {
	a, b := first.At(p), second.At(q)
	before := c.SameSeeds
	defer func() { c.Alone += len(a) + len(b) - 2*(c.SameSeeds-before) }()
	for i, j := 0, 0; i < len(a) && j < len(b); {
		switch {
		case a[i].Seed < b[j].Seed:
			i++
		case a[i].Seed > b[j].Seed:
			j++
		default:
			c.SameSeeds++
			if a[i].Verdict != b[j].Verdict || a[i].Failed != b[j].Failed {
				c.Verdicts = append(c.Verdicts, Changed{first.Label(p), a[i].Seed, [2]string{a[i].Verdict, b[j].Verdict}, [2]string{a[i].Failed, b[j].Failed}})
			}
			i, j = i+1, j+1
		}
	}
}

// Tested returns the number of differences that have a confidence interval, the number whose interval excludes 0, and
// the number that would do so by chance if there were no true difference. The metrics of a run are correlated, so
// chance findings come in clusters.
func (c *Comparison) Tested() (tested, significant int, expected float64) {
	for i := range c.Differences {
		if d := &c.Differences[i].Difference; d.Known() {
			tested++
			if d.Significant() {
				significant++
			}
			if d.Error > 0 { // a constant cannot differ by chance
				expected += 1 - Confidence
			}
		}
	}
	return tested, significant, expected
}

// Holding returns the number of differences that are significant after Holm's correction.
func (c *Comparison) Holding() int {
	n := 0
	for i := range c.Differences {
		if c.Differences[i].Holds {
			n++
		}
	}
	return n
}

// Inconclusive returns the number of differences that lower bounds or missing values leave untested.
func (c *Comparison) Inconclusive() int {
	n := 0
	for i := range c.Differences {
		if c.Differences[i].Inconclusive() {
			n++
		}
	}
	return n
}

// MedianGain returns the median Gain of the paired differences that vary, or NaN if there are none.
func (c *Comparison) MedianGain() float64 {
	var gains []float64
	for i := range c.Differences {
		if g := c.Differences[i].Gain; !math.IsNaN(g) {
			gains = append(gains, g)
		}
	}
	return Median.Of(gains, Confidence).Value
}

// Differs reports whether the sweeps differ beyond chance: a difference holds, or a run has a different verdict.
func (c *Comparison) Differs() bool { return c.Holding() > 0 || len(c.Verdicts) > 0 }

// Undecided reports whether some observed values differ beyond chance, by Bonferroni's correction, although lower bounds
// or missing values leave it open whether the true ones do.
func (c *Comparison) Undecided() bool {
	level := (1 - Confidence) / float64(len(c.Differences))
	for i := range c.Differences {
		if d := &c.Differences[i]; d.untested && d.observedP <= level {
			return true
		}
	}
	return false
}

// Correct sets Holds by Holm's procedure (Scandinavian Journal of Statistics 6, 1979). With the m differences sorted by
// p-value, the k-th (counting from 0) holds as long as its p-value is at most 0.05/(m-k). The procedure is valid under
// any dependence.
func (c *Comparison) Correct() {
	for i := range c.Differences {
		c.Differences[i].Holds = false
	}
	var tested []int
	for i := range c.Differences {
		if !math.IsNaN(c.Differences[i].evidence()) {
			tested = append(tested, i)
		}
	}
	sort.SliceStable(tested, func(a, b int) bool { return c.Differences[tested[a]].evidence() < c.Differences[tested[b]].evidence() })
	for k, i := range tested {
		if !(c.Differences[i].evidence() <= (1-Confidence)/float64(len(tested)-k)) {
			return
		}
		c.Differences[i].Holds = true
	}
}

// evidence returns the p-value of the means or, if they cannot be compared, that of a significant order of the seeds.
func (d *Difference) evidence() float64 {
	if math.IsNaN(d.P) && (d.Higher+d.Lower > 0 || d.DiffersInShape()) && d.Ordered(1-Confidence) {
		return d.orderEvidence()
	}
	return d.P
}
