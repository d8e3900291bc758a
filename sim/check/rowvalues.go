package check

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/sim/check/internal/edn"
)

// eitherNames are column names that can mean either the return time or the result.
var eitherNames = [...]string{"return", "response"}

// settled decides what a column named "return" or "response" holds. It holds the result if there is already an end-time
// column or no start-time column, and otherwise the return time.
func settled(name string, has *[columns]bool) heading {
	h := heading{name: name, column: colEnd, known: true}
	if has[colEnd] || !has[colTime] {
		h.column, h.rank = colResult, len(columnNames[colResult])
	}
	return h
}

// settle decides whether a table's "return" and "response" columns hold results or return times.
func settle(head []heading) {
	var has [columns]bool
	for _, h := range head {
		if h.known && h.either == 0 {
			has[h.column] = true
		}
	}
	for n, name := range eitherNames {
		at := slices.IndexFunc(head, func(h heading) bool { return h.either == n+1 })
		if at < 0 {
			continue
		}
		head[at].column = settled(name, &has).column
		head[at].known = !has[head[at].column]
		has[head[at].column] = true
	}
}

// single resolves duplicates: if several columns have the same meaning, it keeps the one with the most common name.
// Value columns are all kept, since they may complement each other.
func single(head []heading) {
	var best [columns]*heading
	for i := range head {
		h := &head[i]
		first := best[h.column]
		switch {
		case !h.known || h.column.holdsValues():
		case first == nil:
			best[h.column] = h
		case h.rank < first.rank:
			best[h.column], first.known, first.spare = h, false, true
		default:
			h.known, h.spare = false, true
		}
	}
}

// holdsValues reports whether the column holds written or read values.
func (c column) holdsValues() bool { return c == colValue || c == colInput || c == colResult }

// idleNames are the names of columns that never hold arguments or results.
var idleNames = []string{"id", "index", "line", "seq", "no", "duration", "latency", "elapsed", "node", "host", "server", "region", "comment", "note", "attempt", "retries"}

// other records an unrecognized column name in t.others and returns its 1-based index. It returns 0 for a name, such as
// "host", that cannot hold an operation's argument or result.
func (t *rowTable) other(name string) int16 {
	name = strings.TrimPrefix(name, ":")
	at := slices.Index(t.others, name)
	if at < 0 {
		first, _, _ := strings.Cut(words(name), " ")
		if name == "" || len(t.others) == maxProblems || slices.Contains(idleNames, first) {
			return 0
		}
		at = len(t.others)
		t.others = append(t.others, strings.Clone(name))
	}
	return int16(at + 1)
}

// valueColumns are the columns that hold the object's values.
var valueColumns = [...]column{colValue, colInput, colExpect, colResult}

// wholeNumbers reports whether all values in a table are integers, some written like 5.0. Pandas does that in columns
// with empty cells.
func (t *rowTable) wholeNumbers() bool {
	floats := false
	return len(t.names) > 0 && !t.any(func(r *row) bool {
		for _, c := range valueColumns {
			text, is := r.cells[c].Any.(string)
			_, isOutcome := completions[r.name(c)]
			if !is || strings.TrimSpace(text) == "" || nothing(text) || c == colResult && isOutcome {
				continue
			}
			short := edn.Shortest(text)
			if strings.Trim(short, "-0123456789") != "" {
				return true
			}
			floats = floats || short != text
		}
		return false
	}) && floats
}

// unfloat rewrites the row's values as integers.
func (r *row) unfloat() {
	for _, c := range valueColumns {
		if text, is := r.cells[c].Any.(string); is {
			r.cells[c].Any = edn.Shortest(text)
		}
	}
}

// input returns the operation's argument.
func (r *row) input() edn.Value {
	if r.cells[colValue].Any == nil {
		return r.cells[colInput]
	}
	return r.cells[colValue]
}

// asksOnly reports whether the operation has no argument, so that its value field is its result.
func (f function) asksOnly() bool {
	return f == doRead || f == doDequeue || f == doDrain || f == doAcquire || f == doRelease
}

// survey checks that a history file has its arguments and results in recognized columns.
type survey struct {
	rowTable *rowTable
	has      [columns]bool // some entry has the column
	in, out  side
	contains side
}

// side tracks whether a history's operations have arguments, or whether they have results, so that a missing or
// misnamed column can be reported.
type side struct {
	some  bool     // some operation has a value
	none  function // an operation without a value
	line  int      // its line; 0 if there is none
	other int16    // a filled, unrecognized column on that line
}

