package timeline

import (
	"slices"
	"sort"

	"lightcone/sim"
)

// maxRemembered bounds the events of a run that remembered searches. The search repeats such a run up to 17 times.
const maxRemembered = 50_000

// remembered returns the earlier step that an invariant with a memory holds against the last one, or nil. A new check of the
// invariant sees the run up to some event, and then only the final state. The step is the first that it must have seen to fail.
func (r *Run) remembered(all []*handler) *handler {
	if r.Repeat == nil || !r.Repeats() || r.Panic != nil || r.Last > maxRemembered {
		return nil
	}
	invariant, found := r.Watcher.world.FailedProperty()
	if !found || invariant.Fresh == nil {
		return nil
	}
	isKnown := true // every repetition so far has given an answer
	failsAfter := func(event uint64) (fails bool) {
		if isKnown {
			fails, isKnown = r.failsAfter(invariant, event)
		}
		return fails
	}
	first := all[0].ID
	if failsAfter(first - 1) {
		return nil
	}
	needed := first + uint64(sort.Search(int(r.Last-first), func(i int) bool { return failsAfter(first + uint64(i)) }))
	if needed >= r.Last || !isKnown {
		return nil
	}
	h := r.handlerOf(needed, all)
	if h == nil || h.Kind == sim.Init && h.Time == 0 { // the check only needs to know how the run began
		return nil
	}
	return h
}

// failsAfter reports whether an invariant is violated at the end of the run if it has missed the steps after an event. That is
// not known if the run is cut short, or the check hangs.
func (r *Run) failsAfter(invariant sim.Property, event uint64) (fails, isKnown bool) {
	check := r.Watcher.world.NewCheck(invariant)
	var view sim.View
	hasEnded := r.Repeat(sim.Property{Name: "(timeline)", Check: func(v sim.View) error {
		view = v
		if v.Records() <= event {
			_ = check(v) // the run has passed these steps
		}
		return nil
	}})
	if !hasEnded {
		return false, false
	}
	var err error
	hasReturned := r.calls.make(func() {
		defer func() { _ = recover() }() // the check may rely on seeing every step
		err = check(view)
	})
	return hasReturned && err != nil, hasReturned
}

// handlerOf returns the handler to which an event belongs, or nil. A write belongs to its handler even when it becomes durable.
func (r *Run) handlerOf(event uint64, all []*handler) *handler {
	if i, found := r.Trace.Index(event); found && r.Trace.Events[i].Kind == sim.Durable {
		event = r.Trace.Events[i].Link
	}
	for _, h := range slices.Backward(all) {
		if h.ID <= event {
			return h
		}
	}
	return nil
}
