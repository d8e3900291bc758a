package sweep

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/analysis/metrics"
	"lightcone/internal/draw/report"
	"lightcone/internal/input/document"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/prose"
	"lightcone/protocols/declare"
	"lightcone/sim/measure"
)

// Comparison is the answer of a sweep that compares a few protocols or cases.
type Comparison struct {
	Table       [][]string `json:"table"` // as text, with a column for each, and a row of headings
	Conclusions []string   `json:"conclusions"`

	answer   string   // the outages if there are faults, or else the conclusion on the first metric whose values differ
	outages  string   // the conclusion that names the faults and gives the outages; "" if there is none
	rankings []string // the conclusions on which cases come first and last
	caveats  []string // the conclusions that limit the comparison
}

// maxCompared is the number of columns that fit on a screen.
const maxCompared = 7

// isComparison reports whether the sweep varies only the protocol or a few cases. A scenario with plots, expectations or a
// baseline has chosen its own presentation, and a system of services has an overview.
func (s *Sweep) isComparison() bool {
	c := s.Scenario
	if len(c.Vary) != 1 || len(c.Plot)+len(c.Expect)+len(c.Baseline) > 0 || c.System() != nil {
		return false
	}
	f := c.Vary[0]
	return (f.Cases || f.Name == "protocol") && len(f.Levels) >= 2 && len(f.Levels) <= maxCompared
}

// caseName returns the name of a comparison's column.
func (w *Swept) caseName(point int) string { return w.factorCells(point)[0].Text }

// comparison returns nil unless the sweep is one. The records of earlier versions lack what it needs.
func (w *Swept) comparison() *Comparison {
	if !w.Sweep.isComparison() || w.older > 0 {
		return nil
	}
	c := &Comparison{Table: [][]string{w.tableRow("mean (95 % CI)", w.caseName)}}
	differences, areStores := w.differingFacts()
	if areStores {
		c.Table = append(c.Table, w.tableRow("consistency checked", w.consistencyAt))
	}
	if _, failed := w.Runs(); failed > 0 {
		c.Table = append(c.Table, w.tableRow("runs that failed a check", w.failedAt))
	}
	metrics := w.important()
	c.Table = append(c.Table, w.metricRows(metrics, areStores && w.Sweep.Scenario.Measure == nil)...)
	c.Table = append(c.Table, differences...)
	if len(metrics) == 0 {
		c.conclude("They have no metric in common; --verbose prints those of each.")
		return c
	}
	w.addConclusions(c, metrics)
	w.leadWithOutages(c, metrics)
	c.Conclusions = slices.Concat(c.Conclusions, w.leaderAdvice(metrics), w.promises(), w.noOutage(true), w.untried(), w.missedPrecision())
	return c
}

func (c *Comparison) conclude(sentence string) {
	c.Conclusions = append(c.Conclusions, sentence)
	c.rankings = append(c.rankings, sentence)
	c.answer = cmp.Or(c.answer, sentence)
}

// limits returns the conclusions other than the outages and the rankings.
func (c *Comparison) limits() []string {
	return slices.DeleteFunc(slices.Clone(c.Conclusions), func(s string) bool { return s == c.outages || slices.Contains(c.rankings, s) })
}

func (c *Comparison) qualify(sentence string) {
	c.Conclusions = append(c.Conclusions, sentence)
	c.caveats = append(c.caveats, sentence)
}

func (w *Swept) tableRow(heading string, cell func(point int) string) []string {
	row := []string{heading}
	for p := range w.Table.Points {
		row = append(row, cell(p))
	}
	return row
}

// differingFacts returns a row for each fact in which the cases differ, and whether all of them have clients.
func (w *Swept) differingFacts() (rows [][]string, haveClients bool) {
	setups := w.Sweep.setups() // with one factor, that is one for each point
	if setups == nil {
		return nil, false
	}
	for i, fact := range setups[0] {
		if !isShared(setups, i) && fact.Topic != "caveat" { // a sentence is too long for a cell, so the setup lines have it
			rows = append(rows, withSharedTime(w.tableRow(fact.Topic, func(p int) string { return cmp.Or(setups[p][i].Text, "-") })))
		}
	}
	lacksClients := func(setup []scenario.Fact) bool { return slices.Contains(setup, scenario.Fact{Topic: "clients"}) }
	return rows, !slices.ContainsFunc(setups, lacksClients)
}

