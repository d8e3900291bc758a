package deployment

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lightcone/internal/analysis/metrics"
	"lightcone/internal/draw/report"
	"lightcone/internal/text/prose"
	"lightcone/internal/text/readable"
)

// A line is a row of a table, which stands for one case or for several with the same outcome.
type line struct {
	name    string
	subject string // a short name without the kind of fault; "" unless the cases are about servers or zones
	*Row
}

// lines returns the rows of the table. The servers or zones of one site share a row if their cells are the same.
func (p *Point) lines() (lines []line) {
	for rest := p.shown(); len(rest) > 0; {
		first := rest[0]
		count := 1
		for count < len(rest) && p.areAlike(first, rest[count]) {
			count++
		}
		lines = append(lines, p.lineOf(rest[:count]))
		rest = rest[count:]
	}
	return lines
}

func (p *Point) areAlike(a, b *Row) bool {
	if a.Kind != b.Kind || a.Scope != b.Scope || a.Scope != Server && a.Scope != Zone || a.Leader != nil || b.Leader != nil {
		return false
	}
	x, y := a.Servers[0], b.Servers[0]
	places := p.point.layout.Servers
	return places[x].Site == places[y].Site && p.point.dutyOf(x) == p.point.dutyOf(y) && slices.Equal(p.cells(a), p.cells(b))
}

// lineOf returns the line for cases that are alike, with a name such as "n2 or n3 in central lost".
func (p *Point) lineOf(rows []*Row) line {
	first := rows[0]
	if first.Scope != Server && first.Scope != Zone || first.Leader != nil {
		return line{name: first.Name, Row: first}
	}
	targets := prose.Strings(rows, func(row *Row) string { return row.Target })
	name := either(targets)
	const maxNamed = 3
	if len(targets) > maxNamed {
		name = "one of " + targets[0] + ".." + targets[len(targets)-1]
	}
	node := first.Servers[0]
	site := p.point.layout.Servers[node].Site
	var subject string
	switch duty := p.point.dutyOf(node); {
	case first.Scope == Zone:
		name = "zone " + name
	case duty != "" && len(rows) > 1 && len(rows) == p.point.countWithDuty(duty):
		subject = "a " + duty
		name += " (" + duty + ")"
	case duty != "":
		name += " (" + duty + ")"
	case site != "":
		name += " in " + site
	}
	return line{name: name + " " + first.Kind.words(), subject: cmp.Or(subject, name), Row: first}
}

// Table returns a row for each case.
func (p *Point) Table() *report.Grid { return p.tableOf(p.lines()) }

func (p *Point) tableOf(lines []line) *report.Grid {
	left := "replicas left"
	if p.point.instance.Majority > 0 {
		left = "voters left"
	}
	if p.point.instance.KeyRange != nil { // each key has fewer replicas than that
		left = "servers left"
	}
	g := &report.Grid{Caption: "Latencies are medians after the failover, as get/put.", Columns: columns("case", left, "survives", "outage (95 % CI)")}
	g.Columns = append(g.Columns, siteColumns(p.point.clientSites())...)
	g.Columns = append(g.Columns, damageColumns(p.shown())...)
	for _, l := range lines {
		g.Rows = append(g.Rows, append([]report.Cell{{Text: l.name}}, p.cells(l.Row)...))
	}
	return g
}

func columns(names ...string) (list []report.Column) {
	for _, name := range names {
		list = append(list, report.Column{Name: name})
	}
	return list
}

// siteColumns returns a column for the latencies from each site.
func siteColumns(sites []string) []report.Column {
	if sites[0] == "" {
		return columns("latency")
	}
	return columns(prose.Strings(sites, func(site string) string { return "from " + site })...)
}

// cells returns the cells of a case, after its name.
func (p *Point) cells(row *Row) []report.Cell {
	left := strconv.Itoa(row.Left)
	if row.Kind == NoFault {
		left += " of " + left
	}
	cells := []report.Cell{{Text: left}, p.verdictCell(row), {Text: row.outageText()}}
	if row.Survives == NotModeled {
		return append(cells, make([]report.Cell, len(row.Sites)+len(damageColumns(p.shown())))...)
	}
	for _, site := range row.Sites {
		cells = append(cells, site.cell())
	}
	return append(cells, damageCells(p.shown(), []*Row{row})...)
}

