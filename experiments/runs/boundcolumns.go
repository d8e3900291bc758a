package runs

import (
	"slices"
	"strconv"
	"strings"
)

// boundSuffix names the column that says whether a run's value is a lower bound.
const boundSuffix = " (lower bound)"

// The entries of a lower bound column.
const (
	markExact    = 0
	markBound    = 1
	markUnbiased = 2 // a lower bound for which Row.Unbiased is set
)

// boundedMetrics lists the metrics that are a lower bound in any run.
func (t *Table) boundedMetrics() []int {
	var list []int
	for m := range t.Measures {
		// Check gets here before it has validated the rows.
		marked := func(r Row) bool { return m < len(r.Above) && r.Above[m] }
		if slices.ContainsFunc(t.Rows, marked) {
			list = append(list, m)
		}
	}
	return list
}

// boundMark returns the run's entry in a metric's lower bound column.
func (r *Row) boundMark(metric int) float64 {
	switch {
	case r.Above == nil || !r.Above[metric]:
		return markExact
	case r.isUnbiased(metric):
		return markUnbiased
	}
	return markBound
}

func indicator(is bool) float64 {
	if is {
		return 1
	}
	return 0
}

// boundColumns returns the metrics whose lower bound columns end a list of column names.
func boundColumns(names []string) []int {
	var metrics []int
	for _, name := range slices.Backward(names) {
		metric, ok := strings.CutSuffix(name, boundSuffix)
		m := slices.Index(names, metric)
		if !ok || m < 0 {
			break
		}
		metrics = append(metrics, m)
	}
	slices.Reverse(metrics)
	return metrics
}

// boundMarks reads the lower bound columns of a row.
func (d *reader) boundMarks(r *Row, record []string) {
	first := len(record) - len(d.bounded)
	for i, m := range d.bounded {
		column := first + i
		mark, ok := parseFloat(record[column])
		switch {
		case ok && mark == markExact:
		case mark == markBound:
			r.Above = r.withMark(r.Above, m)
		case mark == markUnbiased:
			r.Above = r.withMark(r.Above, m)
			r.Unbiased = r.withMark(r.Unbiased, m)
		default:
			d.wrong(column, "%s is %q, want 0, 1 or 2", d.table.Measures[m].Name+boundSuffix, record[column])
		}
	}
}

// withMark sets a metric's entry in one of the row's lists of marks, which may be nil.
func (r *Row) withMark(marks []bool, metric int) []bool {
	if marks == nil {
		marks = make([]bool, len(r.Values))
	}
	marks[metric] = true
	return marks
}

// summaryBoundHeaders names the columns of summaryBoundCells.
var summaryBoundHeaders = []string{"lower_bounds", "mean_above", "median_above", "p90_above", "p99_above"}

// summaryBoundCells returns the number of runs with a lower bound, and a mark for each statistic that is one.
func summaryBoundCells(c Cell) []string {
	cells := []string{strconv.Itoa(c.Mean.Bounds)}
	for _, e := range []Estimate{c.Mean, c.Median, c.P90, c.P99} {
		cells = append(cells, formatFloat(indicator(e.Above)))
	}
	return cells
}
