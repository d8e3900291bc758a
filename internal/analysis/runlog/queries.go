package runlog

import (
	"cmp"
	"slices"
	"sort"

	"lightcone/sim"
	"lightcone/sim/measure"
)

// stateOf returns the state of a node, which is the zero value until the node has an event.
func (l *Log) stateOf(id sim.NodeID) node {
	if id < 0 || int(id) >= len(l.nodes) {
		return node{}
	}
	return l.nodes[id]
}

// Role returns the role that a node has now. It is "" from a crash until the node reports a role again.
func (l *Log) Role(id sim.NodeID) string { return l.stateOf(id).role }

// IsDown reports whether a node has crashed and not restarted.
func (l *Log) IsDown(id sim.NodeID) bool { return l.stateOf(id).isDown }

// IsStopped reports whether a node is down or paused.
func (l *Log) IsStopped(id sim.NodeID) bool { return l.IsDown(id) || l.stateOf(id).isPaused }

// Cuts returns the partitions that are in force. The next event may change the slice.
func (l *Log) Cuts() []sim.Cut { return l.cuts }

// FirstFault returns the time of the first fault of any kind, or sim.Never.
func (l *Log) FirstFault() sim.Time { return l.firstFault }

// HasCrash reports whether any node has crashed so far.
func (l *Log) HasCrash() bool { return l.hasCrash }

// HasStop reports whether a crash, a pause or a partition has stopped any node or link so far.
func (l *Log) HasStop() bool { return l.hasStop }

// LastChange describes the latest BadgeSet event.
func (l *Log) LastChange() Change { return l.change }

// Leader returns the node that took the leading role last, or sim.Nobody if that node has since reported another role. It still
// names a leader that has crashed, so that an observer of the crash can tell whom it hit.
func (l *Log) Leader() sim.NodeID { return l.leader }

// Leading returns for each of some nodes the periods in which it has claimed the leading role.
func (l *Log) Leading(nodes int) [][]measure.Span {
	periods := make([][]measure.Span, nodes)
	for _, r := range l.reigns {
		periods[r.node] = append(periods[r.node], r.Span)
	}
	return periods
}

// LastElected returns the node that had taken the leading role last by a time, or sim.Nobody. A former leader that is cut off may
// still claim the role then.
func (l *Log) LastElected(by sim.Time) sim.NodeID {
	later := len(l.reigns)
	if later > 0 && l.reigns[later-1].From > by { // every change of a status asks about the present
		later = sort.Search(len(l.reigns), func(i int) bool { return l.reigns[i].From > by })
	}
	if later == 0 {
		return sim.Nobody
	}
	return l.reigns[later-1].node
}

// Leads reports whether a node had the leading role after all events of a time, whether or not it had a successor.
func (l *Log) Leads(id sim.NodeID, at sim.Time) bool {
	return slices.ContainsFunc(l.reigns, func(r reign) bool { return r.node == id && r.From <= at && at < r.To })
}

// Takeover is a change of the result of [Log.LastElected].
type Takeover struct {
	Node sim.NodeID
	At   sim.Time
}

// Takeovers returns all takeovers in order, starting with the first election.
func (l *Log) Takeovers() (list []Takeover) {
	for i, r := range l.reigns {
		if i == 0 || r.node != l.reigns[i-1].node {
			list = append(list, Takeover{r.node, r.From})
		}
	}
	return list
}

// A turn is a time at which a leader begins or ceases to act.
type turn struct {
	at    sim.Time
	group int
	by    int // 1 or -1
}

// LongestOverlap returns the first of the longest spans in which several running nodes of one group had the leading role. It is
// empty if there was none. end is the end of the run.
func (l *Log) LongestOverlap(end sim.Time) (longest measure.Span) {
	acting := map[int]int{}     // by group
	since := map[int]sim.Time{} // by group: when acting last rose above 1
	for _, t := range l.turns(end) {
		if acting[t.group] < 2 {
			since[t.group] = t.at
		}
		if overlap := (measure.Span{From: since[t.group], To: t.at}); overlap.Length() > longest.Length() {
			longest = overlap
		}
		acting[t.group] += t.by
	}
	return longest
}

// turns returns the turns up to the end of the run, in order. A leader that yields at the instant at which another begins comes
// second, so that an overlap continues if only its members change.
func (l *Log) turns(end sim.Time) (list []turn) {
	add := func(group int, from, to sim.Time) {
		if to = min(to, end); from < to {
			list = append(list, turn{from, group, 1}, turn{to, group, -1})
		}
	}
	for _, r := range l.reigns {
		from := r.From
		for _, pause := range r.pauses {
			add(r.group, from, pause.From)
			from = pause.To
		}
		add(r.group, from, r.To)
	}
	slices.SortStableFunc(list, func(a, b turn) int { return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(b.by, a.by)) })
	return list
}
