package sweep

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"lightcone/internal/analysis/meter"
	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/sweep/effect"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/prose"
)

// These constants limit how much a report's prose summary says. Its tables are not limited in this way.
const (
	maxSeries = 4 // combinations of the other factors
	maxLevels = 5 // levels that are described individually
)

// findings returns a paragraph for each important metric. Those are the metrics with expectations or plots, or else
// those that the scenario lists, or else the first few.
func (w *Swept) findings() []string { return w.findingsOn(w.important()) }

func (w *Swept) findingsOn(metrics []int) []string {
	if w.found != nil { // the tests of effects pair the runs by seed, but the points of a search have different seeds
		return w.found.Notes
	}
	var list []string
	for _, m := range metrics {
		if text := w.finding(m); text != "" {
			list = append(list, text)
		}
	}
	return slices.Concat(list, w.leaderAdvice(metrics), w.noOutage(true), w.untried(), w.missedPrecision(), w.unrecovered())
}

// telling builds the paragraph that describes how one metric varies.
type telling struct {
	w      *Swept
	metric int
	means  []runs.Estimate // by point
	points []int           // those that have a value
	document.QuantityText

	name   string // the subject of the first sentence
	plural bool
}

// finding describes how a metric varies. It returns "" if no run has a value.
func (w *Swept) finding(metric int) string {
	t := w.telling(metric)
	if len(t.points) == 0 {
		return ""
	}
	effects := effect.Of(w.Table, metric)
	sentences := t.variation(effects)
	if collapses := effect.Collapses(w.Table, metric, effects); len(collapses) > 0 {
		sentences = append(sentences, t.pronoun()+" "+t.collapse(collapses))
	}
	sentences = append(sentences, t.groups()...)
	for i, text := range sentences {
		sentences[i] = strings.ToUpper(text[:1]) + text[1:] + "."
	}
	text := strings.Join(append(sentences, w.tails(metric, t.means)...), " ")

	// A paragraph says only once what its parentheses hold.
	const label = "(95 % confidence interval "
	if first, rest, ok := strings.Cut(text, label); ok {
		return first + label + strings.ReplaceAll(rest, label, "(")
	}
	return text
}

func (w *Swept) telling(metric int) *telling {
	m := w.Table.Measures[metric]
	t := &telling{w: w, metric: metric, QuantityText: document.TextIn(w.Table, metric)}
	name, where := runs.MetricLabel(m.Name), ""
	if i := strings.LastIndex(name, ": "); i > 0 { // a service's metric
		name, where = name[i+2:], " at "+name[:i]
	}
	if m.Unit == "of runs" { // names such as "recovered" cannot be the subject of a sentence
		t.name = `the metric "` + runs.MetricLabel(m.Name) + `"`
	} else {
		t.name = document.Subject(name) + where
		t.plural = document.Plural(name)
	}
	switch {
	case m.Name == meter.MaximumName:
		t.name = "the mean of the runs' maximum latencies"
	case m.IsMaximum():
		t.name = "the mean of each run's " + name + where
		t.plural = false
	}
	for p := range w.Table.Points {
		t.means = append(t.means, w.Table.Estimate(p, metric, runs.Mean, runs.Confidence))
		if !math.IsNaN(t.means[p].Value) {
			t.points = append(t.points, p)
		}
	}
	return t
}

// verb returns the form of a verb that agrees with the metric's name, given the plural form.
func (t *telling) verb(plural string) string {
	switch {
	case t.plural:
		return plural
	case plural == "are":
		return "is"
	case plural == "have":
		return "has"
	case plural == "do":
		return "does"
	}
	return plural + "s"
}

func (t *telling) pronoun() string {
	if t.plural {
		return "they"
	}
	return "it"
}

// variation returns a sentence for each factor, and one on the extremes of a grid.
func (t *telling) variation(effects []effect.Effect) []string {
	is := t.verb("are")
	first := t.points[0]
	isFirst := func(p int) bool { return t.means[p].Value == t.means[first].Value && !t.means[p].Partial }
	switch {
	case len(t.w.Table.Points) == 1:
		return []string{t.name + " " + is + " " + t.one(t.means[first])}
	case len(t.points) == 1:
		return []string{t.name + " " + is + " " + t.one(t.means[first]) + " with " + t.settings(first, -1)}
	case len(t.points) > 2 && len(t.where(isFirst)) == len(t.points):
		text := fmt.Sprintf("%s %s %s at all %d points", t.name, is, t.common(), len(t.points))
		if len(t.points) < len(t.means) {
			text += " that have a value"
		}
		if t.means[first].Value == 0 && t.w.rulesOutZero(t.metric, t.points...) {
			text += ", but " + noSafeTimeout
		}
		return []string{text}
	case len(effects) == 0: // no two points with a value differ in only one factor
		return []string{t.name + " " + t.verb("have") + " a value at only " + prose.Count(len(t.points), "point") + "; " + t.extremes()}
	}
	t.putMainFirst(effects)
	var used []effect.Effect
	var unused []string
	for _, e := range effects {
		if e.Unused() && len(effects) > 1 && t.doubt(t.means) == "" {
			unused = append(unused, t.w.Table.Factors[e.Factor].Name)
		} else {
			used = append(used, e)
		}
	}
	sentences := t.ofFactors(used)
	switch {
	case len(used) == 0:
		sentences = []string{t.name + " " + t.verb("do") + " not change with " + strings.Join(unused, " or ") + " alone; " + t.extremes()}
	case len(unused) > 0:
		sentences[len(sentences)-1] += ", regardless of " + strings.Join(unused, " and ")
	}
	if len(used) > 1 && slices.ContainsFunc(used, showsSomething) {
		sentences = append(sentences, t.extremes())
	}
	return sentences
}

