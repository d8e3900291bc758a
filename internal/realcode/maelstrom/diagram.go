package maelstrom

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/realcode/maelstrom/internal/cluster"
	"lightcone/sim"
	"lightcone/sim/check/jepsen"
	"lightcone/sim/trace"
)

// fewOperations is the length of a history, without its final operations, up to which a diagram shows all of it.
const fewOperations = 4

// culprit returns the index of the operation that exposed a violation at the given time, or -1 if none ended then. If
// several did, it prefers the one that the text of the violation names.
func culprit(h jepsen.History, report *jepsen.Report) int {
	found := -1
	for i := range h {
		if h[i].Return == report.At && (found < 0 || strings.Contains(report.Detail, h[i].String())) {
			found = i
		}
	}
	return found
}

// staleResponses returns the stale responses of the services to the node of an operation, while it was in flight.
func staleResponses(c *cluster.Cluster, op *jepsen.Op) []cluster.StaleResponse {
	return slices.DeleteFunc(slices.Clone(c.Stale), func(s cluster.StaleResponse) bool {
		return s.To != op.Node || s.At < op.Invoke || s.At > op.Return
	})
}

// explainStale returns a line on the last stale response that may have misled the operation that exposed a violation,
// or "" if there is none.
func explainStale(c *cluster.Cluster, report *jepsen.Report) string {
	i := culprit(c.History, report)
	if i < 0 {
		return ""
	}
	stale := staleResponses(c, &c.History[i])
	if len(stale) == 0 {
		return ""
	}
	return "\n" + stale[len(stale)-1].String() + "."
}

// focus locates a violation in the diagram. It marks the response that exposed the violation and the stale responses
// behind it. In a short history, such as a minimized one, it also marks the other operations.
func focus(c *cluster.Cluster, report *jepsen.Report, end sim.Time) *trace.Focus {
	caption := report.Name + " is violated: " + report.Detail
	i := culprit(c.History, report)
	if i < 0 {
		return trace.Until(min(report.At, end), c.Nodes, caption)
	}
	op := &c.History[i]
	others := slices.DeleteFunc(slices.Clone(c.History), func(o jepsen.Op) bool {
		return o.Final || o.Index == op.Index || o.Invoke > op.Return
	})
	if len(others) > fewOperations {
		others = nil
	}
	from := op.Invoke
	if len(others) > 0 {
		from = min(from, others[0].Invoke)
	}
	return trace.During(from, op.Return, func(t *trace.Trace) []trace.Mark {
		var marks []trace.Mark
		mark := func(at sim.Time, caption string, matches func(*trace.Event) bool) {
			for k := range t.Events {
				if e := &t.Events[k]; e.Time == at && matches(e) {
					marks = append(marks, trace.Mark{Events: []uint64{e.ID}, Caption: trace.Caption(caption)})
					return
				}
			}
		}
		clients := sim.NodeID(c.Nodes)
		mark(op.Return-sim.Time(cluster.Overhead), caption, func(e *trace.Event) bool {
			return e.Kind == sim.Send && e.Node.String() == op.Node && e.To == clients
		})
		if len(marks) == 0 { // the operation timed out
			return trace.Until(op.Return, c.Nodes, caption).Marks(t)
		}
		for _, s := range staleResponses(c, op) {
			mark(s.At, s.String(), func(e *trace.Event) bool {
				return e.Kind == sim.Send && e.Node > clients && e.To.String() == s.To
			})
		}
		for _, o := range others {
			mark(o.Invoke, fmt.Sprint(&o), func(e *trace.Event) bool {
				return e.Kind == sim.Send && e.Node == clients && e.To.String() == o.Node
			})
		}
		return marks
	})
}
