package hunted

import (
	"fmt"
	"maps"
	"slices"
)

// Goals says of each [Goal] of some runs, by its field Missing, whether one of the runs has reached it.
type Goals map[string]bool

// Summary returns the goals of one run, or nil if it has none.
func (r *Run) Summary() Goals {
	if len(r.Goals) == 0 {
		return nil
	}
	goals := Goals{}
	counts := map[string]int{}
	for _, g := range r.Goals {
		missing := g.Missing
		counts[missing]++
		if number := counts[missing]; number > 1 { // one property must not vouch for another of its kind
			missing += fmt.Sprintf(" (property %d of this kind)", number)
		}
		goals[missing] = g.Reached
	}
	return goals
}

// Add adds the goals of further runs.
func (g *Goals) Add(further Goals) {
	for missing, isReached := range further { //det:ok each goal has its own entry
		if *g == nil {
			*g = Goals{}
		}
		(*g)[missing] = (*g)[missing] || isReached
	}
}

// Unreached returns the field Missing of each goal that no run has reached, sorted.
func (g Goals) Unreached() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(g)), func(missing string) bool { return g[missing] })
}
