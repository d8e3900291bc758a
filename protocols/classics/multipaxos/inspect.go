package multipaxos

import (
	"fmt"

	"lightcone/sim"
	"lightcone/sim/brief"
)

// Inspect shows the promised ballot and the log. A slot shows its chosen value, or else the value that this node accepted.
func (p *Process) Inspect() sim.State {
	entry := func(i uint64) sim.LogEntry {
		accepted, chosen := p.Accepted.At(int(i-1)), p.Log.At(int(i-1))
		if chosen != "" && chosen != accepted.V {
			return sim.LogEntry{Text: chosen} // the node does not know in which round
		}
		return sim.LogEntry{Term: uint64(accepted.N.Round), Text: accepted.V}
	}
	s := sim.State{
		Fields: brief.Fields("promised", brief.OrNone(p.Promised)),
		Log:    &sim.Log{First: 1, Last: uint64(max(len(p.Log), len(p.Accepted))), Commit: uint64(p.known()), Entry: entry, TermName: "round"},
	}
	if p.promises.Has(p.Promised.By) {
		s.Fields = append(s.Fields, brief.Fields("promises", brief.List(brief.Nodes(p.promises)))...)
	}
	if p.leads {
		s.Summary = fmt.Sprintf("got a %s of promises for ballot %v, and can skip phase 1 for each new command", p.Phase1.Noun(), p.Promised)
	}
	return s
}
