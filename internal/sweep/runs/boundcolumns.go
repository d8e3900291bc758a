package runs

import (
	"slices"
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

// withMark sets a metric's entry in one of the row's lists of marks, which may be nil.
func (r *Row) withMark(marks []bool, metric int) []bool {
	if marks == nil {
		marks = make([]bool, len(r.Values))
	}
	marks[metric] = true
	return marks
}
