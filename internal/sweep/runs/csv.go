package runs

import (
	"encoding/csv"
	"io"
	"math"
	"strconv"
	"strings"
)

// splitHeader is the inverse of header.
func splitHeader(h string) (name, unit string) {
	if !strings.HasSuffix(h, ")") {
		return h, ""
	}
	depth := 0
	for i := len(h) - 1; i >= 0; i-- {
		switch h[i] {
		case ')':
			depth++
		case '(':
			depth--
		}
		if depth == 0 {
			name = strings.TrimSuffix(h[:i], " ")
			if name == "" || len(name) != i-1 {
				return h, ""
			}
			return name, h[i+1 : len(h)-1]
		}
	}
	return h, ""
}

// WriteCSV writes a header and one row per run, ordered by point and seed. It returns an error if Check fails.
//
// The columns are the factors; then seed, verdict, failed, digest, events and virtual_time_s; then the metrics with
// their units. A factor with labels such as 150ms has a label column and a value column: "params.retry" and
// "params.retry (s)". Each ratio metric adds two columns at the end for its numerator and denominator, marked (part)
// and (whole). After those, each metric that is a lower bound in any run adds a column marked (lower bound).
// It holds 1 for Row.Above, 2 if Row.Unbiased is also set, and otherwise 0.
//
// Numbers round-trip exactly, and missing values are empty. A name that a spreadsheet would treat as a formula, such as
// -budget, is prefixed with an apostrophe.
func (t *Table) WriteCSV(w io.Writer) error {
	if err := t.Check(); err != nil {
		return err
	}
	c := csv.NewWriter(w)
	if err := c.Write(texts(t.headers())); err != nil {
		return err
	}
	var record []string
	valued, ratios := t.valued(), t.ratios()
	bounded := t.boundedMetrics()
	for i := range t.Rows {
		record = t.record(record[:0], &t.Rows[i], valued)
		for _, m := range ratios {
			record = append(record, formatFloat(t.Rows[i].Parts[m]), formatFloat(t.Rows[i].Wholes[m]))
		}
		for _, m := range bounded {
			record = append(record, formatFloat(t.Rows[i].boundMark(m)))
		}
		if err := c.Write(record); err != nil {
			return err
		}
	}
	c.Flush()
	return c.Error()
}

// levelCells appends the factor cells for a point.
func (t *Table) levelCells(record []string, point int, valued []bool) []string {
	for f, l := range t.Points[point] {
		level := t.Factors[f].Levels[l]
		record = append(record, text(level.Label))
		if valued[f] {
			record = append(record, formatFloat(level.Value))
		}
	}
	return record
}

func (t *Table) record(record []string, r *Row, valued []bool) []string {
	record = t.levelCells(record, r.Point, valued)
	record = append(record, strconv.FormatUint(r.Seed, 10), text(r.Verdict), text(r.Failed), r.Digest,
		strconv.FormatUint(r.Events, 10), formatFloat(r.VirtualTime))
	for _, v := range r.Values {
		record = append(record, formatFloat(v))
	}
	return record
}

// formatFloat returns the shortest decimal that parses back to x, or "" for NaN.
func formatFloat(x float64) string {
	switch {
	case math.IsNaN(x):
		return ""
	case math.IsInf(x, 1):
		return "inf"
	case math.IsInf(x, -1):
		return "-inf"
	}
	if a := math.Abs(x); a != 0 && (a < 1e-6 || a >= 1e21) {
		return strconv.FormatFloat(x, 'e', -1, 64)
	}
	return strconv.FormatFloat(x, 'f', -1, 64)
}
