package sweepspec

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec/level"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/mismatch"
)

// plotting is a PlotSpec resolved against the results of a sweep.
type plotting struct {
	spec     PlotSpec
	t        *runs.Table
	kind     string
	x, y     int   // the index of a factor, or -1; and the index of a metric
	by       []int // factors
	facets   []int
	fixed    []int // for each factor, the level at which it is held, or -1
	panels   [][]int
	stat     runs.Statistic
	log      [2]bool
	unit     [2]scaling
	frame    frame
	expected []Expectation
	points   map[string]int // the index of each point, by its levels

	// across is nil unless the horizontal axis has a metric. It is then the plot of that metric against the same
	// factors, and its values are the x coordinates.
	across *plotting

	annotated   [2]bool  // heat map: whether any cell shows an expected value, or a confidence interval
	banded      bool     // whether any distribution has a confidence band
	low, high   int      // the smallest and largest number of runs behind a drawn value
	anyInterval bool     // some plotted value has a confidence interval
	left        []string // what was omitted, and why

	pool     struct{ n, open int } // the pooled samples that are drawn, and how many of them are lower bounds
	rare     int                   // the drawn values that rest on too few events
	tooShort int                   // the drawn values that are lower bounds because the runs are too short
}

// called returns the plot's name for use in errors.
func (p PlotSpec) called() string { return strings.TrimSpace("plot " + p.FileName()) }

func (r *plotting) called() string { return r.spec.called() }

// resolve matches the spec with a table. The error lists all problems.
func (p PlotSpec) resolve(t *runs.Table) (*plotting, error) {
	r := &plotting{spec: p, t: t, x: -1, fixed: make([]int, len(t.Factors)), points: map[string]int{}}
	for i := range r.fixed {
		r.fixed[i] = -1
	}
	for i, levels := range t.Points {
		r.points[levelsKey(levels)] = i
	}
	var errs []error
	say := func(err error) { errs = append(errs, err) }
	r.matchMeasure(say)
	r.matchFactors(say)
	r.matchWords(say)
	if len(errs) == 0 {
		r.matchKind(say)
	}
	if len(errs) == 0 {
		r.matchLog(say)
		r.matchPanels(say)
		r.matchLegend(say)
		r.matchFrame(say)
	}
	if len(errs) == 0 && p.XMetric != "" {
		r.matchXMetric(say)
	}
	for i, err := range errs {
		errs[i] = fmt.Errorf("experiments: %w", within(p.called(), err))
	}
	return r, errors.Join(errs...)
}

func levelsKey(levels []int) string { return fmt.Sprint(levels) }

// within puts a place before an error. A mismatch loses its package prefix.
func within(place string, err error) error {
	if m := mismatch.Of(err); m.Want != "" {
		return mismatch.Got("%s: %s", place, m.Got).Want("%s", m.Want)
	}
	return fmt.Errorf("%s: %w", place, err)
}

func (r *plotting) matchMeasure(say func(error)) {
	var err error
	r.y, err = r.t.Measure(r.spec.Y)
	if err != nil {
		say(within("y", err))
	}
	r.stat = runs.Mean
	if s := r.spec.Statistic; s != "" {
		r.stat, err = runs.ParseStatistic(s)
		if err != nil {
			say(within("statistic", err))
		}
	}
}

// matchXMetric sets up the metric on the horizontal axis. The rest of the spec must be resolved.
func (r *plotting) matchXMetric(say func(error)) {
	metric, err := r.t.Measure(r.spec.XMetric)
	if err != nil {
		say(within("x-metric", err))
		return
	}
	across := *r
	across.y = metric
	across.stat = runs.Mean // the spec's statistic, such as p99, is meant for y
	across.log[1] = r.log[0]
	r.across = &across
}

// matchFactors looks up the named factors, and checks that none is used twice.
func (r *plotting) matchFactors(say func(error)) {
	used := map[int]string{}
	find := func(role, name string) int {
		i, err := r.t.Factor(name)
		for _, other := range document.OtherNames(name) {
			if k, missing := r.t.Factor(other); err != nil && missing == nil {
				i, err = k, nil
			}
		}
		if err != nil && role == "x" && r.spec.XMetric == "" {
			m := mismatch.Of(err)
			m.Want += "; for a metric, use x-metric"
			err = &m
		}
		if err != nil {
			say(within(role, err))
			return -1
		}
		if used[i] != "" {
			say(fmt.Errorf("%s is %s, which is already used for %s", role, r.t.Factors[i].Name, used[i]))
			return -1
		}
		used[i] = role
		return i
	}
	if r.spec.X != "" {
		r.x = find("x", r.spec.X)
	}
	for _, name := range r.spec.By {
		if i := find("by", name); i >= 0 {
			r.by = append(r.by, i)
		}
	}
	for _, w := range r.spec.Where {
		if i := find("where", w.Factor); i >= 0 {
			r.fixed[i] = level.Index(labels(r.t.Factors[i]), w.Level)
			if r.fixed[i] < 0 {
				say(mismatch.Got("where: level of %s is %q", r.t.Factors[i].Name, w.Level).Want("%s", document.OneOf(w.Level, labels(r.t.Factors[i]))))
			}
		}
	}
	for i := range r.t.Factors {
		if used[i] == "" {
			r.facets = append(r.facets, i)
		}
	}
}