// withSharedTime moves the time into the heading of the row of faults, if each case has one fault at the same time.
func withSharedTime(row []string) []string {
	heading, cells := row[0], row[1:]
	_, when, hasTime := strings.Cut(cells[0], " at ")
	suffix := " at " + when
	differs := func(cell string) bool { return strings.Contains(cell, ";") || !strings.HasSuffix(cell, suffix) }
	if heading != "faults" || !hasTime || slices.ContainsFunc(cells, differs) {
		return row
	}
	short := []string{"fault" + suffix}
	for _, cell := range cells {
		short = append(short, strings.TrimSuffix(cell, suffix))
	}
	return short
}

// promises says which cases are linearizable if some are not, since better figures may come from a weaker promise.
func (w *Swept) promises() []string {
	shown := w.pointsWhere(func(p int) bool { return w.consistency.at(linearizable, p) == len(w.Table.At(p)) })
	if len(shown) == 0 || len(shown) == len(w.Table.Points) {
		return nil
	}
	return []string{fmt.Sprintf("Linearizability was shown only with %s.", prose.And(prose.Strings(shown, w.caseName)))}
}

// consistencyAt names the checks of the clients' history that passed at a point.
func (w *Swept) consistencyAt(point int) string {
	var passed []string
	for _, t := range w.consistency {
		switch n, all := t.runs[point], len(w.Table.At(point)); n {
		case 0:
		case all:
			passed = append(passed, runs.CheckLabel(t.kind))
		default:
			passed = append(passed, fmt.Sprintf("%s in %d of %d runs", runs.CheckLabel(t.kind), n, all))
		}
	}
	if at, err := w.Sweep.cache.get(w.Sweep, point); passed == nil && err == nil && promisesConsistency(at) {
		return "not shown"
	}
	return orNone(strings.Join(passed, ", "))
}

// promisesConsistency reports whether the protocol of a point promises its clients any consistency.
func promisesConsistency(at *scenario.Scenario) bool {
	instance, err := at.Declaration().Build(at.Params, at.NodeCount())
	return err == nil && len(instance.Promises) > 0
}

func (w *Swept) failedAt(point int) string {
	rows := w.Table.At(point)
	passed := slices.DeleteFunc(slices.Clone(rows), func(r runs.Row) bool { return r.Failed != "" })
	return fmt.Sprintf("%d of %d", len(rows)-len(passed), len(rows))
}

// metricRows returns a row for each metric. The rows about damage follow the availability, even if some protocol does not measure
// that damage.
func (w *Swept) metricRows(metrics []int, withDamage bool) (rows [][]string) {
	afterAvailability := 0
	for _, m := range metrics {
		name := w.Table.Measures[m].Name
		if withDamage && (name == declare.WritesLost || name == meter.StaleName) {
			continue
		}
		rows = append(rows, w.metricRow(m))
		if w.Table.Kind(m).IsShare() && afterAvailability == len(rows)-1 {
			afterAvailability = len(rows)
		}
	}
	if !withDamage {
		return rows
	}
	return slices.Insert(rows, afterAvailability,
		w.damageRow("lost writes", declare.WritesLost, caveats.LostWrites, meter.WritesName),
		w.damageRow("stale reads", meter.StaleName, caveats.StaleReads, meter.ReadsName))
}

// metricRow returns a metric's mean at each point, with its confidence interval.
func (w *Swept) metricRow(metric int) []string {
	name := w.Table.Measures[metric].Name
	heading := runs.MetricLabel(name)
	if name == meter.MaximumName {
		heading = longestWait
	}
	return w.tableRow(heading, w.telling(metric).cell)
}

// longestWait names the maximum latency in a comparison, where it stands next to the longest outage.
const longestWait = "longest wait of a client"

// negligible returns 1 % of a value. For a share, that is 1 % of the distance to the nearer of 0 and 1.
func (t *telling) negligible(value float64) float64 {
	if t.w.Table.Kind(t.metric).IsShare() {
		return min(value, 1-value) / 100
	}
	return math.Abs(value) / 100
}

// isNarrow reports whether the confidence interval at a point is negligible.
func (t *telling) isNarrow(point int) bool {
	e := t.means[point]
	margin := t.negligible(e.Value)
	return e.Value-margin <= e.Low && e.High <= e.Value+margin
}

