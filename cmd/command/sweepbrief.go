package command

import (
	"fmt"
	"slices"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments/sweep"
)

// briefTables holds the tables that a sweep prints by default, as text.
type briefTables struct {
	first, others string
	isGrid        bool // first is a grid
	shown         []statistic
}

// briefTables returns the tables of the most important statistics that fit in the given number of lines. The first
// statistic, and the expectations that do not simply agree, are always there.
func (c *command) briefTables(paint cli.Painter, s *sweep.Summary, room int) briefTables {
	statistics := briefStatistics(s)
	if len(statistics) == 0 {
		return briefTables{}
	}
	if g, ok := newGridLayout(s, statistics); ok {
		disagreements := c.captured(func(c *command) { c.disagreements(paint, s, nil) })
		b := g.fit(statistics, room-lineCount(disagreements))
		b.others += disagreements
		return b
	}

	var b briefTables
	for i, st := range statistics {
		text := c.captured(func(c *command) { c.statistic(paint, s, st, maxPoints) })
		if i > 0 && lineCount(b.first+text) > room {
			break
		}
		b.first += text
		b.shown = append(b.shown, st)
	}
	listed := b.shown
	if len(s.Points) > maxPoints { // the tables are cut short
		listed = nil
	}
	b.others = c.captured(func(c *command) { c.disagreements(paint, s, listed) })
	return b
}

// briefStatistics returns the statistics that deserve a table: all if there are few metrics, and otherwise those of the
// leading metrics. A statistic that is expected at every point stands for its metric, in place of the mean.
func briefStatistics(s *sweep.Summary) []statistic {
	all := statisticsOf(s)
	choose := len(s.Points[0].Measures) > maxStatistics && s.Leading != nil // the summaries of 0.6.0 and before name none
	var list []statistic
	for _, st := range all {
		replaces := func(other statistic) bool {
			return other.metric == st.metric && other.name != mean && other.isEverywhere(s)
		}
		switch {
		case choose && !slices.Contains(s.Leading, st.metric.Name):
		case !st.isEverywhere(s):
		case len(list) > 0 && st.isConstant(s) && !slices.ContainsFunc(s.Expectations, st.has): // its sentence says it all
		case st.name == mean && slices.ContainsFunc(all, replaces) && !slices.ContainsFunc(s.Expectations, st.has):
		default:
			list = append(list, st)
		}
	}
	return list[:min(len(list), maxStatistics)]
}

// isEverywhere reports whether the summary has the statistic at every point.
func (s statistic) isEverywhere(sum *sweep.Summary) bool {
	for point := range sum.Points {
		if _, ok := s.at(sum, point); !ok {
			return false
		}
	}
	return true
}

// isConstant reports whether a statistic has the same exact value at each of several points.
func (s statistic) isConstant(sum *sweep.Summary) bool {
	first, _ := s.at(sum, 0)
	for point := range sum.Points {
		e, _ := s.at(sum, point)
		if e.Value == nil || first.Value == nil || *e.Value != *first.Value || e.Above {
			return false
		}
	}
	return len(sum.Points) > 1
}

// disagreements prints the first expectations that differ, are undecided or were declared to differ, except those
// of the listed statistics.
func (c *command) disagreements(paint cli.Painter, s *sweep.Summary, listed []statistic) {
	t := cli.Table{}
	t.Row("metric", "point", "measured", "95 % confidence interval", "expected", "", "")
	for _, st := range statisticsOf(s) {
		if slices.Contains(listed, st) {
			continue
		}
		for _, e := range s.Expectations {
			if st.has(e) && (!asExpected(e) || e.Because != "") {
				t.Row(st.title(), e.Point, st.unit.Value(e.Measured), st.unit.Interval(e.Measured), expectedText(e, st.unit), findingText(paint, e), e.Because)
			}
		}
	}
	n := len(t.Rows) - 1
	if n == 0 {
		return
	}
	t.Rows = t.Rows[:1+min(n, maxFailures)]
	t.Trim()
	fmt.Fprintln(c.Out)
	t.Print(c.Out)
	if n > maxFailures {
		fmt.Fprintf(c.Out, "  and %d more (--verbose)\n", n-maxFailures)
	}
}