func (p *Point) verdictCell(row *Row) report.Cell {
	switch {
	case row.Violated != "":
		return report.Cell{Text: "violation", Mark: report.Bad}
	case row.Survives == Yes && p.failsInside(row):
		return report.Cell{Text: "yes, elsewhere", Mark: report.Good}
	case row.servesInside && row.Survives != Sometimes:
		return report.Cell{Text: "only there", Mark: report.Bad}
	case row.Survives == Yes:
		return report.Cell{Text: string(Yes), Mark: report.Good}
	case row.isOpen():
		return report.Cell{Text: string(row.Survives), Mark: report.Doubt}
	case row.Survives == Sometimes:
		return report.Cell{Text: "in " + prose.Count(row.Survived, "run"), Mark: report.Bad}
	}
	return report.Cell{Text: string(row.Survives), Mark: report.Bad}
}

// failsInside reports whether a case cuts off a site whose clients then fail.
func (p *Point) failsInside(row *Row) bool {
	i := slices.Index(p.point.clientSites(), row.Target)
	return row.Kind == CutOff && row.Scope == Site && i >= 0 && row.Sites[i].cell().Mark == report.Bad
}

// outageText returns the mean outage with its confidence interval.
func (row *Row) outageText() string { return row.describeOutage(true) }

// meanOutageText is like outageText, without the interval.
func (row *Row) meanOutageText() string { return row.describeOutage(false) }

func (row *Row) describeOutage(hasInterval bool) string {
	switch {
	case row.isOpen(), row.Violated != "" && row.fails():
		return ""
	case row.fails():
		return "until repaired"
	case row.Outage.Mean == 0:
		return "none"
	}
	places := readable.Places(row.Outage.Mean, 2)
	rounded := func(seconds float64) string { return readable.Fixed(seconds, places) }
	text := rounded(row.Outage.Mean) + " s"
	if hasInterval {
		text += fmt.Sprintf(" (%s..%s)", rounded(row.Outage.Low), rounded(row.Outage.High))
	}
	return text + marginText(row.listedMargin)
}

// marginText continues an outage with the seconds by which the real one may be longer.
func marginText(seconds float64) string {
	if seconds == 0 {
		return ""
	}
	return fmt.Sprintf(" + up to %v s", seconds)
}

// fewFailures is the share of failed operations that a cell does not mention.
const fewFailures = 0.02

// cell returns the latencies as in "1/31 ms", or what fails.
func (s SiteRow) cell() report.Cell {
	text := s.Get.text() + "/" + s.Put.text() + " ms"
	if s.Put == nil || s.Put.fails() {
		text = s.Get.text() + " ms/" + s.Put.text()
	}
	failed, kind := s.partialFailures()
	switch {
	case (s.Get == nil || s.Get.fails()) && (s.Put == nil || s.Put.fails()):
		return report.Cell{Text: "fail", Mark: report.Bad}
	case failed > fewFailures:
		return report.Cell{Text: fmt.Sprintf("%s, %.0f %% of %s fail", text, 100*failed, kind), Mark: report.Doubt}
	case s.Get.fails() || s.Put.fails():
		return report.Cell{Text: text, Mark: report.Bad}
	}
	return report.Cell{Text: text}
}

// partialFailures returns the share of the gets or of the puts that fail, whichever is larger, and names that kind. It leaves out
// a kind of which nearly all fail.
func (s SiteRow) partialFailures() (share float64, kind string) {
	if s.Put != nil && !s.Put.fails() {
		share = s.Put.Failed
	}
	if s.Get != nil && !s.Get.fails() && s.Get.Failed > share {
		return s.Get.Failed, "gets"
	}
	return share, "puts"
}

// fails reports whether nearly all operations fail. l may be nil.
func (l *Latency) fails() bool { return l != nil && l.Failed >= 1-fewFailures }

// hasRange reports whether the site of the leader makes a clear difference. l may be nil.
func (l *Latency) hasRange() bool { return l != nil && !l.fails() && l.High > 1.1*l.Low }