// shown returns the estimate at a point. It widens a narrow interval, so that the value gets no needless digits.
func (t *telling) shown(point int) runs.Estimate {
	e := t.means[point]
	if t.isNarrow(point) && e.Low < e.High {
		margin := t.negligible(e.Value)
		e.Low = e.Value - margin
		e.High = e.Value + margin
	}
	return e
}

// cell formats the mean at a point. It leaves out an interval that only adds digits.
func (t *telling) cell(point int) string {
	e := t.shown(point)
	if math.IsNaN(e.Value) {
		return "-"
	}
	text := t.Value(e)
	if e.Above {
		text = "> " + text
	}
	if _, ok := t.Places(e); ok && !t.isNarrow(point) {
		text += " (" + strings.Join(t.Ends(e), "..") + ")"
	}
	values := t.w.Table.Values(point, t.metric)
	if !e.Known() && !e.Above && len(values) > 0 && slices.Min(values) < slices.Max(values) {
		text += " (no CI)"
	}
	if s := t.w.Table.Spread(point, t.metric); s != nil {
		text += ", " + SpreadText(*s, document.UnitIn(t.w.Table, t.metric))
	}
	if e.Missing > 0 {
		text += fmt.Sprintf(" in %d of %d runs", e.N, e.N+e.Missing)
	}
	return text
}

// damageRow returns a kind of damage at each point. Only some protocols have a metric for it. For the others, it counts
// the runs with the note. needs is a metric that only runs with the operations in question have.
func (w *Swept) damageRow(heading, metric string, topic caveats.Topic, needs string) []string {
	if len(w.measured([]string{needs})) == 0 {
		return w.tableRow(heading, func(int) string { return "-" })
	}
	var t *telling
	if found := w.measured([]string{metric}); len(found) > 0 {
		t = w.telling(found[0])
	}
	return w.tableRow(heading, func(p int) string {
		damaged := w.caveats.about(topic, p)
		switch {
		case w.limits[p].Withholds(metric, float64(damaged)):
			return "-"
		case damaged > 0 && t != nil && w.isGrowing(p, metric):
			return t.cell(p) + ", still growing"
		case damaged > 0 && t != nil && t.means[p].Value > 0:
			return t.cell(p)
		case damaged > 0:
			return fmt.Sprintf("in %d of %d runs", damaged, len(w.Table.At(p)))
		case topic == caveats.LostWrites && slices.ContainsFunc(w.dead, func(d tally) bool { return d.runs[p] > 0 }):
			return "unknown" // only a working service shows what has survived
		case topic == caveats.LostWrites && (w.leavesLossUncounted(p) || w.withholdsLoss(p)):
			return metrics.NotCounted
		}
		return "none seen"
	})
}

// addConclusions says which cases come first and last in each metric, as far as the runs show that.
func (w *Swept) addConclusions(c *Comparison, metrics []int) {
	var unsettled []string
	var mostAvailable []int
	onlyStalls := w.pointsWhere(func(p int) bool { return w.caveats.about(caveats.OnlyStalls, p) > 0 })
	for _, m := range metrics {
		t := w.telling(m)
		name := w.Table.Measures[m].Name
		if name == result.ByTimeName || name == result.LongestName { // the outages of the stores would not be measured alike
			t.points = t.where(func(p int) bool { return !slices.Contains(onlyStalls, p) })
		}
		if name == result.ByTimeName && len(onlyStalls) > 0 {
			c.qualify(fmt.Sprintf("Availability by time is not compared for %s: without ServesAt in a declaration, "+
				"its outages include the clients' timeouts.", prose.And(prose.Strings(onlyStalls, w.caseName))))
		}
		lowest, highest := t.ends()
		if len(t.where(func(p int) bool { return t.means[p].Value != t.means[t.points[0]].Value })) == 0 {
			if m == metrics[0] && len(w.dead) > 0 { // a ranking by a lesser metric would hide that
				c.answer = "They do not differ in " + t.name + "."
			}
			continue // the table says it all
		}
		if len(lowest) == 0 {
			if sentence := t.rankedBySeeds(); sentence != "" {
				c.conclude(sentence)
				continue
			}
			unsettled = append(unsettled, t.name)
			c.answer = cmp.Or(c.answer, "The runs show no clear difference in "+t.name+".")
			continue
		}
		switch name {
		case result.ByTimeName:
			mostAvailable = highest
		case result.LongestName:
			if slices.Equal(lowest, mostAvailable) {
				continue // it would say the same again
			}
		}
		c.conclude(t.ranked(lowest, highest))
	}
	const fewestRuns = 2
	switch {
	case len(unsettled) == 0:
	case len(w.Table.At(0)) < fewestRuns:
		c.qualify("One run of each cannot rule out chance; use more seeds.")
	case len(w.dead) == 0: // the clients of a dead service may have sent too little to show it
		c.conclude("The runs show no clear difference in " + prose.And(unsettled) + ".")
	}
}

