package notes

import (
	"fmt"
	"time"

	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/runlog"
	"lightcone/sim"
	"lightcone/sim/brief"
)

// handover is how long a replaced leader may take to hear of its successor. Shorter overlaps are part of an ordinary
// election, and get no note.
const handover = 100 * time.Millisecond

// Leaders is the Source for several running nodes of one group that have the leading role at once.
type Leaders struct {
	Log  *runlog.Log
	Role string
}

// Caveats returns a caveat if an overlap outlasted a handover.
func (l Leaders) Caveats(r Run) []caveats.Note {
	overlap := l.Log.LongestOverlap(r.End.Now())
	if overlap.Length() <= handover {
		return nil
	}
	return []caveats.Note{caveats.New(caveats.Doubtful, "two nodes claimed to be "+l.Role+" at once").
		Detail(": the longest overlap was %v, from %v", brief.Time(overlap.Length()), brief.Time(overlap.From))}
}

// SparedLeader is a Source that says so if a fault on a numbered node did not hit the elected leader. A sweep counts the runs
// with that note, which shows how much of its mean is the luck of the elections.
type SparedLeader struct {
	Log  *runlog.Log
	Role string // the leading role
	Node sim.NodeID
	At   sim.Time // of the fault
}

// Caveats returns a note if the node did not lead just before the fault.
func (s *SparedLeader) Caveats(r Run) []caveats.Note {
	if s.Log.Leads(s.Node, s.At-1) || r.End.Now() < s.At {
		return nil
	}
	finding := fmt.Sprintf("%v was not the %s when the fault hit it", s.Node, s.Role)
	advice := fmt.Sprintf("; for a failover in every run, write %s in place of %d", s.Role, s.Node)
	return []caveats.Note{caveats.New(caveats.Ordinary, finding).More(advice)}
}
