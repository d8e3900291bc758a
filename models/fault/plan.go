package fault

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/sim"
)

// Plan lists every fault of a run in time order. It can be printed, parsed and edited. Times are absolute and cuts are
// healed by name, so removing one entry does not change the others.
type Plan []sim.At

// String returns the plan as text, with one entry per line. See [ParsePlan].
func (p Plan) String() string {
	var b strings.Builder
	for _, e := range p {
		b.WriteString(Line(e))
		b.WriteByte('\n')
	}
	return b.String()
}

// Line returns an entry as a line of text, such as "1.5s crash n2".
func Line(e sim.At) string { return fmt.Sprintf("%v %v", e.Time, e.Action) }

// MarshalText returns the plan as text.
func (p Plan) MarshalText() ([]byte, error) { return []byte(p.String()), nil }

// UnmarshalText parses the output of MarshalText.
func (p *Plan) UnmarshalText(text []byte) error {
	q, err := ParsePlan(string(text))
	if err == nil {
		*p = q
	}
	return err
}

// Schedule returns the plan as a fault for Config.Faults.
func (p Plan) Schedule() sim.Schedule { return sim.Schedule(p) }

// Validate reports every problem with the plan, for a world with the given number of nodes. A valid plan that uses only
// the actions of package sim round-trips through String and ParsePlan.
func (p Plan) Validate(nodes int) error {
	var errs []error
	for i, e := range p {
		q := problems{law: fmt.Sprintf("Plan[%d]", i)}
		if e.Time < 0 {
			q.add("Time is %v, want 0 or later", e.Time)
		}
		if i > 0 && e.Time < p[i-1].Time {
			q.add("Time is %v, want no earlier than the entry before it, at %v", e.Time, p[i-1].Time)
		}
		q.action("Action", e.Action, nodes)
		errs = append(errs, q.errs...)
	}
	return errors.Join(errs...)
}

// Merge combines several plans into one. At equal times, entries from earlier arguments come first.
func Merge(plans ...Plan) Plan {
	all := slices.Concat(plans...)
	slices.SortStableFunc(all, func(a, b sim.At) int { return cmp.Compare(a.Time, b.Time) })
	return all
}

// Down returns a node's total downtime from crashes before until. See [Plan.Intervals].
func (p Plan) Down(node sim.NodeID, until sim.Time) time.Duration {
	return p.Intervals(int(node)+1, until).Down(node, until)
}

// Intervals returns each node's downtime from the crashes and recoveries before until, in a form that [Trace] can
// replay. A crash inside a handler counts from when it is armed. A node that is still down at until has an open
// interval.
func (p Plan) Intervals(nodes int, until sim.Time) Intervals {
	var list Intervals
	x := newTracker(nodes, Budget{Of: Stopped})
	open := make(map[sim.NodeID]int) // the index in list of each node's open interval
	p.without(pauses).follow(x, until, func(node sim.NodeID, now sim.Time) {
		switch k, ok := open[node]; {
		case x.down[node] && !ok:
			open[node] = len(list)
			list = append(list, Interval{node, now, sim.Never})
		case !x.down[node] && ok:
			list[k].To = now
			delete(open, node)
		}
	})
	return list.inOrder()
}

// Troubles returns the periods during which each node has a fault of the given class, using the entries before until. A
// node's overlapping or adjacent faults form one interval.
func (p Plan) Troubles(nodes int, until sim.Time, of Trouble) Intervals {
	var list Intervals
	x := newTracker(nodes, Budget{Of: of})
	last := make(map[sim.NodeID]int)
	p.follow(x, until, func(node sim.NodeID, now sim.Time) {
		k, ok := last[node]
		switch ill := x.faults[node] > 0; {
		case !ill && ok:
			list[k].To = now
		case ill && ok && list[k].To == now:
			list[k].To = sim.Never
		case ill && (!ok || list[k].To < now):
			last[node] = len(list)
			list = append(list, Interval{node, now, sim.Never})
		}
	})
	return list.inOrder()
}

func pauses(a sim.Action) bool {
	_, ok := a.(sim.Pause)
	return ok
}

// without returns a copy of the plan that omits the actions that satisfy the predicate.
func (p Plan) without(some func(sim.Action) bool) Plan {
	return slices.DeleteFunc(slices.Clone(p), func(e sim.At) bool { return some(e.Action) })
}

// follow replays the entries before until, and calls turned for each node that an entry may have made faulty or
// healthy.
func (p Plan) follow(x *tracker, until sim.Time, turned func(node sim.NodeID, now sim.Time)) {
	for _, e := range p {
		if e.Time >= until {
			return
		}
		x.turned = x.turned[:0]
		x.apply(e)
		for _, node := range x.turned {
			turned(node, e.Time)
		}
	}
}
