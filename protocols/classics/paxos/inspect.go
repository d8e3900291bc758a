package paxos

import (
	"fmt"

	"lightcone/protocols/classics/synod"
	"lightcone/sim"
	"lightcone/sim/brief"
)

// history is what a proposer remembers for Inspect.
type history struct {
	_        sim.InspectOnly
	reported synod.Proposal // the highest proposal among the promises for the latest ballot
	reporter sim.NodeID
	ended    ballot       // the last ballot that ended
	by       synod.Ballot // the ballot that preempted it, if any
	won      bool         // a quorum accepted it
}

func (h *history) promised(from sim.NodeID, last synod.Proposal) {
	if h.reported.N.Less(last.N) {
		h.reported, h.reporter = last, from
	}
}

func (h *history) end(b ballot, by synod.Ballot) {
	if b.n.Round > 0 {
		h.ended, h.by = b, by
	}
}

// choice explains the value that the latest ballot proposed.
func (h *history) choice(b ballot) string {
	own, who := synod.Letter(b.n.By), h.reporter.String()
	if h.reporter == b.n.By {
		who = "it"
	}
	found := fmt.Sprintf("%s had already accepted %s in ballot %v", who, h.reported.V, h.reported.N)
	switch {
	case h.reported.V == "":
		return fmt.Sprintf("proposed its own value %s, because no promise reported an accepted value", b.v)
	case h.reported.V != b.v:
		return fmt.Sprintf("proposed %s although %s", b.v, found)
	case b.v == own:
		return fmt.Sprintf("proposed %s again, because %s", b.v, found)
	}
	return fmt.Sprintf("had to propose %s instead of its own %s, because %s", b.v, own, found)
}

// Inspect shows the acceptor's ledger and the proposer's progress.
func (p *Process) Inspect() sim.State {
	accepted := brief.None
	if a := p.Accepted.At(0); a.V != "" {
		accepted = fmt.Sprintf("%s in %v", a.V, a.N)
	}
	fields := brief.Fields("promised", brief.OrNone(p.Promised), "accepted", accepted)
	switch {
	case p.v != "":
		fields = append(fields, brief.Fields("proposes", p.v, "accepted by", brief.List(brief.Nodes(p.accepts)))...)
	case p.n.Round > 0:
		fields = append(fields, brief.Fields("own value", synod.Letter(p.n.By), "promises", brief.List(brief.Nodes(p.promises)))...)
	}
	return sim.State{Fields: fields, Summary: p.summary()}
}

func (p *Process) summary() string {
	h, b := &p.history, p.history.ended
	preempted := fmt.Sprintf("was preempted in ballot %v by %v's higher ballot %v", b.n, h.by.By, h.by)
	learned := "learned that " + p.Learnt + " was chosen"
	switch {
	case p.v != "":
		return h.choice(p.ballot)
	case p.Learnt != "" && h.by.Round > 0:
		return preempted + ", and " + learned
	case p.Learnt != "" && h.won:
		return fmt.Sprintf("%s; %s accepted it, a %s, so %s is chosen", h.choice(b), brief.Names(brief.Nodes(b.accepts)), p.Phase2.Noun(), b.v)
	case p.Learnt != "" && b.v != "":
		return h.choice(b) + ", and " + learned
	case p.Learnt != "":
		return learned
	case h.by.Round > 0:
		return preempted
	case b.v != "":
		return fmt.Sprintf("gave up ballot %v, because too few acceptors confirmed %s in time", b.n, b.v)
	case b.n.Round > 0:
		return fmt.Sprintf("gave up ballot %v, because too few promises arrived in time", b.n)
	}
	return ""
}
