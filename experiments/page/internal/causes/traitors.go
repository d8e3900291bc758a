package causes

import (
	"fmt"

	"lightcone/experiments/document"
	"lightcone/experiments/scenario"
	"lightcone/protocols/generals"
	"lightcone/sim"
)

// OfTraitors returns a sentence if generals with oral messages violate a check because they are too few for their traitors, and
// otherwise "". Signed messages allow for any number.
func (w *Watch) OfTraitors(o *scenario.Outcome) string {
	servers := len(w.roles)
	traitors := len(w.liars)
	params, areGenerals := o.Plan.Scenario.Params.(*generals.Params)
	if !areGenerals || params.Signatures || HasPlantedBug(o.Plan.Scenario) || o.Overall() != sim.Violation || servers > 3*traitors {
		return ""
	}
	return fmt.Sprintf("The loyal generals go wrong, since they cannot tell who lies: %d generals are too few for %s, which takes %d.",
		servers, document.Counting(traitors, "traitor"), 3*traitors+1)
}
