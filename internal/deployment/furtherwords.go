package deployment

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lightcone/experiments/result"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/goal"
	"lightcone/internal/draw/report"
	"lightcone/internal/text/prose"
	"lightcone/internal/text/readable"
)

// furtherNamed returns the row of a further case, or nil if the point has none.
func (p *Point) furtherNamed(name string) *FurtherRow {
	if i := slices.IndexFunc(p.Further, func(row *FurtherRow) bool { return row.Name == name }); i >= 0 {
		return p.Further[i]
	}
	return nil
}

// furtherNames returns the names of the cases that satisfy a condition in some deployment, in the order of the cases.
func (r *Results) furtherNames(is func(*FurtherRow) bool) (names []string) {
	longest := slices.MaxFunc(r.Points, func(a, b *Point) int { return len(a.Further) - len(b.Further) })
	for _, candidate := range longest.Further {
		satisfies := func(p *Point) bool {
			row := p.furtherNamed(candidate.Name)
			return row != nil && is(row)
		}
		if slices.ContainsFunc(r.Points, satisfies) {
			names = append(names, candidate.Name)
		}
	}
	return names
}

// Answer returns the headline, which is about clean losses, and what the further cases add to it.
func (r *Results) Answer() string {
	unmodeled := r.unmodeledCases()
	if unmodeled == nil {
		return r.BriefAnswer()
	}
	sentence := areNotModeled(len(unmodeled), "further case")
	if len(r.Points) > 1 {
		sentence = "In one deployment or more, " + sentence
	}
	return r.BriefAnswer() + " " + sentence
}

// unmodeledCases names the further cases that are not modeled in some deployment.
func (r *Results) unmodeledCases() []string {
	return r.furtherNames(func(row *FurtherRow) bool { return row.Name != givenCase && row.Harm == Unmodeled })
}

// BriefAnswer is like Answer, without the cases that are not modeled. Caveats names those.
func (r *Results) BriefAnswer() string {
	sentences := []string{r.Headline}
	if given := r.Points[0].furtherNamed(givenCase); len(r.Points) == 1 && given != nil && given.doesHarm() {
		sentences = append(sentences, "It does not survive the given faults.")
	}
	tried := r.furtherNames(func(row *FurtherRow) bool { return row.Name != givenCase && (row.doesHarm() || row.Harm == NoHarm) })
	harmful := r.furtherNames(func(row *FurtherRow) bool { return row.Name != givenCase && row.doesHarm() })
	cases := prose.Count(len(tried), "further case")
	switch {
	case len(tried) == 0:
	case len(harmful) == 0 && r.furtherNames((*FurtherRow).readsStale) != nil:
		sentences = append(sentences, "No harm in "+cases+", apart from stale reads.")
	case len(harmful) == 0:
		sentences = append(sentences, "No harm in "+cases+".")
	case len(harmful) == 1:
		sentences = append(sentences, "1 of "+cases+" does harm.")
	default:
		sentences = append(sentences, fmt.Sprintf("%d of %s do harm.", len(harmful), cases))
	}
	return strings.Join(sentences, " ")
}

func areNotModeled(count int, noun string) string {
	if count == 1 {
		return "1 " + noun + " is not modeled."
	}
	return prose.Count(count, noun) + " are not modeled."
}

func (row *FurtherRow) readsStale() bool { return row.StaleReads > 0 }

// FurtherTable returns the user's case and the further cases that do harm, are undecided or have stale reads, or all cases. It
// is nil if it would be empty.
func (r *Results) FurtherTable(showsAll bool) *report.Grid {
	names := r.furtherNames(func(row *FurtherRow) bool {
		return showsAll || row.Name == givenCase || row.Harm.isWorseThan(Unmodeled) || row.readsStale()
	})
	if names == nil {
		return nil
	}
	isCompared := len(r.Points) > 1
	g := &report.Grid{Columns: columns("further case", "what happens")}
	if isCompared {
		g.Columns = append(columns("further case"), columns(prose.Strings(r.Points, func(p *Point) string { return p.Label })...)...)
	}
	for _, name := range names {
		cells := []report.Cell{{Text: name}}
		for _, p := range r.Points {
			cells = append(cells, p.furtherNamed(name).cell(!isCompared))
		}
		g.Rows = append(g.Rows, cells)
	}
	return g
}

// repeatsWrites reports whether a second copy of a write may have caused the damage of a case.
func (row *FurtherRow) repeatsWrites() bool {
	return slices.ContainsFunc(row.trials, func(t *trial) bool { return caveats.Has(t.Notes, caveats.RepeatedWrites) })
}

