package actions

import (
	"slices"

	"lightcone/sim"
)

// ActiveCuts returns the cuts that a schedule has made by a time, and has not healed by then.
func ActiveCuts(schedule sim.Schedule, at sim.Time) []sim.Cut {
	var active []sim.Cut
	for _, e := range schedule {
		if e.Time > at {
			continue
		}
		switch action := e.Action.(type) {
		case sim.Cut:
			active = append(active, action)
		case sim.Heal:
			active = slices.DeleteFunc(active, func(c sim.Cut) bool { return action.Name == "" || c.Name == action.Name })
		}
	}
	return active
}
