package untimed

import (
	"fmt"
	"slices"

	"lightcone/sim"
)

// loan is a message or a stored value whose memory a process may be able to reach, and must not modify. The engine passes
// such values by reference, but the table copies them, so a modification would otherwise go unnoticed.
type loan struct {
	value any
	hash  uint64 // of the value, when the loan began
	write *write // nil for a message

	// A value that the process has sent or persisted is created anew by each rebuild. These fields say where. lentIn is nil
	// for a value that the process has received or recalled, which belongs to the table.
	lentIn *history
	effect int // the index among the handler's effects
}

// checkLoans reports the values that the last handler of a history has modified. It returns the loans that are intact,
// including the new ones. raw and effects are the handler's effects, from the engine and in the table.
func (t *table) checkLoans(step *history, raw []sim.Effect, effects []effect) (intact []*loan) {
	in := step.input
	for _, x := range t.loansBefore(step) {
		if t.prints.Of(x.value) == x.hash {
			intact = append(intact, x)
		} else {
			t.reportChange(in, x)
		}
	}
	if (in.do == Deliver || in.do == Own) && t.scanner.canRefer(in.value) {
		intact = append(intact, &loan{value: in.value, hash: in.valueHash})
	}

	for i, e := range effects {
		if e.send == nil && e.write == nil || !t.scanner.canRefer(raw[i].Value) {
			continue
		}
		x := &loan{value: raw[i].Value, write: e.write, lentIn: step, effect: i}
		if e.write != nil {
			x.hash = e.write.valueHash
		} else {
			x.hash = e.send.valueHash
		}
		if raw[i].Changed {
			t.reportChange(in, x)
		}
		intact = append(intact, x)
	}
	return intact
}

// loansBefore returns the loans that exist before the last handler of a history.
func (t *table) loansBefore(step *history) (loans []*loan) {
	if step.before != nil {
		return step.before.loans
	}
	for _, w := range step.from.disk.writes {
		if t.scanner.canRefer(w.Value) {
			loans = append(loans, &loan{value: w.Value, hash: w.valueHash, write: w})
		}
	}
	return loans
}

func (t *table) reportChange(in *input, x *loan) {
	handler := t.handlerName(in)
	switch {
	case x.lentIn == nil: // other states hold the same memory, so the table is now wrong
		t.fail(fmt.Errorf("%w: %s changes a %T that the process has received or recalled, but such values are immutable; keep a copy",
			ErrNotRepeatable, handler, x.value))
	case x.write != nil:
		t.noteBlindSpot("a value (%T) was changed after it was persisted, by %s; persist a copy", x.value, handler)
	default:
		t.noteBlindSpot("a message (%T) was changed after it was sent, by %s; send a copy", x.value, handler)
	}
	t.changesValues = true
}

// stores reports whether a write is on the node's disk or in flight.
func (l *local) stores(w *write) bool {
	return slices.Contains(l.disk.writes, w) || slices.ContainsFunc(l.flight, func(e effect) bool { return e.write == w })
}
