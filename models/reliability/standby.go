package reliability

import (
	"slices"
	"strconv"
)

// StandbyGroup describes the block standby(...), in which one unit is active and the others wait. Nothing is repaired; see
// [Standby] for a model with repair. When the active unit fails, the first spare that still works takes over. The group
// fails if there is none, or if that switchover fails.
//
// The units depend on each other, so a diagram treats the whole group as one component.
type StandbyGroup struct {
	Units   []Part  // in the order in which they become active
	Switch  float64 // the probability that a switchover succeeds
	Dormant float64 // a waiting unit's failure rate as a fraction of its active one; 0 for cold standby
}

// standby is a group with the distribution of its lifetime. Equal groups of a diagram share one life.
type standby struct {
	StandbyGroup
	life *standbyLife
}

// Standby returns the standby group that the component stands for, if it does.
func (p Part) Standby() (g StandbyGroup, ok bool) {
	if p.standby == nil {
		return StandbyGroup{}, false
	}
	g = p.standby.StandbyGroup
	g.Units = slices.Clone(g.Units)
	return g, true
}

// life returns the lifetime of a standby group, or nil for any other component.
func (p Part) life() *standbyLife {
	if p.standby == nil {
		return nil
	}
	return p.standby.life
}

// A transition leads from one state of a standby group to another, at a rate per hour.
type transition struct {
	to   int
	rate float64
}

// transitions returns the Markov chain of the group as the transitions from each state. It starts in state 0, and has
// failed in state 1. ok is false if there are more than chainStates states in which the group works.
func (g StandbyGroup) transitions() (from [][]transition, ok bool) {
	_, missed, _ := probability(token{digits: strconv.FormatFloat(g.Switch, 'g', -1, 64)}, false) // it subtracts in decimal

	// A state lists the MTTFs of the units that still work, the active one first. Equal units thus share their states.
	var all []float64
	for _, unit := range g.Units {
		all = append(all, unit.MTTF)
	}
	states := [][]float64{groupNew: all, groupFailed: nil}
	for s := 0; s < len(states); s++ {
		if len(states) > chainStates+1 {
			return nil, false
		}
		from = append(from, nil)
		move := func(left []float64, rate float64) {
			if rate == 0 {
				return
			}
			to := slices.IndexFunc(states, func(known []float64) bool { return slices.Equal(known, left) })
			if to < 0 {
				to = len(states)
				states = append(states, left)
			}
			from[s] = append(from[s], transition{to, rate})
		}
		working := states[s]
		if s == groupFailed {
			continue
		}
		move(working[1:], g.Switch/working[0])
		move(nil, missed/working[0])
		for spare := 1; spare < len(working) && g.Dormant > 0; {
			equal := 1
			for spare+equal < len(working) && working[spare+equal] == working[spare] {
				equal++
			}
			move(slices.Concat(working[:spare], working[spare+1:]), float64(equal)*g.Dormant/working[spare])
			spare += equal
		}
	}
	return from, true
}

// The first two states of a standby group.
const (
	groupNew = iota
	groupFailed
)
