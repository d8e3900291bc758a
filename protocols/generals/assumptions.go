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
	// A timer wins a tie with a message, so a message gets 99 % of a round. The rest is for two clocks that drift apart, over all
	// rounds.
	const driftInPPM = 5_000
	rounds := max(p.M+2, 1)
	a := declare.Assumptions{}.WithMaxDelay(p.Round - p.Round/100).WithMaxDrift(driftInPPM / rounds).WithMaxFaulty(traitors)
	a.DelayParam = "round"
	return a
}
