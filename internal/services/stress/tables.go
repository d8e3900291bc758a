package stress

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/internal/draw/report"
	"lightcone/internal/draw/runreport"
)

// Method says what was measured, in one paragraph.
func (r *Results) Method() string {
	t := r.test
	objective := runreport.Brief(slices.Min(t.Objectives))
	if most := runreport.Brief(slices.Max(t.Objectives)); most != objective {
		objective += " to " + most + ", depending on the entry point"
	}
	if t.SLO == 0 {
		objective += " (twice the baseline's p99; set it with --slo)"
	}
	return fmt.Sprintf("Each fault lasts %s, at a load of %s/s. An operation is bad if it fails, never finishes, is degraded, or takes longer than %s.",
		seconds(r.For), digits(r.Rate, 3), objective)
}

// FaultTable returns the ranking of the faults that had an effect, up to the given number, followed by the baseline.
func (r *Results) FaultTable(most int) *report.Grid {
	rows := r.notable()
	return r.table("rank", "fault", append(rows[:min(most, len(rows))], r.Baseline), func(row *Row) string {
		switch {
		case row.Kind == Baseline:
			return ""
		case slices.ContainsFunc(r.Faults, func(other *Row) bool { return other != row && other.Rank == row.Rank }):
			return fmt.Sprint(row.Rank, "=")
		}
		return fmt.Sprint(row.Rank)
	})
}

func (r *Results) notable() []*Row {
	return slices.DeleteFunc(slices.Clone(r.Faults), func(row *Row) bool { return !row.notable() })
}

// Legend explains the ranks, and names the faults that FaultTable leaves out.
func (r *Results) Legend(most int) []string {
	lines := []string{"Faults that share a rank (=) cannot be told apart. Where intervals overlap, the order is uncertain too."}
	if slices.ContainsFunc(r.Rows(), func(row *Row) bool { return row.Condition != "" }) {
		lines = append(lines, fmt.Sprintf(`A row holds only under the assumptions of the kinds that "assumes" names. %s has each condition.`, tableFile))
	}
	if more := len(r.notable()) - most; more > 0 {
		lines = append(lines, fmt.Sprintf("%s has %d more with a smaller effect.", ReportFile, more))
	}
	if rest := sentence("No measurable effect", r.Faults, func(row *Row) string {
		if row.notable() {
			return ""
		}
		if row.Condition != "" {
			return row.Name + " (" + row.Condition + ")"
		}
		return row.Name
	}); rest != "" {
		lines = append(lines, rest)
	}
	return lines
}

// LoadTable returns the load steps.
func (r *Results) LoadTable() *report.Grid {
	heading := "rate"
	if r.test.closed {
		heading = "clients"
	}
	g := r.table(heading, "step", r.Loads, func(row *Row) string {
		if r.test.closed {
			return fmt.Sprintf("%.0f", row.Factor*float64(r.test.Baseline.Clients.Count))
		}
		return digits(row.Factor*r.Rate, 3) + "/s"
	})
	if len(r.Loads) > 0 {
		g.Caption = "Rising load, " + seconds(r.Loads[0].For) + " at each step"
	}
	return g
}

// table lays out rows, without the columns that would be empty.
func (r *Results) table(first, second string, rows []*Row, lead func(*Row) string) *report.Grid {
	some := func(share float64) string {
		if share == 0 {
			return ""
		}
		return barePercent(share)
	}
	g := &report.Grid{Rows: make([][]report.Cell, len(rows))}
	add := func(name string, numeric bool, text func(*Row) string) {
		if slices.ContainsFunc(rows, func(row *Row) bool { return text(row) != "" }) {
			g.Columns = append(g.Columns, report.Column{Name: name, Numeric: numeric})
			for i, row := range rows {
				g.Rows[i] = append(g.Rows[i], report.Cell{Text: text(row)})
			}
		}
	}
	add(first, true, lead)
	add(second, false, func(row *Row) string { return row.Name })
	add("bad (%)", true, func(row *Row) string { return barePercent(row.Bad.Value) })
	add("95 % CI", false, func(row *Row) string { return barePercent(row.Bad.Low) + " .. " + barePercent(row.Bad.High) })
	if r.Baseline.Bad.Value >= negligible {
		add("over baseline", true, func(row *Row) string { return some(max(row.Excess.Value, 0)) })
	}
	add("failed", true, func(row *Row) string { return some(row.Failed) })
	add("unfinished", true, func(row *Row) string { return some(row.Unfinished) })
	add("degraded", true, func(row *Row) string { return some(row.Degraded) })
	add("slow", true, func(row *Row) string { return some(row.Slow) })
	add("recovery", false, r.recoveryText)
	add("entry points hit", false, r.hitText)
	add("side effects", false, (*Row).sideEffects)
	add("assumes", false, (*Row).assumes)
	return g
}

// questionTable lists all assumptions, with the effect of another answer where one was tried.
func (r *Results) questionTable() *report.Grid {
	g := &report.Grid{Columns: []report.Column{
		{Name: "question"}, {Name: "assumed"}, {Name: "if so"}, {Name: "flag of import"}, {Name: "line", Numeric: true},
	}}
	for _, q := range r.Questions {
		g.Rows = append(g.Rows, []report.Cell{
			{Text: q.Text}, {Text: q.Assumed}, {Text: q.effectText()}, {Text: q.Flag}, {Text: fmt.Sprint(q.Lines[0])},
		})
	}
	return g
}

func (r *Results) recoveryText(row *Row) string {
	switch {
	case row.Unrecovered > 0 && row.unknownRecoveries() > 0:
		return fmt.Sprintf("none in %d/%d, unknown in %d", row.Unrecovered, len(row.trials), row.unknownRecoveries())
	case row.Unrecovered > 0:
		return fmt.Sprintf("none in %d/%d", row.Unrecovered, len(row.trials))
	case row.Recovery == nil || !row.notable():
		return ""
	case row.unknownRecoveries() > 0: // those runs could move the median
		return fmt.Sprintf("unknown in %d/%d", row.unknownRecoveries(), len(row.trials))
	case *row.Recovery <= time.Duration(r.test.Baseline.Duration).Seconds()/100: // the resolution of the metric
		return "at once"
	}
	return seconds(*row.Recovery)
}

func (r *Results) hitText(row *Row) string {
	var names []string
	for _, h := range row.Hit[:min(len(row.Hit), 2)] {
		names = append(names, oneLine(h.Entry))
	}
	switch n := len(row.Hit); {
	case n == len(r.Entries):
		return "all"
	case n > 2:
		return fmt.Sprintf("%s and %d more", names[0], n-1)
	}
	return strings.Join(names, ", ")
}
