package hunt

import (
	"cmp"
	"math"
	"slices"

	"lightcone/sim"
	"lightcone/sim/abstract"
)

// guide remembers which states runs have reached, and the way to the rarest.
type guide struct {
	reached map[uint64]int // by how many runs
	leads   []*lead
}

// lead is a run that has reached a rare state.
type lead struct {
	trial
	visit    abstract.Visit
	followed int
}

// Bounds of what a guide remembers. States beyond the bound count as new each time.
const (
	mostLeads  = 512
	mostStates = 1 << 22
)

// learn takes down the states of a run from a time on, and returns how many of them are new. The rarest is a lead.
func (g *guide) learn(t trial, visits []abstract.Visit, from sim.Time, r *sim.Rand) (news int) {
	var pick abstract.Visit
	fewest, ties := math.MaxInt, 0
	for _, v := range visits {
		if v.Time < from {
			continue
		}
		runs := g.reached[v.State]
		if runs < fewest {
			fewest, ties = runs, 0
		}
		if runs == fewest {
			if ties++; r.IntN(ties) == 0 {
				pick = v
			}
		}
		if runs == 0 {
			news++
		}
		if runs > 0 || len(g.reached) < mostStates {
			g.reached[v.State]++
		}
	}
	if ties > 0 {
		g.leads = append(g.leads, &lead{trial: t, visit: pick})
	}
	if len(g.leads) > mostLeads {
		slices.SortStableFunc(g.leads, func(a, b *lead) int { return cmp.Compare(g.worn(a), g.worn(b)) })
		g.leads = slices.Delete(g.leads, mostLeads*3/4, len(g.leads))
	}
	return news
}

// worn is how well the surroundings of a lead are known.
func (g *guide) worn(l *lead) int { return g.reached[l.visit.State] + l.followed }

// follow draws a lead; nil if there is none. A state has the more leads the more runs have reached it, so the weights fall with the
// square.
func (g *guide) follow(r *sim.Rand) (pick *lead) {
	var total uint64
	for _, l := range g.leads {
		worn := uint64(g.worn(l)) + 1
		weight := 1<<40/(worn*worn) + 1
		if total += weight; r.Uint64N(total) < weight {
			pick = l
		}
	}
	if pick != nil {
		pick.followed++
	}
	return pick
}
