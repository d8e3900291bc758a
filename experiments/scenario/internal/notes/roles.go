package notes

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"lightcone/internal/analysis/caveats"
	"lightcone/models/fault"
	"lightcone/sim"
)

// MissedRoles returns a caveat for each role that a fault targets but that no node ever took. The fault's time is left out
// of the caveat's kind, so that runs with different seeds are counted together.
func MissedRoles(plan fault.Plan, hits *fault.Hits, end sim.Time) (list []caveats.Note) {
	aimed := map[string]fault.Plan{}
	for _, e := range plan {
		if a, ok := e.Action.(fault.ByRole); ok {
			role := strings.Join(a.Roles(), " and ")
			aimed[role] = append(aimed[role], e)
		}
	}
	for _, role := range slices.Sorted(maps.Keys(aimed)) {
		notes := hits.Notes(aimed[role], end)
		if len(notes) > 1 {
			notes[0] += fmt.Sprintf(" (the first of %d such faults)", len(notes))
		}
		if len(notes) > 0 {
			kind := fmt.Sprintf("a fault on %s was not injected, since no node had the role from then on", role)
			if slices.ContainsFunc(aimed[role], pausesRole) {
				kind += ", or that node was already paused"
			}
			list = append(list, caveats.New(caveats.Setup, notes[0]).CountedAs(kind).About(caveats.MissedRole).
				Unless("give the fault a later time, or name a node"))
		}
	}
	return list
}

// pausesRole reports whether a fault on a role is a pause.
func pausesRole(e sim.At) bool {
	_, isPause := e.Action.(fault.ByRole).Sample().(sim.Pause)
	return isPause
}
