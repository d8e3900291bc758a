package notes

import (
	"fmt"

	"lightcone/internal/analysis/caveats"
	"lightcone/sim"
)

// SparedLeader is a Source that says so if a fault on a numbered node did not hit the elected leader. A sweep counts the runs
// with that note, which shows how much of its mean is the luck of the elections.
type SparedLeader struct {
	Role string // the leading role
	Node sim.NodeID
	At   sim.Time // of the fault

	leads bool
}

// Wants selects changes of role.
func (*SparedLeader) Wants(k sim.Kind) bool { return k == sim.BadgeSet }

// Observe follows the node's role until the fault.
func (s *SparedLeader) Observe(e *sim.Event) {
	if e.Node == s.Node && e.Time < s.At {
		s.leads = e.Role == s.Role
	}
}

// Caveats returns a note if the node did not lead.
func (s *SparedLeader) Caveats(r Run) []caveats.Note {
	if s.leads || r.End.Now() < s.At {
		return nil
	}
	finding := fmt.Sprintf("%v was not the %s when the fault hit it", s.Node, s.Role)
	advice := fmt.Sprintf("; for a failover in every run, write %s in place of %d", s.Role, s.Node)
	return []caveats.Note{caveats.New(caveats.Ordinary, finding).More(advice)}
}
