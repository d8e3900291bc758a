package fault

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sort"
	"strconv"
	"strings"

	"lightcone/internal/input/actions"
	"lightcone/internal/input/sheet"
	"lightcone/internal/text/spell"
	"lightcone/sim"
)

// TraceError describes an error in an outage trace: its position, the text found and the text expected.
type TraceError struct {
	Line, Column int // in bytes, from 1
	Got, Want    string
}

func (e *TraceError) Error() string {
	return fmt.Sprintf("fault: trace line %d, column %d: got %s, want %s", e.Line, e.Column, e.Got, e.Want)
}

// The standard headers of a trace. Both mean node, failure time and recovery time.
var traceHeaders = []string{"node,from,to", "node,down,up"}

// traceColumns lists the columns of a trace and their accepted synonyms.
var traceColumns = []sheet.Column{
	{Name: "node", Also: []string{"host", "hostname", "server", "machine", "node id"}},
	{Name: "from", Also: []string{"down", "start", "begin", "failed", "failed at", "down at", "down since", "started", "start time", "outage start"}},
	{Name: "to", Also: []string{"up", "end", "recovered", "recovered at", "up at", "repaired", "fixed", "restored", "ended", "end time", "outage end"}},
}

// maxIntervals limits the rows of a trace to the number of outages that a model can generate.
const maxIntervals = maxOutages

// CSV returns the intervals in the format that [ParseIntervals] reads.
func (v Intervals) CSV() string {
	var b strings.Builder
	b.WriteString(traceHeaders[0] + "\n")
	for _, a := range v {
		to := a.To.String()
		if a.To == sim.Never {
			to = ""
		}
		fmt.Fprintf(&b, "%v,%v,%s\n", a.Node, a.From, to)
	}
	return b.String()
}

// ParseIntervals parses a table of node outages. The columns are node, from and to, or node, down and up, in any format
// that package sheet reads:
//
//	node,from,to
//	n2,1.5s,2s           # durations since the start
//	0,3600,5430.25       # node 0, in seconds
//	n1,1h30m,            # never came back
//
// A row with equal start and end times is an outage shorter than the log's resolution. It becomes an outage of 1 ns, so
// a crashed node still restarts. Rows may be in any order. The result is sorted, and overlapping intervals of one node
// are merged. nodes is the number of nodes, or 0 to accept any node. The error joins a *[TraceError] for each invalid
// line, up to ten.
func ParseIntervals(text string, nodes int) (Intervals, error) {
	return ParseLog(text, nodes, sheet.Zero{})
}

// ParseLog is like [ParseIntervals] for a log whose times may be dates or Unix seconds. zero is the date and time at
// which the run starts. Outages that ended before then are ignored.
func ParseLog(text string, nodes int, zero Zero) (Intervals, error) {
	return ParseHostLog(text, nodes, nil, zero)
}

// ParseHostLog parses a table of node outages like [ParseLog], but the table may also give a node by its host name.
// hosts has the names by node ID, and zero is the date and time at which the run starts.
func ParseHostLog(text string, nodes int, hosts []string, zero Zero) (Intervals, error) {
	r := traceReader{nodes: nodes, hosts: hosts, zero: zero}
	table, err := sheet.Read(text, traceColumns...)
	var wrong *sheet.Problem
	switch {
	case errors.As(err, &wrong):
		if wrong.NoHeader {
			wrong.Want = "the header " + strings.Join(traceHeaders, " or ")
		}
		r.rejectAt(wrong.Line, wrong.Column, wrong.Got, wrong.Want)
		return nil, r.err()
	case err != nil:
		return nil, fmt.Errorf("fault: trace: %w", err)
	}
	r.table = table
	for _, row := range table.Rows {
		r.line = row.Line
		if len(r.rows) == maxIntervals {
			const firstColumn = 1
			r.reject(firstColumn, fmt.Sprintf("more than %d intervals", maxIntervals), "at most that many")
		}
		r.addRow(row)
		if len(r.errs) > maxReported {
			break
		}
	}
	if len(r.errs) > 0 {
		return nil, r.err()
	}
	return mergeOverlaps(r.rows), nil
}

// traceReader reads a trace row by row.
type traceReader struct {
	nodes int
	hosts []string
	zero  sheet.Zero
	table *sheet.Table
	line  int
	rows  Intervals
	errs  []*TraceError
}

// reject records an error on the current line.
func (r *traceReader) reject(column int, got, want string) { r.rejectAt(r.line, column, got, want) }

