package hlc

import (
	"fmt"

	"lightcone/sim"
	"lightcone/sim/brief"
)

// Brief returns the timestamp with L rounded, for the state view.
func (t Timestamp) Brief() string { return fmt.Sprintf("%v+%d", brief.Time(t.L), t.C) }

// Describe implements traffic.Describer.
func (s *stamper) Describe(t Timestamp) []sim.Field {
	return brief.Fields("hybrid time", t.Brief(), "highest wall time", brief.Time(s.highest))
}