// look records whether the operation in row e has a value, and remembers an example of one that does not.
func (s *side) look(e *row, f function, has bool) {
	s.some = s.some || has
	if !has && (s.line == 0 || s.other == 0 && e.other > 0) {
		s.none, s.line, s.other = f, e.line, e.other
	}
}

// resultsAreOutcomes reports whether a table's result column really holds outcomes, such as "ok" and "timeout", instead
// of returned values.
func (t *rowTable) resultsAreOutcomes() bool {
	writes := false
	return len(t.names) > 0 && !t.any(func(r *row) bool {
		said := r.name(colResult)
		_, ends := completions[said]
		does := functions[r.name(colFunction)]
		if said != "" && does == doWrite {
			writes = true
		}
		if (does == doSwap || does == doDelete) && replyOf(r.cells[colResult]) != saysNothing {
			return true
		}
		return r.has[colOutcome] || said != "" && (!ends || said == "true" || said == "false")
	}) && writes
}

func (t *rowTable) survey() survey {
	s := survey{rowTable: t}
	var has uint16
	for i := range t.rows {
		has |= t.rows[i].has
	}
	for c := range columns {
		s.has[c] = has&(1<<c) != 0
	}
	if t.ended {
		s.has[colOutcome], s.has[colResult] = true, false
	}
	return s
}

// result returns the operation's result field, or else its value field. The input field is the last resort.
func (s *survey) result(e *row) edn.Value {
	switch {
	case e.cells[colResult].Any != nil:
		return e.cells[colResult]
	case e.cells[colValue].Any != nil || s.has[colResult]:
		return e.cells[colValue]
	}
	return e.cells[colInput]
}

// given records whether an operation has an argument, and reports an error if two columns disagree on it.
func (s *survey) given(e *row, c *recorded) {
	c.noValue = !e.has[colValue] && !e.has[colInput]
	if c.does.takesValue() {
		s.in.look(e, c.does, c.in.Any != nil)
		a, b := e.cells[colValue], e.cells[colInput]
		if e.table && a.Any != nil && b.Any != nil && a.Text() != b.Text() {
			s.rowTable.bad.add(e.line, fmt.Errorf("a %s has the value %.40q and the input %.40q, want only one of these columns", c.does, a.Text(), b.Text()))
		}
	}
}

// told records whether an operation has a result.
func (s *survey) told(e *row, c *recorded) {
	c.noResult = c.out.Any == nil && !c.said && !e.has[colValue] && !e.has[colResult]
	switch {
	case c.outcome != OK:
	case c.does == doContains:
		s.contains.look(e, c.does, c.out.Any != nil || c.said)
	case c.does == doRead || c.does == doDequeue || c.does == doDrain:
		s.out.look(e, c.does, c.out.Any != nil || c.said)
	}
}

// check reports an error if arguments or results appear in no recognized column.
func (s *survey) check() {
	value := s.has[colValue]
	s.missing(&s.in, value || s.has[colInput], colValue, colInput)
	s.missing(&s.out, value || s.has[colResult] || s.has[colFound], colResult, colValue)
	s.missing(&s.contains, s.has[colResult] || s.has[colFound], colResult, colFound)
}

// missing reports an error if no operation has a value because the value column is absent or may have an unrecognized name.
func (s *survey) missing(of *side, column bool, want ...column) {
	t := s.rowTable
	other := of.other > 0 && (len(t.names) > 0 || !column)
	if of.some || of.line == 0 || column && !other {
		return
	}
	var names []string
	for _, c := range want {
		names = append(names, columnNames[c][:min(3, len(columnNames[c]))]...)
	}
	what := "no " + of.none.String() + " has a value"
	if want[0] == colResult {
		what = "no " + of.none.String() + " has a result"
	}
	if other {
		what += fmt.Sprintf(", and the column %q is not known", t.others[of.other-1])
	}
	t.bad.add(of.line, fmt.Errorf("%s: the columns are %s, want one of %s", what, strings.Join(t.columnNames(), ", "), strings.Join(names, ", ")))
}

// columnNames returns the history file's column names, for error messages.
func (t *rowTable) columnNames() []string {
	if len(t.names) > 0 {
		return t.names
	}
	var names []string
	for name := range t.headings { //det:ok sorted below
		names = append(names, strings.TrimPrefix(strings.Trim(name, `"`), ":"))
	}
	slices.Sort(names)
	return names[:min(len(names), maxProblems)]
}