func labels(f runs.Factor) []string {
	var list []string
	for _, l := range f.Levels {
		list = append(list, l.Label)
	}
	return list
}

// plotKinds lists the kinds of plots.
var plotKinds = []string{"lines", "points", "bars", "cdf", "ccdf", "heat", "box", "violin", "histogram"}

// distribution reports whether the metric is on the horizontal axis.
func (r *plotting) distribution() bool {
	return r.kind == "cdf" || r.kind == "ccdf" || r.kind == "histogram"
}

// categories reports whether the levels of x are names rather than numbers.
func (r *plotting) categories() bool {
	if r.spec.XMetric != "" {
		return false
	}
	return !r.distribution() && (r.x < 0 || r.kind != "lines" && r.kind != "points" || !r.t.Factors[r.x].Numeric)
}

// matchWords validates the enumerated keys "kind" and "log".
func (r *plotting) matchWords(say func(error)) {
	if kind := r.spec.Kind; kind != "" && !slices.Contains(plotKinds, kind) {
		say(mismatch.Got("kind is %q", kind).Want("%s", document.OneOf(kind, plotKinds)))
	}
	if axes := r.spec.Log; axes != "" && !slices.Contains([]string{"none", "x", "y", "xy"}, axes) {
		say(mismatch.Got("log is %q", axes).Want("none, x, y or xy"))
	}
}

// matchKind determines the kind of plot. If x is not given and only one factor is unused, that factor becomes x.
func (r *plotting) matchKind(say func(error)) {
	r.kind = r.spec.Kind
	if r.spec.XMetric != "" {
		r.matchPath(say)
		return
	}
	if r.spec.Pooled {
		r.kind = cmp.Or(r.kind, "ccdf")
		r.matchPooled(say)
	}
	if r.distribution() {
		if r.x >= 0 {
			say(mismatch.Got("x is %s", r.t.Factors[r.x].Name).Want("none: a %s has the metric on that axis; choose the series with %s", r.kind, "by"))
		}
		return
	}
	if r.x < 0 && len(r.facets) == 1 {
		r.x, r.facets = r.facets[0], nil
	}
	if len(r.t.Factors) == 0 && r.kind != "lines" && r.kind != "heat" { // the only point is the only category
		r.kind = cmp.Or(r.kind, "points")
		return
	}
	if r.x < 0 {
		names := r.unusedFactors()
		if len(names) == 0 {
			say(errors.New("x is missing, and no factor is left for it: want kind cdf, ccdf or histogram"))
			return
		}
		say(mismatch.Got("x is missing").Want("one of %s", document.List(names)))
		return
	}
	numeric := r.t.Factors[r.x].Numeric
	switch {
	case r.kind == "" && numeric:
		r.kind = "lines"
	case r.kind == "":
		r.kind = "bars"
	case r.kind == "heat" && len(r.by) != 1:
		say(mismatch.Got("by has %d factors", len(r.by)).Want("one: the rows of the heat map"))
	}
}

// matchPath is matchKind for a plot with a metric on the horizontal axis. The factor x orders the points of each curve.
func (r *plotting) matchPath(say func(error)) {
	r.kind = cmp.Or(r.kind, "lines")
	if r.kind != "lines" && r.kind != "points" {
		say(mismatch.Got("kind is %s", r.kind).Want("lines or points with x-metric"))
	}
	if r.spec.Pooled {
		say(mismatch.Got("pooled is set").Want("either pooled or x-metric"))
	}
	switch {
	case r.x >= 0:
	case len(r.facets) == 1:
		r.x = r.facets[0]
		r.facets = nil
	case len(r.facets) == 0:
		say(mismatch.Got("no factor is left for the points of the curve").Want("one that by and where do not use, such as clients.count"))
	default:
		say(mismatch.Got("x is missing").Want("the factor that changes along each curve: one of %s", document.List(r.unusedFactors())))
	}
}

// unusedFactors returns the names of the factors that the spec does not mention.
func (r *plotting) unusedFactors() []string {
	var names []string
	for _, i := range r.facets {
		names = append(names, r.t.Factors[i].Name)
	}
	return names
}

// matchLegend checks that a legend gives each series a name of its own.
func (r *plotting) matchLegend(say func(error)) {
	names := r.spec.Legend
	if len(names) == 0 {
		return
	}
	if series := len(r.settings(r.by, r.fixed)); len(names) != series {
		say(mismatch.Got("legend has %s", document.Counting(len(names), "name")).Want("%d: one for each series that by selects", series))
	}
	for i, name := range names {
		if slices.Contains(names[:i], name) {
			say(mismatch.Got("legend has %q twice", name).Want("a different name for each series"))
		}
	}
}