// showsSomething reports whether the runs support any claim about an effect.
func showsSomething(e effect.Effect) bool {
	return len(e.Claiming) > 0 || e.Average != nil && e.Average.Main().Claim != effect.Nothing
}

// ofFactors returns a sentence for each effect.
func (t *telling) ofFactors(effects []effect.Effect) []string {
	var sentences []string
	subject := t.name
	said := "" // how the last sentence averaged, if it did
	for i, e := range effects {
		series := separately(e, i == 0)
		if len(effects) == 1 && e.Average != nil {
			series = nil // the series are all the same
		}
		byProtocol := t.byProtocol(e)
		switch {
		case byProtocol != nil && len(series) < len(e.Series) && e.Crossing == nil:
			sentences = append(sentences, t.ofProtocols(subject, e, byProtocol)...)
			said = ""
		case series != nil:
			sentences = append(sentences, t.ofSeries(subject, e, series)...)
			said = ""
		case len(effects) > 1 && len(e.Series) > 1 && t.averaging(e) != said:
			said = t.averaging(e)
			sentences = append(sentences, said+", "+subject+" "+t.ofCurve(e.Factor, e.Average).predicate())
		default:
			sentences = append(sentences, subject+" "+t.ofCurve(e.Factor, e.Average).predicate())
		}
		subject = t.pronoun()
	}
	return sentences
}

// protocolFactor returns the factor that varies the protocol, or -1.
func (w *Swept) protocolFactor() int {
	return slices.IndexFunc(w.Sweep.Scenario.Vary, func(f sweepspec.Variable) bool {
		return slices.ContainsFunc(f.Paths(), func(o document.Override) bool { return o.Path == "protocol" })
	})
}

// byProtocol returns an effect for each protocol if it differs between them, and otherwise nil. An average over protocols
// describes nothing that anyone could deploy.
func (t *telling) byProtocol(e effect.Effect) []*effect.Curve {
	protocol := t.w.protocolFactor()
	if protocol < 0 || protocol == e.Factor {
		return nil
	}
	return e.Within(protocol)
}

// ofProtocols returns a sentence for each curve of byProtocol.
func (t *telling) ofProtocols(subject string, e effect.Effect, curves []*effect.Curve) []string {
	var sentences []string
	protocol := t.w.protocolFactor()
	factor := t.w.Table.Factors[protocol]
	for _, c := range curves {
		points := c.Points[0]
		setting := t.settings(points[0], e.Factor)
		if len(points) > 1 {
			level := factor.Levels[t.w.Table.Points[points[0]][protocol]]
			setting = factor.Name + "=" + level.Label + ", " + averagingVerb(c) + " over the other settings"
		}
		s := t.ofCurve(e.Factor, c)
		s.brief = true
		sentences = append(sentences, "with "+setting+", "+subject+" "+s.predicate())
		subject = t.pronoun()
	}
	return sentences
}

func averagingVerb(c *effect.Curve) string {
	if c.Arithmetic() {
		return "averaged"
	}
	return "pooled"
}

// averaging says which series the average of an effect covers, and how it combines them.
func (t *telling) averaging(e effect.Effect) string {
	verb := averagingVerb(e.Average)
	switch first := e.Average.Points[0]; len(first) {
	case len(e.Series):
		return verb + " over the other settings"
	case 1:
		return "with " + t.settings(first[0], e.Factor)
	default:
		return fmt.Sprintf("%s over the %d of %d series that have every value", verb, len(first), len(e.Series))
	}
}

// separately returns the series to describe in place of their average, or nil. Only the main factor gets that much
// room unless its average would be wrong or empty.
func separately(e effect.Effect, isMain bool) []*effect.Curve {
	shown := e.Claiming
	averageShows := e.Average != nil && e.Average.Main().Claim == effect.Means
	few := len(e.Series) <= maxSeries
	switch {
	case len(e.Series) == 1:
		return nil
	case e.Crossing != nil && !few:
		return e.Crossing
	case e.Crossing != nil, few && isMain && len(shown) > 0 && (e.Uneven() || !averageShows):
		return e.Series
	case !isMain && len(shown) > 0 && shown[0].Overall().Claim == effect.Means && e.Uneven():
		return shown[:1]
	case averageShows:
		return nil
	case len(shown) > 0 && (e.Average == nil || shown[0].Overall().Claim > e.Average.Main().Claim):
		return shown[:1]
	case e.Average == nil:
		return e.Series[:1]
	}
	return nil
}

