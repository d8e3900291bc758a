// Package runlog records the roles, crashes, pauses and cuts of a run, for the notes and sentences that depend on them.
//
// "The leader" has several meanings, which differ in what a crash or a rival does. Each has a query:
//
//	query              a crash          a successor           a change of role
//	Log.LastElected    changes nothing  replaces the leader   changes nothing
//	Log.Leader         changes nothing  replaces the leader   leaves no leader
//	Log.Leads          ends the reign   changes nothing       ends the reign
//	Log.LongestOverlap ends the reign   starts an overlap     ends the reign
//
// Only LongestOverlap tells replicated groups apart, and only it takes a paused leader for absent.
package runlog

import (
	"slices"

	"lightcone/sim"
	"lightcone/sim/measure"
)

// Log is the sim.Observer that keeps the record. It must precede the observers that query it during the run, so that their
// queries include the event that they are observing.
//
// Only the reigns and their pauses grow with the length of the run.
type Log struct {
	// GroupOf returns the replicated group of a node that is up. If it is nil, all nodes form one group.
	GroupOf func(sim.NodeID) int

	leadingRole string
	nodes       []node
	reigns      []reign // in the order of their starts
	leader      sim.NodeID
	change      Change
	cuts        []sim.Cut

	firstFault sim.Time
	hasCrash   bool
	hasStop    bool
}

type node struct {
	role     string
	isDown   bool
	isPaused bool
	reign    int // its latest, as an index into reigns; valid while the node has the leading role
}

// A reign is a time in which a node has the leading role. It ends at sim.Never if it lasts.
type reign struct {
	measure.Span
	node   sim.NodeID
	group  int
	pauses []measure.Span
}

// Change describes a node's report of its role. The report may also just change the node's status text.
type Change struct {
	FormerRole  string     // "" after a start
	Predecessor sim.NodeID // the result of LastElected before the report
	TakesLead   bool       // the report begins a reign
	IsNewLeader bool       // it also changes the result of Leader, which the restart of a crashed leader does not
}

// New returns an empty Log. leadingRole is "" if the protocol has no leader.
func New(leadingRole string) *Log {
	return &Log{leadingRole: leadingRole, leader: sim.Nobody, firstFault: sim.Never}
}

// Wants selects changes of role, and faults. The step of a wall clock is left out, since clock synchronization causes it too.
func (*Log) Wants(k sim.Kind) bool {
	return k == sim.BadgeSet || k >= sim.Crashed && k != sim.WallStepped
}

// Observe records one event.
func (l *Log) Observe(e *sim.Event) {
	for int(e.Node) >= len(l.nodes) {
		l.nodes = append(l.nodes, node{})
	}
	if e.Kind == sim.BadgeSet {
		l.report(e.Node, e.Role, e.Time)
		return
	}
	l.firstFault = min(l.firstFault, e.Time)
	switch e.Kind {
	case sim.Crashed:
		l.hasCrash = true
		l.hasStop = true
		l.endReign(e.Node, e.Time)
		l.nodes[e.Node] = node{isDown: true} // a crash also ends a pause
	case sim.Recovered:
		l.nodes[e.Node].isDown = false
	case sim.Paused:
		l.hasStop = true
		l.nodes[e.Node].isPaused = true
		if r := l.reignOf(e.Node); r != nil {
			r.pauses = append(r.pauses, measure.Span{From: e.Time, To: sim.Never})
		}
	case sim.Resumed:
		l.nodes[e.Node].isPaused = false
		if r := l.reignOf(e.Node); r != nil && r.pauses != nil {
			r.pauses[len(r.pauses)-1].To = e.Time
		}
	case sim.CutMade:
		l.hasStop = true
		l.cuts = append(l.cuts, sim.Cut{Name: e.Text, From: slices.Clone(e.Cut.From), To: slices.Clone(e.Cut.To), OneWay: e.Cut.OneWay})
	case sim.CutHealed:
		l.cuts = slices.DeleteFunc(l.cuts, func(c sim.Cut) bool { return c.Name == e.Text })
	}
}

func (l *Log) report(id sim.NodeID, role string, now sim.Time) {
	n := &l.nodes[id]
	leads := l.isLeading(role)
	l.change = Change{FormerRole: n.role, Predecessor: l.LastElected(now), TakesLead: leads && role != n.role}
	switch {
	case l.change.TakesLead:
		l.change.IsNewLeader = id != l.leader
		l.leader = id
		l.beginReign(id, now)
	case !leads:
		l.endReign(id, now)
		if id == l.leader {
			l.leader = sim.Nobody
		}
	}
	n.role = role
}

func (l *Log) isLeading(role string) bool { return role != "" && role == l.leadingRole }

func (l *Log) beginReign(id sim.NodeID, now sim.Time) {
	r := reign{Span: measure.Span{From: now, To: sim.Never}, node: id}
	if l.GroupOf != nil {
		r.group = l.GroupOf(id)
	}
	l.nodes[id].reign = len(l.reigns)
	l.reigns = append(l.reigns, r)
}

func (l *Log) endReign(id sim.NodeID, now sim.Time) {
	if r := l.reignOf(id); r != nil {
		r.To = now
	}
}

// reignOf returns the current reign of a node, or nil.
func (l *Log) reignOf(id sim.NodeID) *reign {
	if n := l.nodes[id]; l.isLeading(n.role) {
		return &l.reigns[n.reign]
	}
	return nil
}