// matchLog determines which axes are logarithmic.
func (r *plotting) matchLog(say func(error)) {
	axes := r.spec.Log
	switch {
	case axes == "" && r.kind == "ccdf":
		r.log[1] = true
	case axes == "" && r.x >= 0 && r.spec.XMetric == "":
		r.log[0] = !r.categories() && geometric(r.t.Factors[r.x].Levels)
	case axes != "none":
		r.log = [2]bool{strings.Contains(axes, "x"), strings.Contains(axes, "y")}
	}
	if r.distribution() || r.spec.XMetric != "" || !r.log[0] {
		return
	}
	if r.categories() {
		say(mismatch.Got("log is %s and x has categories (kind %s)", axes, r.kind).Want("y or none"))
		return
	}
	for _, l := range r.t.Factors[r.x].Levels {
		if l.Value <= 0 {
			say(mismatch.Got("log is %s and a level of %s is %s", axes, r.t.Factors[r.x].Name, l.Label).Want("more than 0"))
		}
	}
}

// geometric reports whether the levels grow by a roughly constant factor and span a wide range.
func geometric(levels []runs.Level) bool {
	const much, even = 8, 1.6
	if len(levels) < 3 || levels[0].Value <= 0 {
		return false
	}
	least, most := math.Inf(1), 0.0
	for i := 1; i < len(levels); i++ {
		step := levels[i].Value / levels[i-1].Value
		least, most = min(least, step), max(most, step)
	}
	return least > 1 && most <= even*least && levels[len(levels)-1].Value >= much*levels[0].Value
}

// matchPanels creates a panel for each combination of values of the varied parameters that the plot spec does not
// mention.
func (r *plotting) matchPanels(say func(error)) {
	n := 1
	var names []string
	for _, i := range r.facets {
		n *= len(r.t.Factors[i].Levels)
		names = append(names, r.t.Factors[i].Name)
		if n > maxPanels {
			say(mismatch.Got("%s would have %d panels", document.List(names), n).Want("at most %d: use a factor for x or by, or fix its level with where", maxPanels))
			return
		}
	}
	r.panels = r.settings(r.facets, r.fixed)
}

// settings returns every combination of values (levels) of the given parameters (factors). The other parameters keep
// their levels from fixed. The first factor varies slowest.
func (r *plotting) settings(factors, fixed []int) [][]int {
	all := [][]int{slices.Clone(fixed)}
	for _, f := range factors {
		var next [][]int
		for _, s := range all {
			for level := range r.t.Factors[f].Levels {
				c := slices.Clone(s)
				c[f] = level
				next = append(next, c)
			}
		}
		all = next
	}
	return all
}

// scaling converts values to the unit of an axis.
type scaling struct {
	by   float64
	unit string
}

// located returns " at " and a point's label, or "" if the sweep has only one point.
func located(label string) string {
	if label == "" {
		return ""
	}
	return " at " + label
}

// maxCurves is the number of series that a figure can tell apart.
const maxCurves = 8

// matchPooled checks a plot of pooled samples. Unless the spec names the series, each point gets a curve.
func (r *plotting) matchPooled(say func(error)) {
	if r.kind != "cdf" && r.kind != "ccdf" {
		say(mismatch.Got("kind is %s", r.kind).Want("cdf or ccdf for pooled samples"))
	}
	if r.spec.Statistic != "" {
		say(mismatch.Got("statistic is %s", r.spec.Statistic).Want("none: pooled samples show the whole distribution"))
	}
	if len(r.by) == 0 && len(r.settings(r.facets, r.fixed)) <= maxCurves {
		r.by = r.facets
		r.facets = nil
	}
	if len(r.t.Rows) == 0 || hasSamples(r.t, r.y) { // without rows, the spec is being checked before the runs
		return
	}
	var others []string
	ids := r.t.MetricIDs()
	for m, metric := range r.t.Measures {
		if hasSamples(r.t, m) {
			others = append(others, ids[metric.Name])
		}
	}
	want := "a percentile such as latency_p99, or a mean duration such as mttr; these results have none"
	if len(others) > 0 {
		want = "a metric with samples: " + document.List(others)
	}
	say(fmt.Errorf("y is %s, whose samples the runs do not keep; want %s", r.spec.Y, want))
}

// hasSamples reports whether the runs keep the samples behind a metric.
func hasSamples(t *runs.Table, metric int) bool {
	return hasLengths(t, metric) || slices.ContainsFunc(t.Rows, func(r runs.Row) bool {
		return r.Percentiles != nil && r.Percentiles[metric].Samples != ""
	})
}

// hasLengths reports whether a metric is a mean duration whose intervals the runs keep.
func hasLengths(t *runs.Table, metric int) bool {
	return slices.ContainsFunc(t.Rows, func(r runs.Row) bool { return r.Lengths != nil && r.Lengths[metric] != nil })
}
