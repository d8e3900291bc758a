package jepsen

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"sort"
	"strings"

	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/check/internal/edn"
)

// Recording is a history that was read from a file.
type Recording struct {
	History History
	Format  string // edn or json
	Skipped int    // entries that belong to no client, such as those of the nemesis
}

// Read reads a history in Jepsen's EDN or JSON: a sequence or a list of maps with the keys type, process, f and value,
// and optionally time, index, error and final?. The error lists the invalid entries by line.
//
// As in Jepsen, the order of the entries is the order of the events; times that contradict it are moved forward. An
// invocation without a completion has an unknown outcome. As in Elle, a transaction may omit f, and a history of
// transactions may omit all invocations; it then has no real-time order.
//
// A number that neither int64 nor float64 can hold becomes a string. As in [check.ReadRecording], values of different
// types differ: if a history has both :x and "x", or both 9 and 9.0, the one that JSON lacks becomes a string with its
// EDN literal, ":x" or "9.0".
func Read(in io.Reader) (*Recording, error) {
	data, err := io.ReadAll(in)
	if err != nil {
		return nil, fmt.Errorf("jepsen: %w", err)
	}
	text := edn.Decode(data)
	r := read(text, newPlainValues(nil))
	if merged := r.values.merged; len(merged) > 0 {
		r = read(text, newPlainValues(merged))
		r.refuseMerged()
	}
	if r.invocations > 0 && r.uninvoked > 0 {
		r.bad(r.uninvoked, errNoInvocation)
	}
	if len(r.errs) == 0 && len(r.History) == 0 {
		r.bad(1, errors.New("there is no client operation, want "+example))
	}
	if len(r.errs) > 0 {
		return nil, errors.Join(r.errs...)
	}
	r.number()
	return &r.Recording, nil
}

func read(text string, values *plainValues) *reader {
	r := &reader{values: values, inFlight: map[any]pending{}, processes: map[any]int{}}
	entries := edn.Reader{Entry: r.entry, Bad: r.bad}
	if edn.LooksLikeJSON(text) {
		r.Format = "json"
		entries.ReadJSON(text)
	} else {
		r.Format = "edn"
		entries.ReadEDN(text)
	}
	return r
}

// refuseMerged reports the different values that even their literals do not keep apart, such as a symbol and a string.
func (r *reader) refuseMerged() {
	pairs := slices.Collect(maps.Values(r.values.merged)) //det:ok sorted below
	sort.SliceStable(pairs, func(i, j int) bool { return pairs[i][1].Written() < pairs[j][1].Written() })
	for _, p := range pairs {
		r.bad(p[1].Line, fmt.Errorf("%.40s cannot be told apart from %.40s on line %d, want values of one type",
			p[1].Written(), p[0].Written(), p[0].Line))
	}
}

const example = "entries such as {:process 0, :type :invoke, :f :read, :value nil}"

var errNoInvocation = errors.New("a completion has no invocation, want an earlier :invoke by the same process")

// reader pairs the entries of a file into operations.
type reader struct {
	Recording
	errs   []error
	values *plainValues

	inFlight    map[any]pending
	processes   map[any]int // numbers in order of appearance
	names       []any       // the process of each operation, as written
	invocations int
	uninvoked   int // the line of the first transaction without an invocation
	now         sim.Time
	completed   bool // an operation returned at the time now
}

// pending locates an invocation in the history and in the file.
type pending struct{ op, line int }

func (r *reader) bad(line int, err error) {
	const limit = 10
	if len(r.errs) < limit {
		r.errs = append(r.errs, fmt.Errorf("line %d: %w", line, err))
	} else if len(r.errs) == limit {
		r.errs = append(r.errs, errors.New("further errors are not shown"))
	}
}

// entry adds an entry, given as alternating keys and values.
func (r *reader) entry(pairs []edn.Value, line int) {
	for i := 0; i < len(pairs); i += 2 {
		if edn.KeyName(pairs[i].Written()) == "process" && edn.IsNemesis(pairs[i+1]) {
			r.Skipped++
			return
		}
	}
	m := make(map[string]any, len(pairs)/2)
	for i := 0; i < len(pairs); i += 2 {
		name := edn.KeyName(pairs[i].Written())
		if _, twice := m[name]; twice {
			r.bad(line, fmt.Errorf("the entry has two keys named %.40q, want one", name))
			return
		}
		var values *plainValues
		if name == "value" {
			values = r.values
		}
		var err error
		if m[name], err = values.convert(pairs[i+1]); err != nil {
			r.bad(line, err)
			return
		}
	}
	if err := r.event(m, line); err != nil {
		r.bad(line, err)
	}
}

