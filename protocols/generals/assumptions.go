package generals

import "lightcone/protocols/declare"

// assumptions returns the failure model. Oral messages need more than three generals for each traitor.
func (p Params) assumptions(nodes int) declare.Assumptions {
	traitors := p.M
	if !p.Signatures {
		traitors = min(traitors, (nodes-1)/3)
	}
	a := declare.Assumptions{}.WithMaxDelay(p.Round).WithMaxFaulty(traitors)
	a.DelayParam = "round"
	return a
}
