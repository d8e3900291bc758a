package notes

import (
	"time"

	"lightcone/internal/analysis/caveats"
	"lightcone/sim"
	"lightcone/sim/brief"
)

// handover is how long a replaced leader may take to hear of its successor. Shorter overlaps are part of an ordinary
// election, and get no note.
const handover = 100 * time.Millisecond

// Leaders is a Source that finds the longest time for which several running nodes had the leading role.
type Leaders struct {
	role   string
	nodes  []contender
	acting int      // the number of nodes that act as leader
	since  sim.Time // when acting last rose above 1

	longest time.Duration
	start   sim.Time // of the longest overlap
}

type contender struct{ leads, stopped bool }

func (c contender) acts() bool { return c.leads && !c.stopped }

// NewLeaders returns a Source for a world with the given number of nodes.
func NewLeaders(role string, nodes int) *Leaders {
	return &Leaders{role: role, nodes: make([]contender, nodes)}
}

// Wants selects changes of role, and the events that stop and start nodes.
func (*Leaders) Wants(k sim.Kind) bool {
	return k == sim.BadgeSet || k == sim.Crashed || k == sim.Recovered || k == sim.Paused || k == sim.Resumed
}

// Observe follows a node's state.
func (l *Leaders) Observe(e *sim.Event) {
	l.advance(e.Time)
	node := &l.nodes[e.Node]
	if node.acts() {
		l.acting--
	}
	if e.Kind == sim.BadgeSet {
		node.leads = e.Role == l.role
	} else {
		node.stopped = e.Kind == sim.Crashed || e.Kind == sim.Paused
	}
	if node.acts() {
		l.acting++
	}
}

func (l *Leaders) advance(now sim.Time) {
	if l.acting < 2 {
		l.since = now
	}
	if overlap := now.Sub(l.since); overlap > l.longest {
		l.longest = overlap
		l.start = l.since
	}
}

// Caveats returns a caveat if an overlap outlasted a handover.
func (l *Leaders) Caveats(r Run) []caveats.Note {
	l.advance(r.End.Now())
	if l.longest <= handover {
		return nil
	}
	kind := "two nodes claimed to be " + l.role + " at once"
	return []caveats.Note{caveats.New(caveats.Doubtful, kind).Detail(": the longest overlap was %v, from %v", brief.Time(l.longest), brief.Time(l.start))}
}
