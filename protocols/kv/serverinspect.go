package kv

import (
	"fmt"

	"lightcone/sim"
	"lightcone/sim/brief"
)

// maxScanned is the size up to which Store.Fields looks for the first keys.
const maxScanned = 64

// Fields returns at most n fields for a [sim.State], where n is at least 1: the first keys with their values, and the
// number of keys if some are left out. A large store shows only that number.
func (s *Store) Fields(n int) []sim.Field {
	count := brief.Fields("keys", brief.OrNone(len(s.data)))
	if len(s.data) == 0 || len(s.data) > maxScanned {
		return count
	}
	var fields []sim.Field
	for i, p := range s.Dump() {
		if i == n-1 && len(s.data) > n {
			return append(fields, count...)
		}
		fields = append(fields, sim.Field{Name: brief.Text(p.Key), Value: brief.Text(p.Value)})
	}
	return fields
}

// Inspect shows the first keys and the number of sessions.
func (s *Server) Inspect() sim.State {
	state := sim.State{Fields: append(s.store.Fields(3), brief.Fields("sessions", brief.OrNone(s.store.Sessions()))...)}
	if s.Replayed > 0 {
		state.Summary = fmt.Sprintf("restarted and replayed %s from the log", brief.Count(int(s.Replayed), "command"))
	}
	return state
}

// Inspect shows that a referrer stores nothing.
func (Referrer) Inspect() sim.State { return sim.State{Fields: brief.Fields("keys", brief.None)} }
