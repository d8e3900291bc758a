package lease

import (
	"fmt"

	"lightcone/sim"
	"lightcone/sim/brief"
)

// grants is what the service remembers for Inspect about the last lease that it granted since it started.
type grants struct {
	_        sim.InspectOnly
	token    int
	to       sim.NodeID
	released bool
}

// Inspect shows the last token and its holder.
func (s *Service) Inspect() sim.State {
	state := sim.State{Fields: brief.Fields("last token", brief.OrNone(s.Token))}
	h := &s.history
	if h.token > 0 {
		state.Fields = append(state.Fields, brief.Fields("granted to", h.to)...)
	}
	switch {
	case h.token == 0 && s.Leased:
		state.Summary = fmt.Sprintf("restarted and cannot grant the lock while lease #%d may still be valid", s.Token)
	case h.token > 0 && !s.Leased && !h.released:
		state.Summary = fmt.Sprintf("freed the lock, because %v's lease #%d expired", h.to, h.token)
	}
	return state
}

// Inspect shows the token of the last write, and the number of writes.
func (s *Storage) Inspect() sim.State {
	return sim.State{Fields: brief.Fields("written with token", brief.OrNone(s.Last.Token), "writes", s.Updates)}
}

// Inspect shows the client's progress.
func (c *Client) Inspect() sim.State {
	s := sim.State{Fields: brief.Fields("updates", fmt.Sprint(c.Done, " of ", c.Rounds))}
	if c.Refused && c.Token == 0 {
		s.Summary = "had a request rejected, because the storage had already seen a higher fencing token"
	}
	return s
}