func (row *Row) hasRange() bool {
	return slices.ContainsFunc(row.Sites, func(s SiteRow) bool { return s.Get.hasRange() || s.Put.hasRange() })
}

// text returns the median in ms. l may be nil.
func (l *Latency) text() string {
	switch {
	case l == nil:
		return "-"
	case l.fails():
		return "fail"
	case l.Above:
		return ">" + milliseconds(l.Median)
	case l.hasRange():
		return milliseconds(l.Low) + ".." + milliseconds(l.High)
	}
	return milliseconds(l.Median)
}

// milliseconds returns a time with two digits, or as a whole number if that has more.
func milliseconds(ms float64) string {
	if ms >= 10 {
		return strconv.FormatFloat(ms, 'f', 0, 64)
	}
	return strconv.FormatFloat(readable.Round(ms, 2), 'f', -1, 64)
}

func percentage(share float64) string { return readable.Percent(share, 2) }

func losesWrites(row *Row) bool { return row.LostWrites > 0 }
func readsStale(row *Row) bool  { return row.StaleReads > 0 }

// mayLoseWrites reports whether a case loses writes, or would not show it.
func mayLoseWrites(row *Row) bool { return losesWrites(row) || row.LossUncounted }

// damageColumns returns the columns for lost writes and stale reads, if any of the cases may have some.
func damageColumns(cases []*Row) (list []report.Column) {
	if slices.ContainsFunc(cases, mayLoseWrites) {
		list = append(list, report.Column{Name: "writes lost per run"})
	}
	if slices.ContainsFunc(cases, readsStale) {
		list = append(list, report.Column{Name: "stale reads"})
	}
	return list
}

// damageCells returns the cells under the damageColumns of all cases, with the worst damage among some of them.
func damageCells(cases, some []*Row) (cells []report.Cell) {
	var lostWrites, staleReads float64
	growth := ""
	for _, row := range some {
		lostWrites = max(lostWrites, row.LostWrites)
		staleReads = max(staleReads, row.StaleReads)
		if row.damage.isGrowing {
			growth = " and growing"
		}
	}
	cell := func(value float64, text string, figure func(caseDamage) *float64) report.Cell {
		isWithheld := func(row *Row) bool { return figure(row.damage) == nil }
		switch {
		case value > 0:
			return report.Cell{Text: text, Mark: report.Doubt}
		case slices.ContainsFunc(some, isWithheld):
			return report.Cell{Text: metrics.NotCounted}
		}
		return report.Cell{Text: noneSeen}
	}
	if slices.ContainsFunc(cases, mayLoseWrites) {
		cells = append(cells, cell(lostWrites, fmt.Sprint(readable.Round(lostWrites, 2), growth), caseDamage.lostFigure))
	}
	if slices.ContainsFunc(cases, readsStale) {
		cells = append(cells, cell(staleReads, percentage(staleReads), caseDamage.staleFigure))
	}
	return cells
}

// Table returns a row for each deployment. Its latencies are those without a fault, and its damage is that of the worst case.
func (r *Results) Table() *report.Grid {
	var sites []string
	var cases []*Row
	for _, p := range r.Points {
		cases = append(cases, p.shown()...)
		for _, site := range p.point.clientSites() {
			if !slices.Contains(sites, site) {
				sites = append(sites, site)
			}
		}
	}
	hasDowntime := slices.ContainsFunc(r.Points, func(p *Point) bool { return p.Downtime != nil })
	g := &report.Grid{Columns: columns("deployment")}
	g.Caption = "Latencies are medians without a fault, as get/put. Failover and damage are the worst case."
	if hasDowntime {
		g.Columns = append(g.Columns, columns("down a year", "availability", "main cause")...)
	}
	g.Columns = append(g.Columns, columns("survives the loss of", "servers it can lose", "failover")...)
	hasLoad := slices.ContainsFunc(r.Points, func(p *Point) bool { return p.Load != nil })
	if hasLoad {
		g.Columns = append(g.Columns, columns("quorum load")...)
		g.Caption += " " + loadLegend
	}
	if !r.shareTimers() {
		g.Columns = append(g.Columns, columns("longest timer")...)
	}
	g.Columns = slices.Concat(g.Columns, siteColumns(sites), damageColumns(cases))
	for _, p := range r.Points {
		cells := []report.Cell{{Text: p.Label}}
		if hasDowntime {
			cells = append(cells, p.Downtime.cells()...)
		}
		cells = append(cells, p.survivalCell(), report.Cell{Text: p.atOnceText()}, report.Cell{Text: p.failoverText()})
		if hasLoad {
			cells = append(cells, p.Load.cell())
		}
		if !r.shareTimers() {
			cells = append(cells, report.Cell{Text: p.point.longestTimerText()})
		}
		calm := p.Cases[0].Sites
		for _, site := range sites {
			cell := report.Cell{Text: "-"}
			if i := slices.IndexFunc(calm, func(s SiteRow) bool { return s.Site == site }); i >= 0 {
				cell = calm[i].cell()
			}
			cells = append(cells, cell)
		}
		g.Rows = append(g.Rows, append(cells, damageCells(cases, p.shown())...))
	}
	return g
}

