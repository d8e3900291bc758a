package hunt

import (
	"cmp"
	"math"
	"slices"

	"lightcone/internal/search"
	"lightcone/internal/search/abstract"
	"lightcone/sim"
)

// guide provides coverage feedback for a search with randomized settings. It counts how many runs have reached each
// abstract state, and remembers the runs that reached the rarest ones.
type guide struct {
	reached map[uint64]int // the number of runs that reached each state
	leads   []*lead
}

// lead is a run that reached a rare state, from which later runs can continue.
type lead struct {
	trial    search.Trial
	visit    abstract.Visit
	followed int
}

// These limits bound the memory used for coverage feedback. Once maxStates states are stored, any other state counts
// as new each time it is reached.
const (
	maxLeads  = 512
	maxStates = 1 << 22
)

// learn records the abstract states that a run visited at or after the time from, and returns how many had never been
// seen. It saves the rarest as a starting point for later runs.
func (g *guide) learn(t search.Trial, visits []abstract.Visit, from sim.Time, r *sim.Rand) (news int) {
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
		if runs > 0 || len(g.reached) < maxStates {
			g.reached[v.State]++
		}
	}
	if ties > 0 {
		g.leads = append(g.leads, &lead{trial: t, visit: pick})
	}
	if len(g.leads) > maxLeads {
		slices.SortStableFunc(g.leads, func(a, b *lead) int { return cmp.Compare(g.worn(a), g.worn(b)) })
		g.leads = slices.Delete(g.leads, maxLeads*3/4, len(g.leads))
	}
	return news
}

// worn measures how thoroughly the saved starting point l has been explored. It is the number of runs that reached l's
// state plus the number that continued from l.
func (g *guide) worn(l *lead) int { return g.reached[l.visit.State] + l.followed }

// follow randomly picks a saved run to continue from, or returns nil if there are none. The weight is 1/worn², which
// strongly favors little-explored states, because a common state is also saved more often.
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
