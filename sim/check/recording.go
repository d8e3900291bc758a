package check

import (
	"errors"
	"fmt"
	"io"
	"iter"
	"slices"
	"strconv"
	"strings"

	"lightcone/sim"
	"lightcone/sim/check/internal/edn"
)

// Recording is a history of client operations as some tool recorded it, before it is interpreted under a model. Check
// it with [Recording.Judge].
type Recording struct {
	Format     string   // jsonl (from WriteJSONL), edn, json, log or csv
	Operations int      // number of client operations
	Answered   int      // number known to have taken effect
	Failed     int      // number known to have failed; the rest have an unknown outcome
	Skipped    int      // number of non-client operations, such as faults
	Unread     []string // unrecognized columns or JSON fields, except common ones such as node
	Endless    bool     // the file has no return times, so each operation is taken to last until its client's next one
	calls      []recorded
	names      map[int]string // client names, unless they are numbers
	keyed      bool
	literal    bool // values are compared by their EDN literals, see chooseSpelling
	anonymous  bool // it has times, but does not say which client sent what
	timed      bool // the recorded times of events agree with the order of the lines
}

// recorded is a client operation as it was recorded.
type recorded struct {
	line, end  int // lines of the invocation and the completion; 0 if none
	client     int
	does       function
	key        edn.Value
	in         edn.Value
	expect     edn.Value
	out        edn.Value
	more       edn.Value // found or swapped, if given as a separate field
	said       bool      // more is set
	says       reply     // what more or out says, if the outcome is OK
	hasResult  bool      // out is from a field for results, and no echo of the argument
	asValue    *recorded // a read whose result was taken for its outcome, as it was before that
	hasOutcome bool      // the outcome is stated, and not just the absence of an error
	expects    bool      // expect is given as a separate field
	table      bool      // it comes from a table, where an empty cell may be an empty string
	mismatch   bool      // a compare-and-swap that found another value
	noReturn   bool      // ret is only an upper bound, because the return time was not recorded
	noValue    bool      // the invocation has no field for a value
	noResult   bool      // the completion has no field for a result
	literal    bool      // its values are compared by their EDN literals
	literalKey bool      // its key is compared by its EDN literal
	outcome    Outcome
	invoke     sim.Time
	ret        sim.Time
	stamps     [2]sim.Time // the recorded times of its two events
}

// ReadRecording reads a history and detects its format from the content. It accepts:
//
//   - the output of WriteJSONL;
//   - Jepsen's EDN, JSON and logs;
//   - a table with named columns, in which each row is an operation (client, operation, key, value, result, invoke,
//     return, outcome) or an event (process, type, f, value, time).
//
// Events are ordered by line, even if their times are missing, equal or decreasing. An operation may give a duration
// with a unit instead of a return time. The result of a read is its result field, or else its value field.
//
// The error lists every invalid entry with its line, and values found only in unrecognized columns. Transactions and
// operations that lack a required field are rejected.
//
// Keys and values in EDN and JSON keep their types: 9, 9.0, "9" and :9 are four different values. Table cells have no
// types.
func ReadRecording(in io.Reader) (*Recording, error) {
	data, err := io.ReadAll(in)
	if err != nil {
		return nil, fmt.Errorf("check: history: %w", err)
	}
	text := withoutFence(edn.Decode(data))
	if strings.HasPrefix(strings.TrimLeft(text, "\r\n"), anyHistoryFormat) {
		h, err := ReadJSONL(strings.NewReader(text))
		if err != nil {
			return nil, err
		}
		return recordingOf(h), nil
	}
	t := rowTable{headings: map[string]heading{}}
	return t.recording(t.read(text))
}

// withoutFence removes the code fence of Markdown around a text. The lines keep their numbers.
func withoutFence(text string) string {
	const fence = "```"
	before, rest, hasFence := strings.Cut(text, fence)
	if !hasFence || strings.TrimSpace(before) != "" {
		return text
	}
	_, rest, _ = strings.Cut(rest, "\n")
	return before + "\n" + strings.TrimSuffix(strings.TrimRight(rest, " \t\r\n"), fence)
}

