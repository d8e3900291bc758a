package notes

import (
	"fmt"
	"slices"

	"lightcone/internal/analysis/caveats"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// Exemptions returns a note for each property whose pass leaves something out: the nodes that are down at the end or, for
// the properties named in atRest, the messages that are still in flight.
func Exemptions(r *sim.Result, atRest []string) []caveats.Note {
	var texts []string
	for _, p := range r.Properties {
		if r.Err == nil && r.Stats.InFlight > 0 && slices.Contains(atRest, p.Name) {
			texts = append(texts, fmt.Sprintf("%q is checked only while no message is in flight, and the run ended with %d in flight",
				runs.CheckLabel(p.Name), r.Stats.InFlight))
		}
		if p.Exempt > 0 {
			texts = append(texts, fmt.Sprintf("%q requires nothing of nodes that are down, and the run ended with %s",
				runs.CheckLabel(p.Name), prose.Count(p.Exempt, "such node")))
		}
	}
	return caveats.All(caveats.Advice, texts...)
}
