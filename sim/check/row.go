package check

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"lightcone/sim/check/internal/edn"
)

// row is one entry of a history file in any format: an EDN map, a JSON object or a table row.
type row struct {
	line  int
	table bool  // its cells are untyped strings
	other int16 // 1-based index in rowTable.others of a filled, unrecognized column; 0 if none
	cells [columns]edn.Value
	has   [columns]bool
}

// column identifies a field of a history entry, such as its process, key or value.
type column uint8

const (
	colProcess column = iota
	colType           // event type: invoke, ok, fail or info
	colOutcome        // outcome of a whole operation
	colFunction
	colKey
	colValue  // the argument or the result, depending on the operation
	colInput  // the argument
	colExpect // the expected value of a compare-and-swap
	colResult
	colFound
	colSwapped
	colError
	colTime   // time of an event or of an operation's invocation
	colEnd    // time of an operation's response
	colLasted // duration of an operation
	columns
)

// columnNames lists the accepted names of each column in lower case, most common first.
var columnNames = [columns][]string{
	colProcess:  {"process", "client", "client id", "clientid", "thread", "session", "worker"},
	colType:     {"type", "event", "phase"},
	colOutcome:  {"outcome", "status", "status code", "ok", "success", "succeeded", "successful"},
	colFunction: {"f", "op", "operation", "function", "method", "kind", "action"},
	colKey:      {"key", "register", "object", "variable", "var", "k", "key name", "path"},
	colValue:    {"value", "val", "data", "element", "item", "payload", "v"},
	colInput:    {"argument", "arg", "args", "arguments", "input", "param", "params", "parameter", "new", "new value", "written"},
	colExpect:   {"expect", "expected", "old"},
	colResult: {"result", "got", "output", "returned", "ret", "return value", "returnvalue", "returned value", "retval", "res", "results", "out",
		"answer", "reply", "read value", "read result", "result value", "observed"},
	colFound:   {"found", "exists", "exist", "present"},
	colSwapped: {"swapped"},
	colError:   {"error", "err", "exception", "error message"},
	colTime:    {"time", "invoke", "start", "invoked", "call", "begin", "timestamp", "invocation", "started"},
	colLasted:  {"duration", "latency", "elapsed", "took", "lasted"},
	colEnd:     {"return", "end", "finish", "complete", "completed", "finished", "stop", "ended", "response"},
}

// unitNames maps the unit suffixes of time columns to ns.
var unitNames = map[string]int64{"ns": 1, "us": 1e3, "µs": 1e3, "ms": 1e6, "s": 1e9, "sec": 1e9, "seconds": 1e9}

// truths are the names of outcome columns that hold booleans.
var truths = []string{"ok", "success", "succeeded", "successful"}

// longestHeading is the maximum length of a column name, in bytes.
const longestHeading = 100

// heading is a parsed column name. Case and a leading colon are ignored, and words may be separated by spaces,
// underscores or dashes. The name of a time column may end in a unit: "start (ms)", "end_us".
type heading struct {
	name   string
	column column
	known  bool
	rank   int // 0 for the most common name
	either int // 1-based index in eitherNames if the name can mean a time or a result; otherwise 0
	unit   int64
	other  int16 // for an unrecognized name; see row.other
	spare  bool  // ignored in favor of another column with the same meaning
	truth  bool  // the cells are booleans, which database exports write as 1 and 0
}

func newHeading(text string) heading {
	h := heading{name: strings.Trim(text, `"`)}
	if len(h.name) > longestHeading {
		return h
	}
	name := words(h.name)
	for c, names := range columnNames {
		if at := slices.Index(names, name); at >= 0 {
			h.column, h.rank, h.known = column(c), at, true
			h.truth = slices.Contains(truths, name)
			if strings.HasPrefix(name, "time") { // if there is also a start column, this column holds the logging time
				h.rank += len(names)
			}
			h.either = slices.Index(eitherNames[:], name) + 1
			return h
		}
	}
	at := strings.LastIndexByte(name, ' ')
	if at < 0 {
		return h
	}
	last := strings.Trim(name[at+1:], "()[]")
	unit, known := unitNames[last]
	if known || last == "time" || last == "at" {
		rest := newHeading(name[:at])
		h.column, h.rank, h.unit = rest.column, rest.rank, max(unit, rest.unit)
		h.known = rest.known && (h.column == colTime || h.column == colEnd || h.column == colLasted)
	}
	return h
}

// cell converts a yes or a no, such as 1 and 0, to "true" and "false" if the column holds booleans, and returns any other value unchanged.
func (h heading) cell(v edn.Value) edn.Value {
	if says := replyOf(v); h.truth && says != saysNothing {
		v.Any = strconv.FormatBool(says == saysYes)
	}
	return v
}

// before reports whether h should be used instead of other when two column names mean the same field. The more common
// name wins.
func (h heading) before(other heading) bool {
	return cmp.Or(cmp.Compare(h.rank, other.rank), cmp.Compare(h.name, other.name)) < 0
}

// words returns name in lower case with single spaces between its words.
func words(name string) string {
	name = strings.TrimPrefix(name, ":")
	if !strings.ContainsFunc(name, func(r rune) bool { return r < 'a' || r > 'z' }) { // fast path
		return name
	}
	name = strings.ToLower(strings.TrimPrefix(strings.TrimSpace(name), ":"))
	return strings.Join(strings.FieldsFunc(name, func(r rune) bool { return r == ' ' || r == '_' || r == '-' }), " ")
}

// name returns a cell as a name: in lower case and without a keyword's colon.
func (r *row) name(c column) string {
	if r.cells[c].Any == nil {
		return ""
	}
	return words(r.cells[c].Text())
}

// completions maps the names of completion events to outcomes.
var completions = map[string]Outcome{
	"ok": OK, "success": OK, "successful": OK, "succeeded": OK, "true": OK, "yes": OK, "done": OK, "return": OK, "response": OK,
	"ack": OK, "acked": OK, "acknowledged": OK, "committed": OK, "complete": OK, "completed": OK, "end": OK, "finish": OK, "finished": OK,
	"fail": Failed, "failed": Failed, "failure": Failed, "rejected": Failed, "refused": Failed, "conflict": Failed,
	"info": Unknown, "error": Unknown, "err": Unknown, "exception": Unknown, "unknown": Unknown, "timeout": Unknown, "timed out": Unknown,
	"false": Unknown, "no": Unknown, // "not successful" does not say whether the operation took effect
	"timedout": Unknown, "indeterminate": Unknown, "ambiguous": Unknown, "aborted": Unknown, "cancelled": Unknown, "canceled": Unknown,
	"crashed": Unknown, "lost": Unknown, "pending": Unknown, "no reply": Unknown, "no response": Unknown, "no answer": Unknown,
}

// invocations are the names of invocation events.
var invocations = []string{"invoke", "invocation", "call", "request", "start", "begin"}

func (r *row) invokes() bool { return r.has[colType] && slices.Contains(invocations, r.name(colType)) }

// event reports whether the entry is an invocation or a completion rather than a whole operation.
func (r *row) event() bool {
	_, ends := completions[r.name(colType)]
	return r.invokes() || ends && !r.has[colEnd] && !r.has[colLasted] && !r.has[colOutcome] && !r.has[colResult]
}
