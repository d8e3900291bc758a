package shrink

import "lightcone/sim"

// Outages groups faults with what undoes them, by their places: a crash and its recovery are left out together. Every fault is in
// one group.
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
				// A crash that has found no handler to interrupt is made up for just before the recovery.
				madeUp := armed && same(faults[j].Action, sim.Crash{Node: midway.Node}) &&
					j+1 < len(faults) && faults[j+1].Time == faults[j].Time && same(faults[j+1].Action, undo)
				if madeUp || same(faults[j].Action, undo) {
					taken[j] = true
					if one = append(one, j); !madeUp {
						break
					}
				}
			}
		}
		all = append(all, one)
	}
	return all
}

// same reports whether two actions say the same.
func same(a, b sim.Action) bool {
	switch b.(type) {
	case sim.Crash, sim.Recover, sim.Resume, sim.Heal:
		return a == b
	}
	return a.String() == b.String()
}
