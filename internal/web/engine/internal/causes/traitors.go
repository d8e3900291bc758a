package causes

import (
	"fmt"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/protocols/generals"
	"lightcone/sim"
)

// OfTraitors returns a sentence if generals violate a check because they, or their rounds, are too few for their traitors, and
// otherwise "". Signed messages allow for any number of generals.
func (w *Watch) OfTraitors(o *scenario.Outcome) string {
	servers := w.servers
	traitors := len(w.liars)
	params, areGenerals := o.Plan.Scenario.Params.(*generals.Params)
	if !areGenerals || traitors == 0 || w.log.HasCrash() || HasPlantedBug(o.Plan.Scenario) || o.Overall() != sim.Violation {
		return ""
	}
	m := max(params.M, traitors)
	needed := 2*traitors + m + 1 // lemma 1 of Lamport, Shostak and Pease
	whom := document.Counting(traitors, "traitor")
	const wrong = "The loyal generals go wrong, since they cannot tell who lies: "
	var more string
	if end := params.Start + time.Duration(m+1)*params.Round; o.Plan.Config.Until > 0 && o.Plan.Config.Until <= sim.Time(end) {
		more = fmt.Sprintf(" Those rounds also need a run of more than %v.", end)
	}
	switch areTooFew := !params.Signatures && servers < needed; {
	case areTooFew && params.M < m:
		return fmt.Sprintf(wrong+"%d generals are too few for %s, which takes %d generals and m = %d.", servers, whom, needed, m) + more
	case areTooFew && m > traitors:
		return fmt.Sprintf(wrong+"with m = %d, %d generals are too few for %s, which takes %d.", m, servers, whom, needed)
	case areTooFew:
		return fmt.Sprintf(wrong+"%d generals are too few for %s, which takes %d.", servers, whom, needed)
	case params.M < m:
		return fmt.Sprintf(wrong+"m = %d gives too few rounds for %s, which takes m = %d.", params.M, whom, m) + more
	}
	return ""
}