// cell says what happens in a case. row may be nil.
func (row *FurtherRow) cell(isDetailed bool) report.Cell {
	if row == nil {
		return report.Cell{Text: "-"}
	}
	cell := report.Cell{Text: string(row.Harm)}
	switch {
	case row.Harm == NoHarm && row.readsStale():
		cell = report.Cell{Text: "up, with " + percentage(row.StaleReads) + " stale reads", Mark: report.Doubt}
		if row.repeatsWrites() {
			cell.Text += "; clients repeat writes"
		}
	case row.Harm == NoHarm && row.Name == givenCase:
		cell = report.Cell{Text: "survives", Mark: report.Good}
	case row.Harm == NoHarm:
		cell = report.Cell{Text: "no harm", Mark: report.Good}
	case row.Harm == Unknown, row.Harm == Unmodeled:
		cell.Mark = report.Doubt
	case row.doesHarm():
		cell.Mark = report.Bad
	}
	if row.doesHarm() && row.Harmed < row.Runs {
		cell.Text += fmt.Sprintf(" in %d of %d runs", row.Harmed, row.Runs)
	}
	if isDetailed && row.Detail != "" {
		cell.Text += ": " + row.Detail
	}
	if row.LostWrites > 0 && row.Harm.isWorseThan(WritesLost) {
		cell.Text += "; " + string(WritesLost)
	}
	detailHasOutage := row.Harm == Unstable || row.Harm == LongOutage
	if isDetailed && !detailHasOutage && (row.Harm == NoHarm || row.Name == givenCase) && row.Outage != nil && row.Outage.Mean > 0 {
		cell.Text += fmt.Sprintf("; %v s%s of outage", readable.Round(row.Outage.Mean, 2), marginText(row.listedMargin))
	}
	return cell
}

// furtherDetails returns all further cases of a deployment, with their faults and causes.
func (p *Point) furtherDetails() *report.Grid {
	g := &report.Grid{Columns: columns("case", "what happens", "fault", "cause")}
	for _, row := range p.Further {
		g.Rows = append(g.Rows, []report.Cell{{Text: row.Name}, row.cell(true), {Text: row.About}, {Text: row.Why}})
	}
	return g
}

// standIn says which server the further cases take for the leader of a store that has none, and otherwise returns "".
func (p *Point) standIn() string {
	if p.point.calm.Declaration().LeadingRole() != "" || !slices.ContainsFunc(p.Further, (*FurtherRow).doesHarm) {
		return ""
	}
	return "The store has no leader, so the further cases take its first servers."
}

// checkFurtherCase judges the goal that a case does no harm.
func (p *Point) checkFurtherCase(name string) goal.Finding {
	row := p.furtherNamed(name)
	switch {
	case p.Cases[0].fails():
		return missed("it fails without a fault", p.Cases[0].Why)
	case row == nil:
		return undecided("it has no given faults", "")
	case row.Harm == Unmodeled:
		return undecided("the case is "+row.gap.Text, row.gap.Intent)
	case row.doesHarm():
		return missed("it does not survive "+row.subject(), row.cell(true).Text)
	case row.Harm != NoHarm:
		return undecided("the case is "+string(row.Harm), row.Detail)
	}
	value := "it survives " + row.subject()
	if row.readsStale() {
		value += ", with " + percentage(row.StaleReads) + " stale reads"
	}
	if row.assumesDisk {
		value += ", if a healthy disk takes " + usualSync + " for a write; that assumption decides the result, so set disk.latency"
	}
	return goal.Finding{Judgment: goal.Met, Value: value}
}

// furtherCSV returns a line for each further case.
func (r *Results) furtherCSV() []byte {
	lines := [][]string{{"point", "case", "harm", "detail", "runs", "harmed", "outage_s", "lost_writes", "stale_reads", "why", "command"}}
	for _, p := range r.Points {
		for _, row := range p.Further {
			figures := make([]string, 3)
			if row.Harm != Skipped {
				copy(figures[1:], row.damage.fields())
			}
			if row.Outage != nil {
				figures[0] = number(row.Outage.Mean)
			}
			verdict := []string{p.Label, row.Name, string(row.Harm), row.Detail, strconv.Itoa(row.Runs), strconv.Itoa(row.Harmed)}
			lines = append(lines, slices.Concat(verdict, figures, []string{row.Why, row.Command}))
		}
	}
	return result.CSV(lines...)
}