// ofSeries returns a sentence for each of some series of an effect.
func (t *telling) ofSeries(subject string, e effect.Effect, series []*effect.Curve) []string {
	var sentences []string
	rest := len(e.Series) - len(series)
	if rest > 0 && e.Crossing != nil {
		sentences = append(sentences, "the effect of "+t.w.Table.Factors[e.Factor].Name+" depends on the other settings")
	}
	for _, c := range series {
		s := t.ofCurve(e.Factor, c)
		s.brief = true
		sentences = append(sentences, "with "+t.settings(c.Points[0][0], e.Factor)+", "+subject+" "+s.predicate())
		subject = t.pronoun()
	}
	isGreater := func(c *effect.Curve) bool { return c.Range() > series[0].Range() }
	if rest > 0 && e.Crossing == nil && !slices.ContainsFunc(e.Series, isGreater) {
		sentences[len(sentences)-1] += "; no other series shows a greater effect"
	}
	return sentences
}

// putMainFirst moves the effect of the main factor to the front. That is the x axis of the metric's plot, or else the
// numeric factor with the most levels.
func (t *telling) putMainFirst(effects []effect.Effect) {
	rank := func(e effect.Effect) int {
		f := t.w.Table.Factors[e.Factor]
		for _, p := range t.w.Sweep.Scenario.Plot {
			if p.X == f.Name && runs.RefersTo(p.Y, t.w.Table.Measures[t.metric].Name) {
				return math.MaxInt
			}
		}
		if f.Numeric {
			return len(f.Levels)
		}
		return 0
	}
	slices.SortStableFunc(effects, func(a, b effect.Effect) int { return cmp.Compare(rank(b), rank(a)) })
}

// where returns the points with a value that satisfy a condition.
func (t *telling) where(is func(point int) bool) []int {
	return slices.DeleteFunc(slices.Clone(t.points), func(p int) bool { return !is(p) })
}

// settings formats a point's levels of the varied factors but one, as in "a=1 and b=2". Pass -1 to name them all.
func (t *telling) settings(point, except int) string {
	var list []string
	for f, l := range t.w.Table.Points[point] {
		if factor := t.w.Table.Factors[f]; f != except && len(factor.Levels) > 1 {
			list = append(list, factor.Name+"="+factor.Levels[l].Label)
		}
	}
	return prose.And(list)
}

// common formats the value that all points have, some of them perhaps as a lower bound.
func (t *telling) common() string {
	e := t.means[t.points[0]]
	bounds := len(t.where(func(p int) bool { return t.means[p].Above }))
	if bounds > 0 && bounds < len(t.points) {
		return t.Value(e) + " or more"
	}
	return t.value(e)
}

func (t *telling) byMean(a, b int) int { return cmp.Compare(t.means[a].Value, t.means[b].Value) }

// extremePoints returns a point with the lowest mean, and one with the highest.
func (t *telling) extremePoints() (low, high int) {
	return slices.MinFunc(t.points, t.byMean), slices.MaxFunc(t.points, t.byMean)
}

// extremes names the points with the highest and the lowest mean. It leaves out what incomplete runs could overturn.
func (t *telling) extremes() string {
	place := func(point int) string {
		text := t.value(t.means[point]) + ", "
		if same := t.where(func(p int) bool { return t.byMean(p, point) == 0 }); len(same) > 1 {
			return text + fmt.Sprintf("at %d of the %d points", len(same), len(t.points))
		}
		return text + "with " + t.settings(point, -1)
	}
	low, high := t.extremePoints()
	switch doubt := t.doubt(t.means); {
	case doubt == "":
		return "the highest value is " + place(high) + "; the lowest is " + place(low)
	case doubt != sinceMissing && !t.means[low].Above:
		return "the lowest value is " + place(low)
	default:
		return "the extremes are unknown, " + doubt
	}
}

// collapse says at which points the runs collapse, in a sentence whose subject is the metric.
func (t *telling) collapse(collapses []effect.Collapse) string {
	const maxNamed = 3
	var parts []string
	for _, c := range collapses {
		text := fmt.Sprintf("in %d of %s", c.Runs, prose.Count(len(t.w.Table.At(c.Point)), "run"))
		if settings := t.settings(c.Point, -1); settings != "" {
			text += " at " + settings
		}
		parts = append(parts, text)
	}
	if rest := len(parts) - maxNamed; rest > 1 {
		parts = append(parts[:maxNamed], fmt.Sprintf("at %d more points", rest))
	}
	return t.verb("collapse") + " to less than a tenth " + strings.Join(parts, ", and ")
}