// recording builds a Recording from the parsed entries.
func (t *rowTable) recording(format string) (*Recording, error) {
	r := &Recording{Format: format}
	t.refuseTransactions()
	if len(t.bad.errs) > 0 {
		return nil, t.bad.join()
	}
	t.ended = t.resultsAreOutcomes()
	t.floats = t.wholeNumbers()
	s := t.survey()
	s.requireTypes()
	events := t.any((*row).event)
	if events {
		r.pair(t, &s)
	} else {
		r.whole(t, &s)
	}
	s.check()
	r.readResults(&t.bad)
	if len(t.bad.errs) == 0 {
		r.requireFields(&t.bad, events)
	}
	if len(t.names) > 0 || r.Format == "json" {
		r.Unread = t.others
	}
	r.readMissingCells(slices.Equal(t.names, ownHeader) && !slices.ContainsFunc(r.calls, lacksFound))
	if err := t.bad.join(); err != nil {
		return nil, err
	}
	r.finish()
	return r, nil
}

// recordingOf converts a History to a Recording.
func recordingOf(h History) *Recording {
	r := &Recording{Format: "jsonl", calls: make([]recorded, 0, len(h))}
	for i := range h {
		o := &h[i]
		c := recorded{client: o.Client, outcome: o.Outcome, invoke: o.Invoke, ret: o.Return}
		c.does = functions[ednNames[o.Op.Kind]]
		c.in.Any = o.Op.Value
		switch {
		case o.Op.Kind == CompareAndSwap:
			c.expect.Any, c.expects, c.more.Any, c.said = o.Op.Expect, true, o.Result.Swapped, true
		case o.Op.Kind == Delete:
			c.more.Any, c.said = o.Result.Found, true
		case o.Op.Kind == Get && o.Result.Found:
			c.out.Any = o.Result.Value
		}
		if c.said && c.outcome == OK {
			c.says = replyOf(c.more)
		}
		if o.Op.Key != "" {
			c.key.Any, r.keyed = o.Op.Key, true
		}
		r.calls = append(r.calls, c)
	}
	r.finish()
	return r
}

// rowTable holds the entries of a history file. There can be millions, so empty cells are not stored.
type rowTable struct {
	rows     []packed
	cells    []any
	unit     [columns]int64
	headings map[string]heading
	names    []string // column names, for a table
	ended    bool     // the result column holds outcomes
	floats   bool     // the values are integers, some written like 5.0
	others   []string // unrecognized names that have values
	bad      faults
}

// packed is the compact form in which a rowTable stores a row: bit sets of its columns, and an index into the shared
// cells.
type packed struct {
	line      int32
	table     bool
	has, full uint16 // column bit sets: the cell exists; the cell is not empty
	other     int16
	at        int // index of its first cell
}

func (t *rowTable) add(r *row) {
	p := packed{line: int32(r.line), table: r.table, other: r.other, at: len(t.cells)}
	for c := range columns {
		if r.has[c] {
			p.has |= 1 << c
		}
		if r.cells[c].Any != nil {
			p.full |= 1 << c
			t.cells = append(t.cells, r.cells[c].Any)
		}
	}
	t.rows = append(t.rows, p)
}

// all iterates over the entries. It reuses one row.
func (t *rowTable) all() iter.Seq[*row] {
	return func(yield func(*row) bool) {
		var r row
		for _, p := range t.rows {
			r = row{line: int(p.line), table: p.table, other: p.other}
			cells := t.cells[p.at:]
			for c := range columns {
				r.has[c] = p.has&(1<<c) != 0
				if p.full&(1<<c) != 0 {
					r.cells[c], cells = edn.Value{Any: cells[0], Line: r.line}, cells[1:]
				}
			}
			if t.ended {
				r.cells[colOutcome], r.has[colOutcome] = r.cells[colResult], r.has[colResult]
				r.cells[colResult], r.has[colResult] = edn.Value{}, false
			}
			if t.floats {
				r.unfloat()
			}
			if !yield(&r) {
				return
			}
		}
	}
}

