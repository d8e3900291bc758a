package hunt

import (
	"cmp"
	"math"
	"slices"

	"lightcone/sim"
	"lightcone/sim/abstract"
)

// guide steers a swarm hunt. It counts the abstract states that runs have reached, and remembers how to reach the
// rarest.
type guide struct {
	reached map[uint64]int // the number of runs that reached each state
	leads   []*lead
}

// lead is a run that reached a rare state, from which later runs can continue.
type lead struct {
	trial
	visit    abstract.Visit
	followed int
}

// Limits on a guide's memory. Beyond mostStates, an unknown state counts as new every time.
const (
	mostLeads  = 512
	mostStates = 1 << 22
)

// learn records the states that a run visited from the given time on, and returns how many are new. The rarest becomes
// a lead.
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
			ties++
			if r.IntN(ties) == 0 {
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

// worn measures how thoroughly a lead has been explored. It is the number of runs that reached the lead's state plus the
// number that continued from the lead.
func (g *guide) worn(l *lead) int { return g.reached[l.visit.State] + l.followed }

// follow picks a lead at random, or returns nil if there are none. Each lead is weighted by 1/worn², because a common state
// also has more leads.
func (g *guide) follow(r *sim.Rand) (pick *lead) {
	var total uint64
	for _, l := range g.leads {
		worn := uint64(g.worn(l)) + 1
		weight := 1<<40/(worn*worn) + 1
		total += weight
		if r.Uint64N(total) < weight {
			pick = l
		}
	}
	if pick != nil {
		pick.followed++
	}
	return pick
}
