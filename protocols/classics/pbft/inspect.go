package pbft

import (
	"fmt"
	"strings"

	"lightcone/sim"
	"lightcone/sim/brief"
)

// Inspect shows the view and the log since the stable checkpoint. The executed requests count as committed.
func (p *Replica) Inspect() sim.State {
	last := len(p.State)
	for n := last + 1; n <= p.high(); n++ {
		if _, ok := p.order(n); ok {
			last = n
		}
	}
	s := sim.State{
		Fields: brief.Fields("view", p.V, "checkpoint", brief.OrNone(p.low()), "pending", brief.List(p.pending)),
		Log:    &sim.Log{First: uint64(p.low() + 1), Last: uint64(last), Commit: uint64(len(p.State)), Entry: p.entry, TermName: "view"},
	}
	switch {
	case p.changing:
		s.Summary = fmt.Sprintf("left the old view and asked for view %d, whose primary is %v", p.V, p.primary(p.V))
	case p.V > 0 && p.id == p.primary(p.V):
		s.Summary = fmt.Sprintf("became the primary of view %d after a view change", p.V)
	}
	return s
}

// order returns the pre-prepare for a sequence number in this view, or else the one that was prepared earlier.
func (p *Replica) order(n int) (Order, bool) {
	if o, ok := p.orders[slot{p.V, n}]; ok {
		return o, true
	}
	c, ok := p.prepared[n]
	return c.Of, ok
}

func (p *Replica) entry(i uint64) sim.LogEntry {
	n := int(i)
	o, ok := p.order(n)
	switch {
	case n <= len(p.State) && p.State[n-1] == '-':
		o.M = Request{}
	case n <= len(p.State): // what was executed, which a planted bug can make differ from a later order
		o.M = Request{Client: int(p.State[n-1] - 'a'), T: strings.Count(string(p.State[:n]), string(p.State[n-1:n]))}
	case !ok:
		return sim.LogEntry{}
	}
	return sim.LogEntry{Term: uint64(o.V), Text: o.M.String()}
}

// Inspect shows the pending request and the replicas that have replied to it.
func (c *Client) Inspect() sim.State {
	s := sim.State{Fields: brief.Fields("results", fmt.Sprint(len(c.Results), " of ", c.Requests))}
	if c.request.T == 0 || c.served() {
		return s
	}
	var replied []sim.NodeID
	for id, r := range c.replies {
		if r.T == c.request.T {
			replied = append(replied, sim.NodeID(id))
		}
	}
	s.Fields = append(s.Fields, brief.Fields("request", c.request, "replies", brief.List(replied))...)
	return s
}
