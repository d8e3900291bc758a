package generals

import (
	"lightcone/protocols/declare"
)

// assumptions returns the failure model. By lemma 1 of Lamport, Shostak and Pease, OM(m) needs more than 2k + m generals for k traitors.
func (p Params) assumptions(nodes int) declare.Assumptions {
	traitors := p.M
	if !p.Signatures {
		traitors = max(min(traitors, (nodes-p.M-1)/2), 0)
	}
	a := declare.Assumptions{}.WithSynchrony(p.Round, p.M+2).WithMaxFaulty(traitors)
	a.DelayParam = "round"
	return a
}
