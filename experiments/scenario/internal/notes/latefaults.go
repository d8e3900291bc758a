package notes

import (
	"lightcone/internal/caveats"
	"lightcone/sim"
	"lightcone/sim/brief"
)

// LateFaults is a Source that warns if a protocol had sent its last message before the first fault.
type LateFaults struct {
	sent bool
	last sim.Time
}

// Wants selects the events of messages.
func (*LateFaults) Wants(k sim.Kind) bool { return k == sim.Send || k == sim.Deliver }

// Observe records the time of a message.
func (l *LateFaults) Observe(e *sim.Event) {
	l.sent = true
	l.last = e.Time
}

// Caveats returns the warning, if it applies.
func (l *LateFaults) Caveats(r Run) []caveats.Note {
	if !l.sent || len(r.Faults) == 0 || r.Faults[0].Time/2 <= l.last { // a fault may itself silence the nodes
		return nil
	}
	return []caveats.Note{caveats.New(caveats.Setup, "the faults come too late to matter").
		Detail(": the last message was at %v; give an earlier time, as in --crash 0@%v", brief.Time(l.last), brief.Time(l.last/2))}
}
