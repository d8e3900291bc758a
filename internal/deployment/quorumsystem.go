package deployment

import (
	"fmt"
	"slices"

	"lightcone/internal/draw/report"
	"lightcone/protocols/declare"
)

// A store with a quorum system names a smallest loss that leaves no quorum. No other loss of as many servers, or of fewer, is
// worse. Two cases therefore give the exact number of servers that the store can lose: that loss, and one server fewer.

// QuorumLoad is the share of the quorums that include the busiest server, with the best choice of quorums.
type QuorumLoad struct {
	Read  float64 `json:"read"`
	Write float64 `json:"write"`
}

const loadLegend = "Quorum load is the least share of the read/write quorums that the busiest server must be in."

// readQuorumSystem returns the point's quorum system, or nil if it has none.
func (p *point) readQuorumSystem() *declare.QuorumSystem {
	if p.instance.QuorumSystem == nil {
		return nil
	}
	return new(p.instance.QuorumSystem())
}

// worstLossCases returns the smallest fatal loss and the loss of one server fewer, if they take several servers and leave one.
func (p *point) worstLossCases() (cases []Case) {
	var fatal []int
	for _, id := range p.system.FatalLoss {
		fatal = append(fatal, int(id))
	}
	for count := max(len(fatal)-1, 2); count <= len(fatal) && count < len(p.layout.Servers); count++ {
		cases = append(cases, lostTogether(fatal[:count]...))
	}
	return cases
}

// survivedWorstLosses returns the resilience of the quorum system, as far as the runs confirm it. Every single loss must have
// been survived.
func (p *Point) survivedWorstLosses() int {
	count := len(p.point.system.FatalLoss) - 1
	isConfirmed := slices.ContainsFunc(p.Cases, func(row *Row) bool {
		return row.Scope == Several && len(row.Servers) == count && !row.fails()
	})
	if !isConfirmed {
		return 1
	}
	for _, row := range p.Cases {
		if row.Kind == Lost && row.fails() { // clients that keep to their site need a server there, and not only a quorum
			count = min(count, len(row.Servers)-1)
		}
	}
	return count
}

// hasFatalLossOf reports whether a case shows that the service does not survive the loss of some number of servers.
func (p *Point) hasFatalLossOf(count int) bool {
	return slices.ContainsFunc(p.Cases, func(row *Row) bool {
		return row.Kind == Lost && len(row.Servers) == count && row.fails() && !row.isOpen()
	})
}

// quorumLoad returns nil if the point has no quorum system, or its load is unknown.
func (p *point) quorumLoad() *QuorumLoad {
	if p.system == nil || p.system.ReadLoad == 0 || p.system.WriteLoad == 0 {
		return nil
	}
	return &QuorumLoad{Read: p.system.ReadLoad, Write: p.system.WriteLoad}
}

// cell returns the loads as in "33 %/56 %". l may be nil.
func (l *QuorumLoad) cell() report.Cell {
	if l == nil {
		return report.Cell{Text: "-"}
	}
	return report.Cell{Text: percentage(l.Read) + "/" + percentage(l.Write)}
}

// quorumSentences gives the losses and the load of a quorum system, for the headline.
func (p *Point) quorumSentences() (sentences []string) {
	if p.AtOnce > 0 { // otherwise the headline has named the server that it cannot lose
		sentences = append(sentences, "It can lose "+p.atOnceText()+" servers, whichever they are.")
	}
	if p.Load != nil {
		const text = "At best, its busiest server is in %s of the read quorums and %s of the write quorums."
		sentences = append(sentences, fmt.Sprintf(text, percentage(p.Load.Read), percentage(p.Load.Write)))
	}
	return sentences
}
