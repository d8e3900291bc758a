package runs

import (
	"encoding/csv"
	"io"
	"slices"
	"strconv"

	"lightcone/sim"
)

// WriteTidyCSV writes one row per run, with column names that code in pandas or R can use as they are. It returns an
// error if Check fails.
//
// The columns are those of WriteCSV, with these differences. A metric's column is named by its id, without a unit. The
// value column of a factor ends in _s for seconds, and otherwise in _value. A metric that is a lower bound in any run
// adds a column that ends in _is_lower_bound, with true or false. Ratios have no columns for their parts. A run in which
// no check failed has the verdict "pass", even if it did not reach a coverage property, unless it is Silent.
func (t *Table) WriteTidyCSV(w io.Writer) error {
	if err := t.Check(); err != nil {
		return err
	}
	c := csv.NewWriter(w)
	if err := c.Write(texts(t.tidyHeaders())); err != nil {
		return err
	}
	valued := t.valued()
	bounded := t.boundedMetrics()
	var record []string
	for _, r := range t.Rows {
		if r.Verdict == sim.Unseen.String() {
			r.Verdict = sim.Pass.String()
		}
		if r.Silent && r.Verdict == sim.Pass.String() {
			r.Verdict = sim.Undecided.String()
		}
		record = t.record(record[:0], &r, valued)
		for _, m := range bounded {
			record = append(record, strconv.FormatBool(r.isBound(m)))
		}
		if err := c.Write(record); err != nil {
			return err
		}
	}
	c.Flush()
	return c.Error()
}

func (t *Table) tidyHeaders() []string {
	ids := t.MetricIDs()
	var metrics []string
	for _, m := range t.Measures {
		metrics = append(metrics, ids[m.Name])
	}
	for _, m := range t.boundedMetrics() {
		metrics = append(metrics, metrics[m]+"_is_lower_bound")
	}

	var others []string
	valued := t.valued()
	for i, f := range t.Factors {
		others = append(others, f.Name)
		switch {
		case valued[i] && f.Unit == "s":
			others = append(others, f.Name+"_s")
		case valued[i]:
			others = append(others, f.Name+"_value")
		}
	}
	others = append(others, fixed...)
	for i := range others {
		// A metric keeps its id, by which the reader will look for it.
		for slices.Contains(metrics, others[i]) || slices.Contains(others[:i], others[i]) {
			others[i] = "run_" + others[i]
		}
	}
	return append(others, metrics...)
}
