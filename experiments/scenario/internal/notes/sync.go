package notes

import (
	"fmt"

	"lightcone/internal/analysis/caveats"
	"lightcone/internal/text/prose"
	"lightcone/models/clock"
	"lightcone/sim"
	"lightcone/sim/brief"
)

// ClockSync is a Source that finds the clocks that synchronization never corrected.
type ClockSync struct {
	sync      clock.Sync
	corrected []bool // by node
	replies   []int  // from the time server, by node
}

// NewClockSync returns a Source for a world in which all nodes synchronize their clocks.
func NewClockSync(sync clock.Sync, nodes int) *ClockSync {
	return &ClockSync{sync: sync, corrected: make([]bool, nodes), replies: make([]int, nodes)}
}

// Wants selects notes and deliveries.
func (*ClockSync) Wants(k sim.Kind) bool { return k == sim.Note || k == sim.Deliver }

// Observe records a correction or a reply.
func (c *ClockSync) Observe(e *sim.Event) {
	switch e.Value.(type) {
	case clock.Correction:
		c.corrected[e.Node] = true
	case clock.Reply:
		c.replies[e.Node]++
	}
}

// Caveats names the uncorrected nodes, with the reason.
func (c *ClockSync) Caveats(Run) []caveats.Note {
	var late, unanswered []string
	for id := range sim.NodeID(len(c.corrected)) {
		switch {
		case id == c.sync.Server || c.corrected[id]:
		case c.replies[id] > 0:
			late = append(late, id.String())
		default:
			unanswered = append(unanswered, id.String())
		}
	}
	timeout := fmt.Sprintf("every reply came after the timeout of %v; raise clocks.sync.timeout, and clocks.sync.every if it is shorter", brief.Time(c.sync.ReplyTimeout()))
	silence := fmt.Sprintf("no reply came from the time server, %v", c.sync.Server)
	return append(uncorrected(late, timeout), uncorrected(unanswered, silence)...)
}

func uncorrected(nodes []string, why string) []caveats.Note {
	const mostNamed = 3
	if len(nodes) == 0 {
		return nil
	}
	note := caveats.New(caveats.Ordinary, "clocks.sync never corrected the clock of "+prose.First(nodes, mostNamed))
	return []caveats.Note{note.More(": " + why).CountedAs("clocks.sync never corrected some clocks: " + why)}
}