// ends returns the points with the lowest and with the highest means. Each of the first is significantly below each of the
// second, and the points within either list do not differ from its extreme. Both are nil if the extremes do not differ.
func (t *telling) ends() (lowest, highest []int) {
	if len(t.points) < 2 {
		return nil, nil
	}
	alpha := t.alphaOfPair()
	isBelow := func(a, b int) bool {
		// Paired seeds can prove a difference that is too small to see in the table.
		if t.means[b].Value-t.means[a].Value <= t.negligible(t.means[a].Value) {
			return false
		}
		d := t.between(a, b)
		if d.DiffersInShape() { // a ranking would be a claim about the means
			return false
		}
		if !d.Known() { // as with lower bounds; the seeds may still all agree
			return d.Ordered(alpha) && d.Lower == 0
		}
		// A percentile can jump between two modes, which leaves the size of a difference open but not its sign.
		if t.w.Table.Kind(t.metric) == measure.KindPercentile && d.Higher == d.N && d.Ordered(alpha) {
			return true
		}
		return d.Significant() && d.P < alpha && d.Value > 0
	}
	low, high := t.extremePoints()
	if !isBelow(low, high) {
		return nil, nil
	}
	lowest = t.where(func(p int) bool { return !isBelow(low, p) && isBelow(p, high) })
	highest = t.where(func(p int) bool {
		return !isBelow(p, high) && !slices.ContainsFunc(lowest, func(q int) bool { return !isBelow(q, p) })
	})
	return lowest, highest
}

// alphaOfPair returns the significance level of one of all pairs of points.
func (t *telling) alphaOfPair() float64 {
	pairs := len(t.points) * (len(t.points) - 1) / 2
	return (1 - runs.Confidence) / float64(pairs)
}

func (t *telling) between(a, b int) runs.Difference {
	return t.w.Table.Groups(t.metric, [][]int{{a}, {b}}).Difference(0, 1)
}

// rankedBySeeds compares the extremes seed by seed if their runs differ in shape. Otherwise it returns "".
func (t *telling) rankedBySeeds() string {
	low, high := t.extremePoints()
	d := t.between(low, high)
	if !d.DiffersInShape() || !d.Ordered(t.alphaOfPair()) {
		return ""
	}
	return fmt.Sprintf("With %s, compared with %s, %s %s %s, but %s.",
		t.w.caseName(high), t.w.caseName(low), t.name, t.verb("are"), seedOrder(d), shapesDiffer(d))
}

// ranked words the result of ends.
func (t *telling) ranked(lowest, highest []int) string {
	names := func(points []int) string { return prose.And(prose.Strings(points, t.w.caseName)) }
	subject := strings.ToUpper(t.name[:1]) + t.name[1:] + " " + t.verb("are")
	if t.w.Table.Measures[t.metric].Name == meter.MessagesName { // under a light load, they are most of the messages
		subject = "Messages per operation, heartbeats included, are"
	}
	if len(lowest)+len(highest) < len(t.points) {
		return fmt.Sprintf("%s highest with %s, and lowest with %s.", subject, names(highest), names(lowest))
	}
	return fmt.Sprintf("%s higher with %s than with %s.", subject, names(highest), names(lowest))
}

// grid returns the table for a report.
func (c *Comparison) grid() *report.Grid {
	g := &report.Grid{Caption: "Means over the runs, with their 95 % confidence intervals unless those are within 1 %"}
	for _, name := range c.Table[0] {
		g.Columns = append(g.Columns, report.Column{Name: name})
	}
	for _, row := range c.Table[1:] {
		g.Rows = append(g.Rows, textCells(row...))
	}
	return g
}
