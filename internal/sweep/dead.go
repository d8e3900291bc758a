package sweep

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/outage"
	"lightcone/internal/draw/report"
	"lightcone/internal/text/prose"
)

// deadRevision is the first recordRevision whose runs warn about a dead service.
const deadRevision = 6

// maxDead is the number of points that one warning names. The report has a table of all.
const maxDead = 4

// countNotes counts the notes of a run. Runs must be passed in point order.
func (w *Swept) countNotes(point int, notes []caveats.Note) {
	for _, note := range notes {
		if note.Class == caveats.Dead {
			w.dead.addNote(point, note)
		} else {
			w.caveats.addNote(point, note)
		}
	}
}

// notes returns the kinds of a run's caveats, also if an earlier version wrote the record.
func (r *record) notes() []caveats.Note {
	notes := caveats.Stored(r.Notes, r.Reserved)
	if r.Revision < deadRevision && slices.Contains(r.Reserved, scenario.NoAnswer) {
		notes = append(notes, outage.Warning{Symptom: outage.AlmostNothing}.Note().Generic())
	}
	return notes
}

// followsFromDeadService reports whether a note only repeats the warning that the service is down in all runs of its points.
func (w *Swept) followsFromDeadService(t tally) bool {
	if t.note.Topic != caveats.Silent && t.note.Topic != caveats.MissedRole {
		return false
	}
	isUnexplained := func(point int) bool { return w.dead.about(caveats.Down, point) < len(w.Table.At(point)) }
	return !slices.ContainsFunc(t.points, isUnexplained)
}

// deadWarnings returns a sentence for each kind of dead service, the most frequent first.
func (w *Swept) deadWarnings() (warnings []caveats.Note) {
	for _, d := range w.dead.mostFrequentFirst() {
		warnings = append(warnings, d.note.Detail(" %s", w.deadPlaces(d)).Sentence())
	}
	return warnings
}

// deadPlaces says at which points, and in how many of their runs, the service was dead. It does not repeat a count.
func (w *Swept) deadPlaces(d tally) string {
	if all := len(w.Table.Points); all > 1 && d.total == len(w.Table.Rows) {
		return fmt.Sprintf("in every run at each of the %d points", all)
	}
	var places []string
	previous := ""
	for _, point := range d.points[:min(len(d.points), maxDead)] {
		runs := fmt.Sprintf("in %d of %s", d.runs[point], prose.Count(len(w.Table.At(point)), "run"))
		place := w.at(point)
		if runs != previous {
			place = strings.TrimSpace(runs + " " + place)
		}
		places = append(places, place)
		previous = runs
	}
	if more := len(d.points) - maxDead; more > 0 {
		places = append(places, "and in some or all runs at "+prose.Count(more, "more point"))
	}
	return strings.Join(places, "; ")
}

// deadSection returns a section that has a table of all points with a dead service, if the warnings leave some out.
func (w *Swept) deadSection() report.Section {
	section := report.Section{Heading: "Points with a warning"}
	if !slices.ContainsFunc(w.dead, func(d tally) bool { return len(d.points) > maxDead }) {
		return section
	}
	g := &report.Grid{Columns: append(w.factorColumns(), report.Column{Name: "runs", Numeric: true}, report.Column{Name: "warning"})}
	for _, d := range w.dead {
		for _, point := range d.points {
			runs := fmt.Sprintf("%d of %d", d.runs[point], len(w.Table.At(point)))
			g.Rows = append(g.Rows, append(w.factorCells(point), report.Cell{Text: runs}, report.Cell{Text: d.kind}))
		}
	}
	if len(g.Rows) > maxRows {
		g.Caption = fmt.Sprintf("The first %d of %d rows.", maxRows, len(g.Rows))
		g.Rows = g.Rows[:maxRows]
	}
	section.Table = g
	return section
}