// any reports whether some entry satisfies the predicate.
func (t *rowTable) any(is func(*row) bool) bool {
	for r := range t.all() {
		if is(r) {
			return true
		}
	}
	return false
}

// heading parses a column name and caches the result.
func (t *rowTable) heading(name string) heading {
	h, ok := t.headings[name]
	if !ok {
		h = newHeading(name)
		if !h.known {
			h.other = t.other(h.name)
		}
		if h.known && h.unit > 0 {
			t.unit[h.column] = h.unit
		}
		if len(t.headings) < 1000 {
			t.headings[strings.Clone(name)] = h
		}
	}
	return h
}

// usualEntry and usualCells estimate the minimum number of bytes and cells in an entry. They are used only to
// preallocate.
const usualEntry, usualCells = 40, 5

// read parses the entries in text and returns the format's name.
func (t *rowTable) read(text string) string {
	start := strings.TrimLeft(text, " \t\r\n,")
	entries := min(strings.Count(text, "\n")+1, len(text)/usualEntry)
	t.rows, t.cells = make([]packed, 0, entries), make([]any, 0, usualCells*entries)
	switch {
	case start == "":
		t.bad.add(1, errors.New("the input is empty, want a history"))
	case edn.LooksLikeJSON(start):
		t.reader().ReadJSON(text)
		return "json"
	case (start[0] == '#' || start[0] == ';') && t.tableIn(text): // a table below comments or empty cells
		return "csv"
	case strings.IndexByte("{[(#;^", start[0]) >= 0:
		t.reader().ReadEDN(text)
		return "edn"
	case looksLikeLog(text):
		t.rowsOfLog(text)
		return "log"
	default:
		t.rowsOfTable(text)
		return "csv"
	}
	return ""
}

// clients assigns numbers to the clients in a history file. It uses the clients' own IDs if all are numeric, and
// otherwise numbers the clients in order of appearance.
type clients struct {
	number map[string]int
	named  bool
}

func newClients(t *rowTable) clients {
	return clients{number: map[string]int{}, named: t.any(func(r *row) bool {
		p := r.cells[colProcess]
		if _, number := p.Any.(int64); number || p.Any == nil || !client(r) {
			return false
		}
		_, err := strconv.Atoi(p.Text())
		return err != nil
	})}
}

// names maps client numbers to names. It returns nil if the clients have only numbers.
func (c *clients) names() map[int]string {
	if !c.named {
		return nil
	}
	names := make(map[int]string, len(c.number))
	for name, n := range c.number { //det:ok each by itself
		names[n] = name
	}
	return names
}

func (c *clients) of(r *row) int {
	if n, ok := r.cells[colProcess].Any.(int64); ok && !c.named {
		return int(n)
	}
	name := r.cells[colProcess].Text()
	if !c.named {
		n, _ := strconv.Atoi(name)
		return n
	}
	n, ok := c.number[name]
	if !ok {
		n = len(c.number)
		c.number[name] = n
	}
	return n
}

// client reports whether an entry comes from a client. A process that a keyword names is a client only if it does what
// clients do, so that its operations are not skipped.
func client(r *row) bool {
	process := r.cells[colProcess]
	if _, number := process.Any.(int64); number {
		return true
	}
	if edn.IsNemesis(process) {
		return false
	}
	_, known := functions[r.name(colFunction)]
	return known || !strings.HasPrefix(process.Text(), ":")
}

// finish sorts the operations by invocation and counts them.
func (r *Recording) finish() {
	slices.SortStableFunc(r.calls, func(a, b recorded) int { return compareTime(a.invoke, b.invoke) })
	r.chooseSpelling()
	r.Operations = len(r.calls)
	for i := range r.calls {
		switch r.calls[i].outcome {
		case OK:
			r.Answered++
		case Failed:
			r.Failed++
		}
	}
}
