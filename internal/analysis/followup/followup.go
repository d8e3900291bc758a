// Package followup runs a world past the end of a run, to learn what becomes of the operations that are pending then.
//
// Counting those operations as failures would lower the availability of a healthy system. Leaving them out would hide a
// dead server, and would bias the latency, since slow operations are the most likely to be pending.
//
// The clients keep up their load, so that queues do not drain faster than they would in a longer run. No fault begins,
// but the active ones end when they would have.
package followup

import (
	"fmt"
	"time"

	"lightcone/models/fault"
	"lightcone/sim"
)

// Faults describes the faults of a run.
type Faults struct {
	Planned fault.Plan

	// Longer returns the faults that the run would have had if it had lasted until the given time. It may be nil.
	Longer func(until sim.Time) fault.Plan
}

const (
	steps = 256 // how often Run counts the pending operations, if it takes all the time that it may

	// stillGrowing is the factor by which a backlog must grow after the end. Under a steady overload it doubles.
	stillGrowing = 1.5
)

// Pending counts the operations in flight: those that began before the end of the run, and all of them.
type Pending func() (followed, all int)

// Run continues a world until the followed operations have ended, and for at most as long again as it has run. The caller
// must have detached the world's observers. growing says that a backlog has grown throughout the run.
//
// Run returns false if the later outcomes must not be used. That is so if the world fails or reaches a limit. It is also so
// if the backlog keeps growing, since the followed operations then succeed only at the expense of later ones.
func Run(w *sim.World, faults Faults, growing bool, pending Pending) bool {
	end := w.Now()
	bound := end + min(end, sim.Never-2-end)
	step := max(time.Duration(end)/steps, 1)
	repairs := faults.repairs(end, bound)
	_, atEnd := pending()
	for w.Now() < bound {
		next := w.Now().Add(min(step, bound.Sub(w.Now())))
		for len(repairs) > 0 && repairs[0].Time <= next {
			if w.RunUntil(repairs[0].Time) != nil || w.Act(repairs[0].Action) != nil {
				return false
			}
			repairs = repairs[1:]
		}
		if w.RunUntil(next) != nil || w.Now() < next { // a world that a property has ended does not advance
			return false
		}
		followed, all := pending()
		if growing && float64(all) >= stillGrowing*float64(atEnd) {
			return false
		}
		if !growing && followed == 0 {
			break
		}
	}
	return true
}

// repairs returns the actions between end and bound that undo one of the planned faults.
func (f Faults) repairs(end, bound sim.Time) (list fault.Plan) {
	if len(f.Planned) == 0 || f.Longer == nil {
		return nil
	}
	undoes := map[string]bool{}
	for _, e := range f.Planned {
		if undo := fault.Undo(e.Action); undo != nil {
			undoes[fmt.Sprint(undo)] = true
		}
	}
	for _, e := range f.Longer(bound) {
		if e.Time >= end && undoes[fmt.Sprint(e.Action)] {
			list = append(list, e)
		}
	}
	return list
}
