package fault

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"lightcone/sim"
)

// Interval is a period from From until To during which a node is down. To is sim.Never if the node has not come back.
type Interval struct {
	Node     sim.NodeID
	From, To sim.Time
}

func (v Interval) String() string {
	if v.To == sim.Never {
		return fmt.Sprintf("%v down from %v", v.Node, v.From)
	}
	return fmt.Sprintf("%v down from %v to %v", v.Node, v.From, v.To)
}

// Intervals lists node outages, sorted by From and then by node. One node's intervals do not overlap, but may touch.
type Intervals []Interval

// Validate reports every problem with the intervals, for a world with the given number of nodes. If nodes is 0, any
// node is accepted.
func (v Intervals) Validate(nodes int) error {
	var errs []error
	last := make(map[sim.NodeID]int) // the index of each node's latest interval
	for i, a := range v {
		bad := func(format string, args ...any) {
			errs = append(errs, fmt.Errorf("fault: Intervals[%d].%s", i, fmt.Sprintf(format, args...)))
		}
		if a.Node < 0 || nodes > 0 && int(a.Node) >= nodes {
			bad("Node is %v, want %s", a.Node, formatNodeRange(nodes))
		}
		if a.From < 0 {
			bad("From is %v, want 0 or later", a.From)
		}
		if a.To <= a.From {
			bad("To is %v, want later than From, %v", a.To, a.From)
		}
		if i > 0 && compareIntervals(v[i-1], a) > 0 {
			bad("From is %v of %v, want no earlier than %v of %v before it", a.From, a.Node, v[i-1].From, v[i-1].Node)
		}
		if k, ok := last[a.Node]; ok && a.From < v[k].To {
			bad("From is %v, want no earlier than the end of Intervals[%d] of %v, %v", a.From, k, a.Node, v[k].To)
		}
		last[a.Node] = i
	}
	return errors.Join(errs...)
}

// formatNodeRange describes the valid nodes for an error message. If nodes is 0, there is no upper limit.
func formatNodeRange(nodes int) string {
	if nodes == 0 {
		return "n0 or more"
	}
	return fmt.Sprintf("n0 to n%d", nodes-1)
}

// compareIntervals compares intervals by start time and then by node.
func compareIntervals(a, b Interval) int {
	return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.Node, b.Node))
}

// sorted returns the intervals sorted, without empty ones.
func (v Intervals) sorted() Intervals {
	v = slices.DeleteFunc(v, func(a Interval) bool { return a.From == a.To })
	slices.SortStableFunc(v, compareIntervals)
	return v
}

// Of returns the periods during which a node is down.
func (v Intervals) Of(node sim.NodeID) Spans {
	var spans Spans
	for _, a := range v {
		if a.Node == node {
			spans = append(spans, Span{From: a.From, To: a.To})
		}
	}
	return spans
}

// Down returns a node's exact total downtime before until.
func (v Intervals) Down(node sim.NodeID, until sim.Time) time.Duration {
	return v.Of(node).Clip(0, until).Total()
}

// Outages returns the periods before until during which a system is down. The function works reports whether the system
// is operational with a given set of nodes up. Its argument has one entry per node and must not be retained.
func (v Intervals) Outages(nodes int, until sim.Time, works func(up []bool) bool) Spans {
	up := make([]bool, nodes)
	for i := range up {
		up[i] = true
	}
	var outages Spans
	isWorking := works(up)
	since := sim.Time(0) // when isWorking was last evaluated
	changes := v.changes()
	for i, c := range changes {
		if c.at >= until {
			break
		}
		if int(c.node) < nodes {
			up[c.node] = c.up
		}
		if i+1 < len(changes) && changes[i+1].at == c.at {
			continue // apply all changes of one instant before evaluating the system
		}
		if !isWorking {
			outages = outages.append(Span{From: since, To: c.at})
		}
		since = c.at
		isWorking = works(up)
	}
	if !isWorking && since < until {
		outages = outages.append(Span{From: since, To: until})
	}
	return slices.DeleteFunc(outages, func(s Span) bool { return s.From == s.To })
}

// change is a node going down or coming up.
type change struct {
	at   sim.Time
	node sim.NodeID
	up   bool
}

// changes returns all changes in time order. At equal times, recoveries come first, so that a node whose intervals
// touch stays down.
func (v Intervals) changes() []change {
	list := make([]change, 0, 2*len(v))
	for _, a := range v {
		list = append(list, change{at: a.From, node: a.Node, up: false})
		if a.To != sim.Never {
			list = append(list, change{at: a.To, node: a.Node, up: true})
		}
	}
	slices.SortStableFunc(list, func(a, b change) int {
		if a.at == b.at && a.up != b.up {
			if a.up {
				return -1
			}
			return 1
		}
		return cmp.Compare(a.at, b.at)
	})
	return list
}
