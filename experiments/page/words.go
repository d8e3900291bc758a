package page

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/experiments/document"
	"lightcone/experiments/page/internal/overview"
	"lightcone/internal/faultwords"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/trace"
)

// roughly formats a time with four digits, in the unit that the diagram uses.
func roughly(t sim.Time) string { return overview.Roughly(t) }

// nodeVerb says what a fault or a repair did to a node, or to several. It returns "" for other kinds of events.
func nodeVerb(kind sim.Kind, nodes int) string {
	switch {
	case kind == sim.Crashed:
		return "crashed"
	case kind == sim.Recovered:
		return "restarted"
	case kind == sim.Paused && nodes > 1:
		return "were paused"
	case kind == sim.Paused:
		return "was paused"
	case kind == sim.Resumed:
		return "resumed"
	}
	return ""
}

// faultClause describes a fault or a repair in the past tense. It returns "" for any other event.
func faultClause(e *sim.Event) string {
	if verb := nodeVerb(e.Kind, 1); verb != "" {
		return e.Node.String() + " " + verb
	}
	switch e.Kind {
	case sim.CutMade:
		if e.Cut.OneWay {
			return fmt.Sprintf("a partition blocked messages from %s to %s", declare.NodeList(e.Cut.From), declare.NodeList(e.Cut.To))
		}
		return fmt.Sprintf("a partition separated %s from %s", declare.NodeList(e.Cut.From), declare.NodeList(e.Cut.To))
	case sim.CutHealed:
		return "the partition healed"
	case sim.WallStepped:
		return fmt.Sprintf("the wall clock of %v jumped by %v", e.Node, roughly(sim.Time(e.Step)))
	case sim.Custom:
		return faultwords.Teller{Past: true}.Clause(e.Node, e.Action(), e.Text, e.Impairment)
	}
	return ""
}

// toldFault is a fault or a repair, and its clause.
type toldFault struct {
	kind   sim.Kind
	node   sim.NodeID
	clause string
}

// undoes reports whether a fault or a repair makes an earlier one of the same instant not worth telling.
func (f toldFault) undoes(earlier toldFault) bool {
	sameNode := f.node == earlier.node && nodeVerb(f.kind, 1) != "" && nodeVerb(earlier.kind, 1) != ""
	return sameNode || f.clause == earlier.clause || f.kind == sim.CutMade && earlier.kind == sim.CutHealed
}

// jointClause describes the faults and repairs of one instant. Nodes to which the same thing happened share a clause.
func jointClause(faults []toldFault) string {
	const most = 3
	nodes := map[sim.Kind][]sim.NodeID{}
	for _, f := range faults {
		nodes[f.kind] = append(nodes[f.kind], f.node)
	}
	var clauses []string
	for _, f := range faults {
		switch all := nodes[f.kind]; {
		case nodeVerb(f.kind, 1) == "":
			clauses = append(clauses, f.clause)
		case f.node == all[0]:
			clauses = append(clauses, declare.NodeList(all)+" "+nodeVerb(f.kind, len(all)))
		}
	}
	if len(clauses) > most {
		clauses = append(clauses[:most-1], fmt.Sprintf("%d more faults began or ended", len(clauses)-most+1))
	}
	return strings.Join(clauses, ", and ")
}

// rewordFaults replaces the syntax of faults in a trace with sentences, which the diagram then shows.
func rewordFaults(t *trace.Trace) {
	t.Events = slices.DeleteFunc(t.Events, func(e trace.Event) bool { return faultwords.Announces(e.Action()) })
	for i := range t.Events {
		if e := &t.Events[i]; e.Kind == sim.Custom {
			e.Text = faultwords.Teller{}.Clause(e.Node, e.Action(), e.Text, e.Impairment)
		}
	}
}

// operationName names an operation: "write x=A" or "read of x".
func operationName(op check.Op) string {
	switch op.Kind {
	case check.Get:
		return "read of " + document.Shorten(op.Key, shownRunes)
	case check.Put:
		return "write " + document.Shorten(op.Key+"="+op.Value, shownRunes)
	}
	return op.Kind.String() + " on " + document.Shorten(op.Key, shownRunes)
}

// readValue names what a read returned.
func readValue(r check.Result) string {
	if r.Value == "" {
		return "nothing"
	}
	return document.Shorten(r.Value, shownRunes)
}
