// Package shrink groups the faults that a minimizer must remove together.
package shrink

import "lightcone/sim"

// Outages groups the indexes of faults with those of the actions that undo them, so that a crash and its recovery are
// removed together. Every fault is in exactly one group.
func Outages(faults []sim.At) [][]int {
	var all [][]int
	taken := make([]bool, len(faults))
	for i, e := range faults {
		if taken[i] {
			continue
		}
		one := []int{i}
		if undo := sim.Undo(e.Action); undo != nil {
			midway, armed := e.Action.(sim.CrashDuring)
			for j := i + 1; j < len(faults); j++ {
				if taken[j] {
					continue
				}
				// If a CrashDuring finds no handler to interrupt, the plan has a plain crash just before the recovery.
				madeUp := armed && same(faults[j].Action, sim.Crash{Node: midway.Node}) &&
					j+1 < len(faults) && faults[j+1].Time == faults[j].Time && same(faults[j+1].Action, undo)
				if madeUp || same(faults[j].Action, undo) {
					taken[j] = true
					one = append(one, j)
					if !madeUp {
						break
					}
				}
			}
		}
		all = append(all, one)
	}
	return all
}

// same reports whether two actions are equal.
func same(a, b sim.Action) bool {
	switch b.(type) {
	case sim.Crash, sim.Recover, sim.Resume, sim.Heal:
		return a == b
	}
	return a.String() == b.String()
}
