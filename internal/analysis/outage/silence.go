package outage

import (
	"slices"

	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/measure"
)

// Silence is the time between two successes, or between one and an end of the run.
type Silence struct {
	measure.Span
	FirstRequest sim.Time // the start of the first operation that began in the silence, or sim.Never
}

// Silences divides a span at the successes of the selected operations, so it returns at least one silence. A nil function selects all
// operations. The history must be in the order of its invocations.
func Silences(h check.History, within measure.Span, selects func(*check.Operation) bool) []Silence {
	if selects == nil {
		selects = anyOperation
	}
	ends := make([]sim.Time, 0, len(h)+1)
	for i := range h {
		op := &h[i]
		if op.Outcome == check.OK && within.From <= op.Return && op.Return <= within.To && selects(op) {
			ends = append(ends, op.Return)
		}
	}
	slices.Sort(ends)
	ends = append(ends, within.To)

	silences := make([]Silence, len(ends))
	from := within.From
	next := 0 // the first selected operation that began at from or later
	for i, to := range ends {
		for next < len(h) && (h[next].Invoke < from || !selects(&h[next])) {
			next++
		}
		silences[i] = Silence{Span: measure.Span{From: from, To: to}, FirstRequest: sim.Never}
		if next < len(h) && h[next].Invoke < to {
			silences[i].FirstRequest = h[next].Invoke
		}
		from = to
	}
	return silences
}

func anyOperation(*check.Operation) bool { return true }
func isWrite(op *check.Operation) bool   { return op.Op.Kind.Writes() }
