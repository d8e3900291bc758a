package check

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// Linearizable checks that each operation can have taken effect at a single instant between its invocation and its
// response, with the results of a single copy of the data (Herlihy & Wing 1990). Linearizability is local (theorem 1),
// so each key is checked separately.
//
// A key with only reads and writes of distinct values takes O(n log n) time. An append-only key takes time proportional
// to the amount read. Any other key needs a search, which may run out of budget.
//
// The verdict may also be Undecided if several clients each send a request at the same instant as their own response,
// because times alone cannot express those orders.
func Linearizable(h History, o Options) Report {
	r := Report{Name: "linearizable"}
	if err := h.Validate(); err != nil {
		r.Detail = "invalid history: " + oneLine(err)
		return r
	}
	u, exact := untie(h)
	p := partition(u)
	j := checker{h: u, budget: o.budget(), seen: map[string]int32{}, wide: true}
	var violated, undecided []int
	accused, first := 0, sim.Never
	var found evidence
	for n := range p.keys {
		switch v := j.decide(p.of(n)); v {
		case Violated:
			violated = append(violated, n)
			if e := j.evidence(p.of(n)); e.by <= first {
				accused, first, found = n, e.by, e
			}
		case Undecided:
			undecided = append(undecided, n)
		}
	}
	r.Steps = j.steps
	switch {
	case len(violated) > 0:
		r.Verdict = Violated
		r.Witness = j.witness(found, h)
		r.Detail = fmt.Sprintf("%s: %s", some(p.keys, accused, len(violated)), brief(r.Witness.Story[0]))
		// The first line identifies the failure of a test, so a change to it would outdate the files of known failures.
		if r.Witness.missed != "" {
			r.Detail += "\n" + brief(r.Witness.missed)
		}
	case len(undecided) > 0:
		r.Detail = fmt.Sprintf("%s: undecided within %d steps each", some(p.keys, undecided[0], len(undecided)), j.budget)
	case !exact && !j.holds(untieAll(h)):
		r.Detail = dependsOnTies
	default:
		r.Verdict = Holds
		r.Detail = fmt.Sprintf("%s on %s %s a linearization", prose.Count(h.asked(), "operation"), prose.Count(len(p.keys), "key"), verb(h.asked(), "has", "have"))
	}
	return r
}

const dependsOnTies = "undecided: several clients sent a request at the same instant as a response, and the verdict depends on their order"

// holds reports whether every key of h is certainly linearizable.
func (j *checker) holds(h History) bool {
	p := partition(h)
	other := checker{h: h, budget: j.budget, seen: j.seen}
	for n := range p.keys {
		if other.decide(p.of(n)) != Holds {
			return false
		}
	}
	return true
}

// some names keys[one] for a message and says how many keys were affected, as in "key x (2 of 5)".
func some(keys []string, one, meant int) string {
	if len(keys) == 1 {
		return "key " + word(keys[0])
	}
	return fmt.Sprintf("key %s (%d of %d)", word(keys[one]), meant, len(keys))
}

// verb returns the singular or plural verb for a count of n.
func verb(n int, one, others string) string {
	if n == 1 {
		return one
	}
	return others
}

func oneLine(err error) string { return strings.ReplaceAll(err.Error(), "\n", "; ") }

// checker checks linearizability one key at a time, and counts the search steps that it uses.
type checker struct {
	h      History
	budget int64
	steps  int64
	seen   map[string]int32
	wide   bool // if the search runs out of budget, look for a violation in short time windows
}

// decide checks the operations on one key.
func (j *checker) decide(ops []int32) Verdict {
	if isRegister(j.h, ops, j.seen) {
		j.steps += int64(len(ops))
		_, ok := zones(j.h, ops, j.seen)
		return verdict(ok)
	}
	if l, ok := newList(j.h, ops); ok {
		j.steps += int64(len(ops))
		bad, _ := l.decide()
		return verdict(bad == nil)
	}
	k, items := newKeySpace(j.h, ops)
	if !k.accounted() && j.impossible(ops) != noOp {
		return Violated
	}
	s := newSearch(k, items, missing, j.budget)
	f := s.run()
	j.steps += s.steps
	if f == outOfBudget && j.wide {
		if _, bad := newWindows(j, ops).find(); bad {
			return Violated
		}
	}
	if f == outOfBudget {
		return Undecided
	}
	return verdict(f == found)
}

func verdict(holds bool) Verdict {
	if holds {
		return Holds
	}
	return Violated
}

