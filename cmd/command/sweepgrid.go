package command

import (
	"fmt"
	"slices"
	"sort"
	"strings"

	"lightcone/cmd/internal/cli"
	"lightcone/internal/sweep"
	"lightcone/internal/text/prose"
)

// gridLayout arranges the points of a sweep with one factor across, and the other factors down.
type gridLayout struct {
	sum    *sweep.Summary
	width  int     // of the screen
	across int     // the index of a factor
	rows   [][]int // the points of each row, in the order of the levels of that factor
}

// newGridLayout returns the layout with the fewest rows in which each statistic fits on a line, and leaves out
// columns if there is none. It fails if the sweep varies fewer than two factors, or has very long labels.
func newGridLayout(s *sweep.Summary, statistics []statistic, width int) (gridLayout, bool) {
	var varied []int
	for i, f := range s.Factors {
		if len(f.Levels) > 1 {
			varied = append(varied, i)
		}
	}
	if len(varied) < 2 {
		return gridLayout{}, false
	}
	slices.Reverse(varied) // among equals the last goes across, so that the points keep their order
	sort.SliceStable(varied, func(a, b int) bool { return len(s.Factors[varied[a]].Levels) > len(s.Factors[varied[b]].Levels) })
	for _, factor := range varied {
		g := gridAcross(s, factor, width)
		if !slices.ContainsFunc(statistics, func(st statistic) bool { return g.isTooWide(g.text(false, st)) }) {
			return g, true
		}
	}
	const maxColumns = 12
	whole := gridAcross(s, varied[0], width)
	for columns := min(maxColumns, len(whole.rows[0])-1); columns >= 2; columns-- {
		if g := whole.thinned(columns); !g.isTooWide(g.text(false, statistics[0])) {
			return g, true
		}
	}
	return gridLayout{}, false
}

// thinned returns the layout with only some evenly spaced columns, which include the first and the last.
func (g gridLayout) thinned(columns int) gridLayout {
	thin := gridLayout{sum: g.sum, width: g.width, across: g.across}
	for _, row := range g.rows {
		var kept []int
		for i := range columns {
			kept = append(kept, row[i*(len(row)-1)/(columns-1)])
		}
		thin.rows = append(thin.rows, kept)
	}
	return thin
}

func gridAcross(s *sweep.Summary, factor, width int) gridLayout {
	g := gridLayout{sum: s, width: width, across: factor}
	rowOf := map[string]int{}
	for point := range s.Points {
		key := fmt.Sprintf("%q", g.labels(point))
		if _, ok := rowOf[key]; !ok {
			rowOf[key] = len(g.rows)
			g.rows = append(g.rows, nil)
		}
		g.rows[rowOf[key]] = append(g.rows[rowOf[key]], point)
	}
	return g
}

// labels returns the levels that name the row of a point.
func (g gridLayout) labels(point int) []string {
	return slices.Delete(levels(g.sum.Points[point]), g.across, g.across+1)
}

// fit returns the grids of as many statistics as fit in gridLines, and at least of the first. If the grids are too tall or too
// wide with details, they go without, and stand side by side.
func (g gridLayout) fit(statistics []statistic) string {
	var all string
	for _, st := range statistics {
		all += g.text(true, st)
	}
	if lineCount(all) <= gridLines && !g.isTooWide(all) {
		return all
	}

	all = ""
	for rest := statistics; len(rest) > 0; {
		n := 1
		for n < len(rest) && !g.isTooWide(g.text(false, rest[:n+1]...)) {
			n++
		}
		text := g.text(false, rest[:n]...)
		if all != "" && (lineCount(all+text) > gridLines || g.isTooWide(text)) {
			return all + "  and " + prose.Count(len(rest), "more metric") + " (--verbose)\n"
		}
		all += text
		rest = rest[n:]
	}
	return all
}

// text returns the grids of the statistics side by side, each under its title. With details, a value is followed
// by its expected value, or else by its confidence interval.
func (g gridLayout) text(details bool, statistics ...statistic) string {
	columns := [][]string{g.labelLines()}
	for _, st := range statistics {
		columns = append(columns, g.valueLines(st, details))
	}
	t := cli.Table{}
	for line := range columns[0] {
		var cells []string
		for i, column := range columns {
			cell := strings.TrimPrefix(column[line], "  ")
			if i > 1 {
				cell = "|  " + cell
			}
			cells = append(cells, cell)
		}
		t.Row(cells...)
	}
	var b strings.Builder
	fmt.Fprintf(&b, "\n%s\n", strings.Join(t.Lines(), "\n"))
	if more := len(g.rows) - maxPoints; more > 0 {
		fmt.Fprintf(&b, "  and %d more rows (--verbose)\n", more)
	}
	if more := len(g.sum.Factors[g.across].Levels) - len(g.rows[0]); more > 0 {
		fmt.Fprintf(&b, "  and %d more columns (--verbose)\n", more)
	}
	return b.String()
}

// labelLines returns the left part of a grid: the name of the factor that goes across, and the other factors with their levels.
func (g gridLayout) labelLines() []string {
	var head []string
	for i, f := range g.sum.Factors {
		if i != g.across {
			head = append(head, f.Name)
		}
	}
	t := cli.Table{}
	t.Row(head...)
	for _, row := range g.rows[:min(len(g.rows), maxPoints)] {
		t.Row(g.labels(row[0])...)
	}
	return append([]string{"columns: " + g.sum.Factors[g.across].Name}, t.Lines()...)
}

// valueLines returns one statistic's part of a grid: its title, the levels that go across, and the values.
func (g gridLayout) valueLines(st statistic, details bool) []string {
	title := st.title()
	hasInterval := false
	t := cli.Table{}
	t.Row(prose.Strings(g.rows[0], func(point int) string { return levels(g.sum.Points[point])[g.across] })...)
	for _, row := range g.rows[:min(len(g.rows), maxPoints)] {
		var cells []string
		for _, point := range row {
			e, _ := st.at(g.sum, point) // briefStatistics returns only those that every point has
			cell := orDash(st.unit.Value(e))
			expected := g.expected(st, point)
			interval := st.unit.Interval(e)
			switch {
			case e.Value == nil:
			case e.Partial:
				cell += fmt.Sprintf(" (%d of %d runs)", e.N, e.N+e.Missing)
			case !details:
			case expected != "":
				cell += " (expected " + expected + ")"
			case interval != "":
				cell += " (" + interval + ")"
				hasInterval = true
			}
			if spread := st.spreadAt(g.sum, point); spread != "" {
				cell += ", " + spread
			}
			cells = append(cells, cell)
		}
		t.Row(cells...)
	}
	if hasInterval {
		title += " (95 % CI)"
	}
	return append([]string{title}, t.Lines()...)
}

// expected returns the expected values of a statistic at a point, or "" if it has none.
func (g gridLayout) expected(st statistic, point int) string {
	label := pointLabel(g.sum, point)
	var texts []string
	for _, e := range g.sum.Expectations {
		if e.Point == label && st.has(e) {
			texts = append(texts, expectedText(e, st.unit))
		}
	}
	return strings.Join(texts, ", ")
}

// isTooWide reports whether a line of a text is wider than the screen.
func (g gridLayout) isTooWide(text string) bool {
	return slices.ContainsFunc(strings.Split(text, "\n"), func(line string) bool { return cli.Width(line) > g.width })
}
