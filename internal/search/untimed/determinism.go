package untimed

import (
	"fmt"
	"slices"

	"lightcone/sim"
)

const (
	// Go changes the order of a map with two entries only one time in eight, and (7/8)^48 is under 0.2%.
	maxReruns = 48

	// The reruns get minRerunWork, plus one part in rerunShare of the search's work.
	minRerunWork = 100_000
	rerunShare   = 100
)

// checkDeterminism runs the table's handlers again, and fails the search if one does something else. The table keeps only
// a handler's first result, which may have depended on the order of a map.
func (t *table) checkDeterminism() {
	end := t.work + minRerunWork + t.work/rerunShare
	r := sim.NewRand(0, sim.ForStudy)
	order := r.Perm(len(t.locals)) // a large table is only sampled, and its deep states come last
	for range maxReruns {
		for _, id := range order {
			if t.work >= end || t.err != nil {
				return
			}
			t.rerunHandlers(t.locals[id])
		}
	}
}

func (t *table) rerunHandlers(l *local) {
	for _, e := range l.entries {
		in := t.inputs[e.input]
		if in.do == Crash || in.do == Complete || in.do == Deliver && !t.isReceptive(l) {
			continue // no handler has run
		}
		if !t.doesTheSame(l, in, e) {
			t.fail(fmt.Errorf("%w: %s did two different things in the same state; "+
				"a handler must not depend on the order of a map, or on variables outside its process",
				ErrNotRepeatable, t.handlerName(in)))
		}
	}
}

// doesTheSame reports whether a handler has the outcomes of its entry again.
func (t *table) doesTheSame(l *local, in *input, e entry) bool {
	if e.isInert() {
		return t.run(l, in, sim.Choices{}).isInertAt(l)
	}
	for _, o := range t.outcomesOf(e) {
		if o.crashes() || o.to == nil {
			continue
		}
		r := t.run(l, in, o.choices)
		_, again := t.affected(l, in, r.effects)
		hasSameNotes := slices.EqualFunc(again.notes, o.notes, func(a, b *note) bool { return a.hash == b.hash })
		if r.to != o.to || !slices.Equal(again.sends, o.sends) || !hasSameNotes {
			return false
		}
	}
	return true
}
