// Package answer reads the answer to an exercise from the trace of a given execution, or removes it for an exam.
package answer

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/exercise/given"
	"lightcone/internal/exercise/given/raftlogs"
	"lightcone/internal/text/prose"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// maxPairs is the most concurrent pairs that a sentence lists. The table has all of them.
const maxPairs = 40

// Answer is the result of a given execution, or of given logs. It has no sentences for any other run.
type Answer struct {
	Heading   string
	Columns   []string
	Rows      [][]string // the events that happened, node by node, or the servers
	Sentences []string
}

// stamped is an event that happened.
type stamped struct {
	given.Stamped
	node sim.NodeID
	past []int // for each node, how many of its events happened before this one or are this one
}

// Of returns the answer for a run, given its trace, which may be nil, its protocol's parameters and its faults.
func Of(t *trace.Trace, params any, faults []sim.At) Answer {
	if q := raftlogs.Of(params, faults...); q != nil {
		return ofLogs(q, t)
	}
	a := ofExecution(t, params)
	a.Heading = "The given execution"
	a.Columns = []string{"event", "node", "action", "timestamp", "concurrent with"}
	if given.KeysOf(params).IsMulticast {
		a.Columns = []string{"event", "node", "action", "vector", "outcome"}
	}
	return a
}

func ofExecution(t *trace.Trace, params any) Answer {
	if t == nil {
		return Answer{}
	}
	execution, _ := given.Compile(given.KeysOf(params), t.Header.Nodes) // the run has accepted the keys
	if execution == nil {
		return Answer{Sentences: snapshot(t)}
	}
	if h := &t.Header; h.Level == trace.Faults || h.LeftBefore > 0 || h.LeftAfter > 0 {
		return Answer{Sentences: []string{"The trace lacks some events, so their timestamps are not listed. Raise trace.events or trace.level."}}
	}
	events := stampedIn(t, execution)
	if given.KeysOf(params).IsMulticast {
		return ofMulticasts(t, execution, events)
	}
	var a Answer
	var pairs []string
	for i, e := range events {
		var concurrent []string
		for j, other := range events {
			if e.knows(other) || other.knows(e) {
				continue
			}
			concurrent = append(concurrent, other.Name())
			if i < j {
				pairs = append(pairs, e.Name()+"||"+other.Name())
			}
		}
		a.Rows = append(a.Rows, []string{e.Label, execution.Lane(e.node), action(execution.Named(e.Name())), e.Stamp, strings.Join(concurrent, " ")})
	}
	a.Sentences = append(differences(t, execution, events), pairSentence(pairs))
	a.Sentences = append(a.Sentences, cutSentences(execution, events)...)
	return a
}

// knows reports whether another event is this one, or happened before it.
func (e stamped) knows(other stamped) bool { return e.past[other.node] >= other.past[other.node] }

// stampedIn returns the events of a trace, node by node. It does not use trace.Order, in which a message that waits for a
// disk or a processor is sent after its event.
func stampedIn(t *trace.Trace, x *given.Execution) []stamped {
	byNode := make([][]stamped, t.Header.Nodes)
	pastOf := map[string][]int{}
	for i := range t.Events {
		note := &t.Events[i]
		if note.Value.Type != given.StampedType {
			continue
		}
		e := stamped{Stamped: given.ParseStamped(note.Value.Text), node: note.Node, past: make([]int, t.Header.Nodes)}
		earlier := byNode[e.node]
		if len(earlier) > 0 {
			copy(e.past, earlier[len(earlier)-1].past)
		}
		if send := x.Named(e.Name()).From; send != nil {
			for node, count := range pastOf[send.Name] {
				e.past[node] = max(e.past[node], count)
			}
		}
		e.past[e.node] = len(earlier) + 1
		pastOf[e.Name()] = e.past
		byNode[e.node] = append(earlier, e)
	}
	return slices.Concat(byNode...)
}

func action(e *given.Event) string {
	var parts, receives []string
	if e.From != nil {
		parts = append(parts, "receive from "+e.From.Name)
	}
	for _, receive := range e.Sends {
		receives = append(receives, receive.Name)
	}
	if len(receives) > 0 {
		parts = append(parts, "send to "+strings.Join(receives, " "))
	}
	if len(parts) == 0 {
		return "local"
	}
	return strings.Join(parts, ", ")
}

func pairSentence(pairs []string) string {
	switch {
	case len(pairs) == 0:
		return "No two events are concurrent."
	case len(pairs) > maxPairs:
		return fmt.Sprintf("%d concurrent pairs, which the table lists.", len(pairs))
	}
	return prose.Count(len(pairs), "concurrent pair") + ": " + strings.Join(pairs, ", ") + "."
}

// differences says how the run departed from the execution, so that nobody takes its timestamps for the exercise's.
func differences(t *trace.Trace, x *given.Execution, events []stamped) []string {
	var sentences, missing, repeated, early []string
	times := map[string]int{}
	for i, e := range events {
		times[e.Name()]++
		if times[e.Name()] == 2 {
			repeated = append(repeated, e.Name())
		}
		if i == 0 || events[i-1].node != e.node || times[e.Name()] > 1 {
			continue
		}
		before := x.Named(events[i-1].Name())
		if at := x.Named(e.Name()).At; at != given.ByNetwork && at < before.At {
			early = append(early, before.Name+" happened before "+e.Name())
		}
	}
	for _, e := range x.Events {
		if times[e.Name] == 0 {
			missing = append(missing, e.Name)
		}
	}
	if len(missing) > 0 {
		sentences = append(sentences, strings.Join(missing, ", ")+" did not happen")
	}
	if len(repeated) > 0 {
		sentences = append(sentences, strings.Join(repeated, ", ")+" happened more than once")
	}
	sentences = append(sentences, early...)
	for i := range t.Events {
		e := &t.Events[i]
		if e.Kind != sim.Recovered {
			continue
		}
		if restarted := x.Lane(e.Node) + " restarted"; !slices.Contains(sentences, restarted) { // which may reset its clock
			sentences = append(sentences, restarted)
		}
	}
	if len(sentences) == 0 {
		return nil
	}
	return []string{"The run differs from the given execution: " + strings.Join(sentences, "; ") + "."}
}

// snapshot returns a sentence for each node that finished its part of a snapshot of given transfers.
func snapshot(t *trace.Trace) []string {
	byNode := map[sim.NodeID][]string{}
	for i := range t.Events {
		if e := &t.Events[i]; e.Value.Type == given.RecordedType {
			byNode[e.Node] = append(byNode[e.Node], fmt.Sprintf("%v %s.", e.Node, e.Value.Text))
		}
	}
	var sentences []string
	for id := range sim.NodeID(t.Header.Nodes) {
		sentences = append(sentences, byNode[id]...)
	}
	return sentences
}

// Hidden returns a copy of a trace without the timestamps of its given events. Since they are gone from the data, no
// tooltip or export can give them away.
func Hidden(t *trace.Trace) *trace.Trace {
	hidden := &trace.Trace{Header: t.Header, Events: slices.Clone(t.Events)}
	for i := range hidden.Events {
		e := &hidden.Events[i]
		switch {
		case e.Value.Type == given.StampedType:
			e.Value = trace.Value{Type: given.StampedType, Text: given.ParseStamped(e.Value.Text).Label}
		case e.Value.Type == given.MessageType:
			e.Value = trace.Value{Type: given.MessageType, Text: "message"}
		case e.Kind == sim.Persist || e.Kind == sim.Durable || e.Kind == sim.WriteLost: // a durable clock writes its timestamps
			e.Value = trace.Value{}
		}
	}
	return hidden
}
