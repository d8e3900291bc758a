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
	replies   []int  // from the time server or to the master, by the other node

	// Only Berkeley has these.
	hasRound bool
	isRead   []bool // by node: some round has used its reply
}

// NewClockSync returns a Source for a world in which all nodes synchronize their clocks.
func NewClockSync(sync clock.Sync, nodes int) *ClockSync {
	return &ClockSync{sync: sync, corrected: make([]bool, nodes), replies: make([]int, nodes), isRead: make([]bool, nodes)}
}

// Wants selects notes and deliveries.
func (*ClockSync) Wants(k sim.Kind) bool { return k == sim.Note || k == sim.Deliver }

// Observe records a correction, a reply or a round.
func (c *ClockSync) Observe(e *sim.Event) {
	switch v := e.Value.(type) {
	case clock.Correction:
		c.corrected[e.Node] = true
	case clock.Reply:
		if c.sync.Method == clock.Berkeley {
			c.replies[e.From]++
		} else {
			c.replies[e.Node]++
		}
	case clock.Round:
		c.hasRound = true
		for _, reading := range v.Readings {
			c.isRead[reading.Node] = true
		}
	}
}

// Caveats names the uncorrected nodes, with the reason.
func (c *ClockSync) Caveats(Run) []caveats.Note {
	var late, unanswered []string
	for id := range sim.NodeID(len(c.corrected)) {
		switch {
		case id == c.sync.Server || c.corrected[id]:
		case c.isLate(id):
			late = append(late, id.String())
		default:
			unanswered = append(unanswered, id.String())
		}
	}
	timeout := fmt.Sprintf("every reply came after the timeout of %v; raise clocks.sync.timeout, and clocks.sync.every if it is shorter", brief.Time(c.sync.ReplyTimeout()))
	silence := fmt.Sprintf("no reply came from the time server, %v", c.sync.Server)
	if c.sync.Method == clock.Berkeley {
		silence = fmt.Sprintf("no adjustment came from the master, %v", c.sync.Server)
	}
	list := append(uncorrected(late, timeout), uncorrected(unanswered, silence)...)
	if c.sync.Tolerance > 0 && c.sync.Method != clock.Berkeley {
		list = append(list, caveats.New(caveats.Untested, "clocks.sync.tolerance has no effect: only the method berkeley uses it"))
	}
	return list
}

// isLate reports whether the timeout explains why a node was never corrected. With Berkeley, a reply that came in time
// has no effect either if its round never ends or the adjustment is lost.
func (c *ClockSync) isLate(id sim.NodeID) bool {
	if c.sync.Method == clock.Berkeley && (!c.hasRound || c.isRead[id]) {
		return false
	}
	return c.replies[id] > 0
}

func uncorrected(nodes []string, why string) []caveats.Note {
	const maxNamed = 3
	if len(nodes) == 0 {
		return nil
	}
	note := caveats.New(caveats.Ordinary, "clocks.sync never corrected the clock of "+prose.First(nodes, maxNamed))
	return []caveats.Note{note.More(": " + why).CountedAs("clocks.sync never corrected some clocks: " + why)}
}
