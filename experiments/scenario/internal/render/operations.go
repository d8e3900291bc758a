package render

import (
	"cmp"
	"slices"
	"sort"

	"lightcone/internal/search/typenames"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/trace"
)

// Clients describes how to find and name a run's clients in its trace.
type Clients struct {
	Nodes    int                 // all nodes, including clients
	Programs bool                // the clients are programs
	Named    func(string) string // replaces the clients' numbers in a text with their names
}

// focusMarks is the maximum number of operations that the diagram of a failure highlights.
const focusMarks = 8

// Marks returns marks that highlight each operation's request and response in the space-time diagram. The first
// mark is for the operation that ended last, which exposes the violation and carries the caption.
func (c Clients) Marks(t *trace.Trace, ops check.History, sentence string) []trace.Mark {
	ops = slices.Clone(ops)
	sort.SliceStable(ops, func(i, j int) bool { return lastKnown(&ops[i]) > lastKnown(&ops[j]) })
	var marks []trace.Mark
	for i := range ops[:min(len(ops), focusMarks)] {
		caption := sentence
		if i > 0 {
			caption = c.Named(ops[i].Label())
		}
		node := sim.NodeID(ops[i].Client % c.Nodes)
		if ids := c.notesAt(t, node, ops[i].Invoke, ops[i].Return); len(ids) > 0 {
			marks = append(marks, trace.Mark{Events: ids, Caption: trace.Caption(caption)})
		}
	}
	return marks
}

// lastKnown returns the time at which an operation returned or, if it never did, started.
func lastKnown(o *check.Operation) sim.Time {
	if o.Return == sim.Never {
		return o.Invoke
	}
	return o.Return
}

// notesAt returns the IDs of the client's trace notes for the start and end of an operation. A program makes no such
// notes, so its first events at those times stand in for them.
func (c Clients) notesAt(t *trace.Trace, node sim.NodeID, invoked, returned sim.Time) (ids []uint64) {
	events := t.Whole()
	for n, at := range [...]sim.Time{invoked, returned} {
		i, _ := slices.BinarySearchFunc(events, at, func(e trace.Event, t sim.Time) int { return cmp.Compare(e.Time, t) })
		for ; i < len(events) && events[i].Time == at; i++ {
			e := &events[i]
			isNote := e.Kind == sim.Note && e.Value.Type == [...]string{typenames.Invoked, typenames.Returned}[n]
			if e.Node == node && (isNote || c.Programs) {
				ids = append(ids, e.ID)
				break
			}
		}
	}
	return ids
}

// Span returns the time from the first invocation to the last known event of the operations.
func Span(ops check.History) (from, to sim.Time) {
	from = ops[0].Invoke
	for i := range ops {
		to = max(to, lastKnown(&ops[i]))
	}
	return from, to
}
