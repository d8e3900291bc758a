package overload

import (
	"fmt"

	"lightcone/sim"
	"lightcone/sim/brief"
)

// Inspect shows the busy workers and what became of the requests.
func (s *Server) Inspect() sim.State {
	c := &s.Counts
	state := sim.State{Fields: brief.Fields("busy workers", fmt.Sprint(s.Serving(), " of ", len(s.workers)), "served", c.Served, "rejected", c.Refused, "expired", c.Expired)}
	if s.full() && s.Serving() == len(s.workers) {
		state.Summary = "must reject new requests, because the queue is full"
	}
	return state
}
