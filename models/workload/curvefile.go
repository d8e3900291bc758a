package workload

import (
	"errors"
	"fmt"
	"slices"
	"sort"
	"strings"
	"time"

	"lightcone/internal/input/sheet"
)

// maxSteps is the maximum number of rows in a load curve.
const maxSteps = 1 << 20

// curveTime is the time column of a load curve. A heading such as "hour" also gives the unit.
var curveTime = sheet.Column{Name: "time", Also: slices.Concat(timeNames, []string{"_time", "t", "elapsed", "offset", "epoch", "unix time",
	"second", "seconds", "sec", "minute", "minutes", "hour", "hours", "day", "days"})}

// ReadCurve reads the steps of a load curve, in time order, from any format that package sheet reads. The table needs a
// time column and a column of rates. column is the heading of the rates, or "" to recognize them by their heading.
//
// A time is a duration or a number of seconds since the start of the run, a time of day, a date, or a Unix time. With
// the last three, the run starts at zero or, if that is unknown, at the earliest row. A rate is per second, unless the
// heading or the cell gives another unit, as in rpm or "1.2K req/min". A row whose rate is missing or NaN is skipped.
//
// The error joins a *sheet.Problem for each invalid row, up to twenty.
func ReadCurve(text, column string, zero Zero) ([]Step, error) {
	if strings.Count(text, "\n") > maxSteps+100 { // allows for a header and comments
		return nil, &sheet.Problem{Line: maxSteps, Column: 1, Got: fmt.Sprintf("more than %d rows", maxSteps), Want: "at most that many: export the curve with a longer step"}
	}
	t, heading, err := curveTable(text, column)
	if err != nil {
		return nil, err
	}
	times, errs := readTimes(t)
	if len(errs) == 0 {
		errs = times.rebase(t, zero)
	}
	unit, wrong := unitOfSeries(describe(t, heading), times.at)
	if wrong != nil {
		return nil, errors.Join(append([]error{wrong}, errs...)...)
	}
	var rows []curveRow
	for i, row := range t.Rows {
		rate, given, wrong := readRate(t, row.Cells[1], unit)
		switch {
		case row.Wrong != nil:
		case wrong != nil && wrong.Line == heading.Line: // the same for every row
			wrong.Column = heading.Column
			return nil, errors.Join(append([]error{wrong}, errs...)...)
		case wrong != nil && len(errs) < maxProblems:
			errs = append(errs, wrong)
		case given && len(errs) == 0:
			rows = append(rows, curveRow{Step{times.at[i], rate}, row.Cells[0]})
		}
	}
	if len(errs) > 0 {
		return nil, errors.Join(errs...)
	}
	if !slices.ContainsFunc(rows, func(r curveRow) bool { return r.Rate > 0 }) {
		return nil, heading.Wrong("a curve without load", "at least one row with a rate above 0")
	}
	return inOrder(rows)
}

// curveTable reads the columns of times and rates, and also returns the heading of the rates.
func curveTable(text, column string) (t *sheet.Table, heading sheet.Cell, err error) {
	if t, err = sheet.Read(text, curveTime); err != nil {
		return nil, heading, err
	}
	var all []string
	var found []sheet.Cell
	for _, c := range t.Unread {
		all = append(all, fmt.Sprintf("%.60q", c[0].Text))
		if column == "" && isRateColumn(c) || strings.EqualFold(c[0].Text, column) {
			found = append(found, c[0])
		}
	}
	choices := "clients.column with one of " + strings.Join(all[:min(len(all), maxProblems)], ", ")
	switch {
	case len(all) == 0:
		return nil, heading, t.Header.Cells[0].Wrong("only times", "a column of rates too, such as rps")
	case len(found) == 0 && column != "":
		return nil, heading, t.Header.Cells[0].Wrong(fmt.Sprintf("no column %.60q", column), choices)
	case len(found) == 0:
		return nil, heading, t.Header.Cells[0].Wrong("no column that names a rate", "a heading such as rps, or "+choices)
	case len(found) > 1:
		return nil, heading, found[1].Wrong("several columns of rates", "a single series with the total rate, or "+choices)
	}
	t, err = sheet.Read(text, curveTime, sheet.Column{Name: found[0].Text})
	return t, found[0], err
}

// curveRow is a step and the cell that gives its time.
type curveRow struct {
	Step
	cell sheet.Cell
}

// inOrder sorts rows by time, and reports times that occur twice.
func inOrder(rows []curveRow) ([]Step, error) {
	sort.SliceStable(rows, func(i, j int) bool { return rows[i].At < rows[j].At })
	steps := make([]Step, len(rows))
	for i, r := range rows {
		if i > 0 && r.At == rows[i-1].At {
			return nil, r.cell.Wrong(fmt.Sprintf("%.60q, the same time as in line %d", r.cell.Text, rows[i-1].cell.Line),
				"one row for each time, with the total rate: add up several series before you export them")
		}
		steps[i] = r.Step
	}
	return steps, nil
}

// Play returns the curve of the steps with every rate multiplied by factor, and every time divided by speedup.
func Play(steps []Step, factor, speedup float64) (*Curve, error) {
	played := make([]Step, 0, len(steps))
	for _, s := range steps {
		s = Step{time.Duration(min(max(float64(s.At)/speedup, -float64(Never)), float64(Never))), float64(s.Rate * factor)}
		if n := len(played); n > 0 && played[n-1].At == s.At {
			played = played[:n-1]
		}
		played = append(played, s)
	}
	return NewCurve(played)
}