// rejectAt records an error at a position, and shortens a long got.
func (r *traceReader) rejectAt(line, column int, got, want string) {
	r.errs = append(r.errs, &TraceError{line, column, spell.Clip(got, actions.MaxShown), want})
}

// err joins the errors in line order, up to maxReported of them.
func (r *traceReader) err() error {
	sort.SliceStable(r.errs, func(i, j int) bool {
		a, b := r.errs[i], r.errs[j]
		return cmp.Or(cmp.Compare(a.Line, b.Line), cmp.Compare(a.Column, b.Column)) < 0
	})
	var errs []error
	for i, e := range r.errs {
		if i == maxReported {
			errs = append(errs, fmt.Errorf("fault: trace line %d: more errors, not reported", e.Line))
			break
		}
		errs = append(errs, e)
	}
	return errors.Join(errs...)
}

// addRow adds a row's interval, or reports every problem with the row.
func (r *traceReader) addRow(row sheet.Row) {
	if row.Wrong != nil {
		r.rejectAt(row.Wrong.Line, row.Wrong.Column, row.Wrong.Got, row.Wrong.Want)
		return
	}
	const nodeColumn, fromColumn, toColumn = 0, 1, 2
	earlierErrors := len(r.errs)
	node := r.parseNode(row.Cells[nodeColumn])
	from := r.parseTime(row, fromColumn)
	to := sim.Never // an empty cell means that the node never came back
	end := row.Cells[toColumn]
	if end.Text != "" {
		to = r.parseTime(row, toColumn)
	}
	if to == from {
		to++ // an outage shorter than the log's resolution lasts 1 ns, so that the node still restarts
	}
	switch {
	case len(r.errs) > earlierErrors: // a cell is invalid, and has been reported
	case to <= from:
		r.rejectAt(end.Line, end.Column, fmt.Sprintf("%v down from %v to %v", node, from, to), "an end that is later than the start")
	case to > 0: // an outage that ended before the run is ignored
		r.rows = append(r.rows, Interval{node, max(from, 0), to})
	}
}

// parseNode parses a host name, or a node such as n2 or 2. It reports an error if there is no such node.
func (r *traceReader) parseNode(cell sheet.Cell) sim.NodeID {
	if i := slices.Index(r.hosts, cell.Text); i >= 0 {
		return sim.NodeID(i)
	}
	const idBits = 31                                                      // so that the number fits a sim.NodeID
	number := strings.TrimSuffix(strings.TrimPrefix(cell.Text, "n"), ".0") // pandas writes whole numbers that way
	id, err := strconv.ParseUint(number, 10, idBits)
	isTooHigh := r.nodes > 0 && id >= uint64(r.nodes) // with r.nodes 0, any node is accepted
	if err != nil || isTooHigh {
		want := "a node, such as n0"
		if r.nodes > 0 {
			want = "a node, " + formatNodeRange(r.nodes)
		}
		if len(r.hosts) > 0 {
			want = "the name of a node, such as " + r.hosts[0]
		}
		r.rejectAt(cell.Line, cell.Column, strconv.Quote(cell.Text), want)
	}
	return sim.NodeID(id)
}

// parseTime parses a cell as a time relative to the start of the run. A negative time is allowed only if the date of the
// start (r.zero) is known, since a log with dates may begin before the run.
func (r *traceReader) parseTime(row sheet.Row, column int) sim.Time {
	row.Cells[column].Text, _, _ = strings.Cut(row.Cells[column].Text, "#") // drop a trailing comment
	c := row.Cells[column]
	d, wrong := r.table.When(row, column, r.zero)
	switch {
	case wrong != nil:
		r.rejectAt(wrong.Line, wrong.Column, wrong.Got, wrong.Want)
	case d < 0 && !r.zero.Known:
		r.rejectAt(c.Line, c.Column, strconv.Quote(c.Text), "a time since the start, such as 1.5s, or 90.5 in seconds")
	}
	return sim.Time(d)
}

// mergeOverlaps sorts the intervals and merges the overlapping intervals of each node.
func mergeOverlaps(v Intervals) Intervals {
	slices.SortStableFunc(v, compareIntervals)
	last := map[sim.NodeID]int{} // the index in all of each node's latest interval
	var all Intervals
	for _, a := range v {
		if i, ok := last[a.Node]; ok && a.From < all[i].To {
			all[i].To = max(all[i].To, a.To)
			continue
		}
		last[a.Node] = len(all)
		all = append(all, a)
	}
	return all
}

// Zero says which moment of a log is the start of the run.
type Zero = sheet.Zero