// word returns a keyword or a string as a lower-case name, or "" for any other value.
func word(v any) string {
	s, _ := v.(string)
	return strings.ToLower(strings.TrimPrefix(strings.TrimSpace(s), ":"))
}

func (r *reader) event(m map[string]any, line int) error {
	process, kind, f := identity(m["process"]), word(m["type"]), word(m["f"])
	outcome, completes := outcomeOf(kind)
	if !completes && kind != "invoke" {
		return fmt.Errorf("the type is %s, want invoke, ok, fail or info", short(m["type"]))
	}
	p, open := r.inFlight[process]
	if !open && kind == "info" && (r.invocations > 0 || f != "txn" && f != "") { // a log message
		r.Skipped++
		return nil
	}
	if open && completes {
		delete(r.inFlight, process)
		op := &r.History[p.op]
		if f != "" && f != op.F {
			return fmt.Errorf("process %s completes %q, but invoked %q on line %d", short(process), f, op.F, p.line)
		}
		complete(op, m, outcome, r.tick(m["time"], true))
		return nil
	}
	if _, list := m["value"].([]any); f == "" && list {
		f = "txn"
	}
	op := Op{Index: none, F: f, Value: m["value"], Final: isFinal(m), Return: sim.Never}
	for _, name := range [...]string{"index", "op-index"} {
		if n, ok := m[name].(int64); ok {
			op.Index = int(n)
		}
	}
	switch {
	case f == "":
		return fmt.Errorf("the function is %s, want a name such as :f :read", short(m["f"]))
	case open:
		return fmt.Errorf("process %s invokes an operation while the one on line %d is in flight, want its completion first", short(process), p.line)
	case !completes:
		op.Invoke, r.inFlight[process] = r.tick(m["time"], false), pending{len(r.History), line}
		r.invocations++
	case f != "txn":
		return errNoInvocation
	default:
		op.Uninvoked = true
		if complete(&op, m, outcome, 0); r.uninvoked == 0 {
			r.uninvoked = line
		}
	}
	if _, ok := r.processes[process]; !ok {
		r.processes[process] = len(r.processes)
	}
	r.History, r.names = append(r.History, op), append(r.names, process)
	return nil
}

// none is the Index of an operation whose entry has none.
const none = -1

func outcomeOf(kind string) (o check.Outcome, ok bool) {
	switch kind {
	case "ok":
		return check.OK, true
	case "fail":
		return check.Failed, true
	}
	return check.Unknown, kind == "info"
}

func isFinal(m map[string]any) bool { return m["final?"] == true || m["final"] == true }

func complete(op *Op, m map[string]any, outcome check.Outcome, at sim.Time) {
	op.Outcome, op.Final = outcome, op.Final || isFinal(m)
	if outcome != check.Unknown {
		op.Return = at
	}
	if outcome == check.OK {
		op.Result = m["value"]
	}
	if text, ok := m["error"].(string); ok {
		op.Error = text
	} else if m["error"] != nil {
		op.Error = Text(m["error"])
	}
}

// tick returns the time of the next event. An invocation is strictly later than all completions before it.
func (r *reader) tick(recorded any, completion bool) sim.Time {
	at := r.now
	if r.completed && !completion {
		at++
	}
	if t, ok := recorded.(int64); ok && t < math.MaxInt64/4*3 { // leaves room to move times forward
		at = max(at, sim.Time(t))
	}
	r.now, r.completed = at, completion
	return at
}

// number keeps the file's indices if they increase, and its processes if they are all integers. Otherwise it numbers
// them in order of appearance.
func (r *reader) number() {
	increasing, integers, last := true, true, none
	for i, op := range r.History {
		_, integer := r.names[i].(int64)
		increasing, integers, last = increasing && op.Index > last, integers && integer, op.Index
	}
	for i := range r.History {
		op := &r.History[i]
		if !increasing {
			op.Index = i
		}
		if op.Process = r.processes[r.names[i]]; integers {
			op.Process = int(r.names[i].(int64))
		}
	}
}