func (p *point) longestTimerText() string {
	timers := timersOf(p.calm)
	if len(timers) == 0 {
		return "-"
	}
	return slices.MaxFunc(timers, func(a, b timer) int { return cmp.Compare(a.value, b.value) }).String()
}

// survivalCell is the headline in a few words.
func (p *Point) survivalCell() report.Cell {
	switch {
	case p.violation() != nil:
		return report.Cell{Text: "violates " + p.violation().Violated, Mark: report.Bad}
	case p.Cases[0].fails():
		return report.Cell{Text: "fails without a fault", Mark: report.Bad}
	}
	var parts []string
	if p.Survives != "" {
		parts = append(parts, "any "+string(p.Survives))
	}
	fatal := p.fatalLosses()
	if open := slices.DeleteFunc(p.lossesOf(Site), func(row *Row) bool { return !row.isOpen() }); len(fatal) == 0 && len(open) > 0 {
		parts = append(parts, p.anyOf(open)+": "+string(open[0].Survives))
		return report.Cell{Text: strings.Join(parts, "; "), Mark: report.Doubt}
	}
	if len(fatal) == 0 {
		return report.Cell{Text: cmp.Or(strings.Join(parts, ""), string(Undecided)), Mark: report.Good}
	}
	return report.Cell{Text: strings.Join(append(parts, "not "+p.anyOf(fatal)), ", but "), Mark: report.Bad}
}

// atOnceText returns how many of the voters or replicas may be lost at once.
func (p *Point) atOnceText() string {
	all := p.Cases[0].Left
	isUntried := p.AtOnce == maxAtOnce || p.AtOnce == 1 && !p.point.areReplicasAlike() && !p.hasFatalLossOf(2)
	if p.point.system != nil { // a workload that needs only read quorums may outlast the write quorums
		isUntried = p.AtOnce > 0 && !p.hasFatalLossOf(p.AtOnce+1)
	}
	isNextOpen := slices.ContainsFunc(p.Cases, func(row *Row) bool {
		return row.Kind == Lost && row.isOpen() && max(len(row.Servers), 1) == p.AtOnce+1
	})
	if (isUntried || isNextOpen) && p.AtOnce < all-1 {
		return fmt.Sprintf("at least %d of %d", p.AtOnce, all)
	}
	return fmt.Sprintf("%d of %d", p.AtOnce, all)
}

// failoverText returns the longest mean outage among the cases that survive.
func (p *Point) failoverText() string {
	row := p.longestOutage()
	hasNoFailover := func(loss *Row) bool {
		return loss.fails() && !loss.isOpen() && (loss.Scope == Leader || row.Outage.Mean == 0)
	}
	isSurvivedLoss := func(row *Row) bool { return row.Kind == Lost && !row.fails() }
	switch {
	case row.fails() || !slices.ContainsFunc(p.Cases, isSurvivedLoss):
		return "-"
	case slices.ContainsFunc(p.lossesOf(Server), hasNoFailover):
		return "until repaired"
	case row.Outage.Mean == 0:
		return "no outage"
	}
	return row.meanOutageText()
}
