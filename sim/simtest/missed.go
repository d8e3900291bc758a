package simtest

import (
	"fmt"
	"slices"

	"lightcone/internal/input/actions"
	"lightcone/internal/search"
	"lightcone/models/fault"
	"lightcone/sim"
)

// This file finds the faults of Config.Faults that never act.

// ownFaults watches the faults of Config.Faults in one run.
type ownFaults struct {
	given   []sim.Fault
	tapped  []sim.Fault     // the run must use these instead
	effects actions.Effects // it must observe the run
	random  []*randomFault
}

// watchFaults makes the random faults record their actions.
func watchFaults(given []sim.Fault) *ownFaults {
	own := &ownFaults{given: given, tapped: slices.Clone(given)}
	for i, f := range given {
		if f != nil && isRandom(f) { // sim.New reports a nil fault
			r := &randomFault{index: i, fault: f}
			own.tapped[i] = tap{f, &r.drawn}
			own.random = append(own.random, r)
		}
	}
	return own
}

// record notes in a finished attempt which faults have acted by the time at which faults end.
func (own *ownFaults) record(a *attempt, cfg *sim.Config, end sim.Time) {
	// A hunt goes on after that time. A fault may then still pick its target, but no longer hits it.
	own.effects.Picks = slices.DeleteFunc(own.effects.Picks, func(p actions.Pick) bool { return p.Time > end })
	if !a.res.Failed() {
		a.fixed = own.fixed(actions.Usage{Stats: a.res.Stats, WritesTakeTime: cfg.Disk != nil}, end)
	}
	a.random = map[int]bool{}
	for _, r := range own.random {
		a.random[r.index] = r.hasActed(&own.effects, end)
	}
}

// fixedFaults is what has become of the faults with fixed times in some runs.
type fixedFaults struct {
	missed   []actions.Miss  // in each of the runs; the node may differ, as when Options.Vary takes it from the seed
	examples []actions.Miss  // one that was missed in some run, for each kind
	hasActed map[string]bool // by kind: whether some fault of that kind has acted in some run
}

func kindOf(a sim.Action) string {
	name, _ := sim.Classify(a)
	return name
}

// fixed returns what has become of the faults with fixed times in a finished run.
func (own *ownFaults) fixed(usage actions.Usage, end sim.Time) fixedFaults {
	f := fixedFaults{hasActed: map[string]bool{}}
	acted := map[string]int{}
	for _, source := range own.given {
		plan := actions.Scheduled(source)
		f.missed = append(f.missed, own.effects.Missed(plan, end)...)
		for _, e := range plan {
			acted[kindOf(e.Action)]++
			if why := usage.Lacks(e.Action); why != "" && e.Time <= end {
				f.missed = append(f.missed, actions.Miss{At: e, Why: why})
			}
		}
	}
	for _, m := range f.missed {
		acted[kindOf(m.Action)]--
	}
	for kind, count := range acted {
		f.hasActed[kind] = count > 0
	}
	return f
}

// add adds one run. The first run must have isFirst set.
func (f *fixedFaults) add(run fixedFaults, isFirst bool) {
	if isFirst {
		f.missed = slices.Clone(run.missed)
		f.hasActed = map[string]bool{}
	}
	f.missed = slices.DeleteFunc(f.missed, func(before actions.Miss) bool {
		isSame := func(m actions.Miss) bool { return m.Time == before.Time && kindOf(m.Action) == kindOf(before.Action) }
		return !slices.ContainsFunc(run.missed, isSame)
	})
	for _, m := range run.missed {
		if _, isKnown := f.hasActed[kindOf(m.Action)]; !isKnown {
			f.examples = append(f.examples, m)
			f.hasActed[kindOf(m.Action)] = false
		}
	}
	for kind, hasActed := range run.hasActed {
		f.hasActed[kind] = f.hasActed[kind] || hasActed
	}
}

// neverActed returns a line for the first fault that has acted in no run, or nil. If Options.Vary chooses the times, a fault
// may miss by chance, so it is enough that some fault of its kind has acted.
func (f *fixedFaults) neverActed() []string {
	varied := slices.DeleteFunc(slices.Clone(f.examples), func(m actions.Miss) bool { return f.hasActed[kindOf(m.Action)] })
	never := slices.Concat(f.missed, varied)
	if len(never) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("the fault %q at %v had no effect in any run: %s", never[0].Action, never[0].Time, never[0].Why)}
}

// isRandom reports whether a fault may have actions without a fixed time.
func isRandom(f sim.Fault) bool {
	switch f := f.(type) {
	case sim.Schedule:
		return false
	case fault.Model:
		return slices.ContainsFunc(f.Laws, isRandomLaw)
	case *fault.Model:
		return isRandom(*f)
	}
	return true
}

func isRandomLaw(l fault.Law) bool {
	_, isOnce := l.(fault.Once)
	return !isOnce
}

// withoutScheduled returns the actions of some faults that come at other times than the faults' fixed ones.
func withoutScheduled(all sim.Schedule, faults ...sim.Fault) sim.Schedule {
	if len(all) == 0 || !slices.ContainsFunc(faults, isRandom) {
		return nil
	}
	isFixed := map[sim.Time]bool{}
	for _, e := range actions.Scheduled(faults...) {
		isFixed[e.Time] = true
	}
	return slices.DeleteFunc(slices.Clone(all), func(e sim.At) bool { return isFixed[e.Time] })
}

// randomFault is an element of Config.Faults with random actions, in one run.
type randomFault struct {
	index int // in Config.Faults
	fault sim.Fault
	drawn sim.Schedule
}

// hasActed reports whether one of the fault's random actions has taken effect in a finished run, which effects has observed.
func (r *randomFault) hasActed(effects *actions.Effects, end sim.Time) bool {
	due := withoutScheduled(search.Before(r.drawn, end+1), r.fault)
	missed := len(effects.Missed(due, end))
	if missed == 0 {
		return len(due) > 0
	}
	return len(slices.DeleteFunc(due, isRepair)) > missed // the repair of a fault that has missed does nothing
}

func isRepair(e sim.At) bool {
	_, class := sim.Classify(e.Action)
	return class == ""
}

// randomFaults counts what has become of the random faults in some runs, by their index in Config.Faults.
type randomFaults struct {
	given map[int]int // the runs that had such a fault
	acted map[int]bool
}

// add adds one run.
func (f *randomFaults) add(hasActed map[int]bool) {
	if f.given == nil {
		f.given = map[int]int{}
		f.acted = map[int]bool{}
	}
	for index, acted := range hasActed { //det:ok each index has its own entries
		f.given[index]++
		if acted {
			f.acted[index] = true
		}
	}
}

// someNeverActed reports whether a random fault has acted in none of the runs. If Options.Vary gives a fault to only some
// seeds, the fault may miss by chance, so it is enough that another has acted.
func (f *randomFaults) someNeverActed(runs int) bool {
	for index, given := range f.given { //det:ok the result does not depend on the order
		if !f.acted[index] && (given == runs || len(f.acted) == 0) {
			return true
		}
	}
	return false
}