// impossible returns a read whose result no writes can explain, or noOp if it finds none.
func (j *checker) impossible(ops []int32) int32 {
	k := newWritten(j.h, ops)
	for _, i := range ops {
		if o := &j.h[i]; o.Outcome == OK && o.Op.Kind == Get && o.Result.Found && !k.possible(o.Result.Value) {
			return i
		}
	}
	return noOp
}

// evidence is a non-linearizable subset of a history.
type evidence struct {
	ops   []int32
	by    sim.Time // the violation needs no response later than this
	since sim.Time // the violation holds for any state at this time; beginning if the state is known from the start
	vain  int      // number of omitted unknown-outcome operations, which cannot explain the results either
	list  *list    // the key's full history, if it is a list, since ops does not show the other appends
}

// few is the largest number of operations on a key that are shrunk directly to a counterexample. A longer history is
// first narrowed to a time window that contains the violation.
const few = 200

// evidence reduces the operations on a key to a few that show the violation.
func (j *checker) evidence(ops []int32) evidence {
	if isRegister(j.h, ops, j.seen) {
		c, _ := zones(j.h, ops, j.seen)
		r := reduction{checker: j, until: sim.Never}
		ops = c.ops()
		if len(ops) > 1 {
			ops = r.shrink(ops, r.violated)
		}
		return evidence{ops, j.latest(ops), beginning, 0, nil}
	}
	if l, ok := newList(j.h, ops); ok {
		bad, _ := l.decide()
		return evidence{bad, j.latest(bad), beginning, 0, l}
	}
	if i := j.impossible(ops); i != noOp {
		return evidence{[]int32{i}, j.h[i].Return, beginning, 0, nil}
	}
	if len(ops) > few {
		w := newWindows(j, ops)
		if win, bad := w.find(); bad {
			return w.evidence(win)
		}
	}
	r := reduction{checker: j, until: sim.Never}
	ops, by := r.reduce(slices.Clone(ops))
	return evidence{ops, by, beginning, 0, nil}
}

// latest returns the time of the last response among ops.
func (j *checker) latest(ops []int32) sim.Time {
	t := beginning
	for _, i := range ops {
		if j.h[i].Outcome == OK {
			t = max(t, j.h[i].Return)
		}
	}
	return t
}

// witness builds a counterexample from e. It takes the times from h, the original history, because the times in j.h
// were adjusted to break ties.
func (j *checker) witness(e evidence, h History) *Witness {
	w := &Witness{Ops: h.pick(e.ops)}
	says, missed := describeViolation(j.h.pick(e.ops), w.Ops, h)
	if e.list != nil {
		e.list.told = h
		_, says = e.list.decide()
		missed = ""
	}
	if i := slices.IndexFunc(e.ops, func(i int32) bool { return j.h[i].Return == e.by }); says == noOrder && i >= 0 {
		o := &w.Ops[i]
		says += fmt.Sprintf(", once %s %s (%s)", clientName(o.Client), o.verb(), when(o))
	}
	if e.since > beginning {
		says = "for any initial value, no order of these operations within their times explains what they returned"
		missed = ""
	}
	if e.vain > 0 {
		says += fmt.Sprintf(", nor %s %s without reply", verb(e.vain, "does", "do"), prose.Count(e.vain, "other write"))
	}
	w.missed = missed
	w.Story = append([]string{says}, describeOps(w.Ops)...)
	return w
}

// written holds the values written to a key.
type written struct {
	values map[string]int32
	code   *code
	free   bool // appended values cannot be separated, so any value is possible
}

func newWritten(h History, ops []int32) *written {
	w := &written{values: make(map[string]int32, len(ops)/2)}
	appends := false
	for _, i := range ops {
		if o := &h[i]; o.Outcome != Failed && o.Op.Kind.Writes() && o.Op.Kind != Delete {
			w.values[o.Op.Value] = i
			appends = appends || o.Op.Kind == Append
		}
	}
	if appends {
		sorted := make([]string, 0, len(w.values))
		for v := range w.values { //det:ok sorted below
			sorted = append(sorted, v)
		}
		slices.Sort(sorted)
		var ok bool
		w.code, ok = newCode(w.values, sorted)
		w.free = !ok
	}
	return w
}

// possible reports whether s can result from the written values.
func (w *written) possible(s string) bool {
	switch {
	case w.free:
		return true
	case w.code != nil:
		var few [8]string
		_, ok := w.code.split(s, few[:0])
		return ok
	}
	_, ok := w.values[s]
	return ok
}
