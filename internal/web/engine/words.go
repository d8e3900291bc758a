package engine

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/input/document"
	"lightcone/internal/text/faultwords"
	"lightcone/internal/web/engine/internal/overview"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/trace"
)

// roughly formats a time with four digits, in the unit that the diagram uses.
func roughly(t sim.Time) string { return overview.Roughly(t) }

// faultClause describes a fault or a repair in the past tense. It returns "" for any other event.
func faultClause(e *sim.Event) string { return faultwords.Teller{Past: true}.Event(e) }

// toldFault is a fault or a repair, and its clause.
type toldFault struct {
	kind   sim.Kind
	node   sim.NodeID
	clause string
}

// stopsOrStarts reports whether the fault or repair decides whether its node runs.
func (f toldFault) stopsOrStarts() bool {
	return f.kind == sim.Crashed || f.kind == sim.Recovered || f.kind == sim.Paused || f.kind == sim.Resumed
}

// undoes reports whether a fault or a repair makes an earlier one of the same instant not worth telling.
func (f toldFault) undoes(earlier toldFault) bool {
	sameNode := f.node == earlier.node && f.stopsOrStarts() && earlier.stopsOrStarts()
	return sameNode || f.clause == earlier.clause || f.kind == sim.CutMade && earlier.kind == sim.CutHealed
}

// jointClause describes the faults and repairs of one instant. Nodes to which the same thing happened share a clause.
func jointClause(faults []toldFault) string {
	const limit = 3
	nodes := map[sim.Kind][]sim.NodeID{}
	for _, f := range faults {
		nodes[f.kind] = append(nodes[f.kind], f.node)
	}
	var clauses []string
	for _, f := range faults {
		switch all := nodes[f.kind]; {
		case !f.stopsOrStarts() || len(all) == 1:
			clauses = append(clauses, f.clause)
		case f.node == all[0]:
			together := faultwords.Teller{Past: true, Plural: true, Names: func(sim.NodeID) string { return declare.NodeList(all) }}
			clauses = append(clauses, together.Event(&sim.Event{Kind: f.kind}))
		}
	}
	if len(clauses) > limit {
		clauses = append(clauses[:limit-1], fmt.Sprintf("%d more faults began or ended", len(clauses)-limit+1))
	}
	return strings.Join(clauses, ", and ")
}

// rewordFaults replaces the syntax of faults in a trace with sentences, which the diagram then shows.
func rewordFaults(t *trace.Trace) {
	t.Events = slices.DeleteFunc(t.Events, func(e trace.Event) bool { return faultwords.Announces(e.Action()) })
	var teller faultwords.Teller
	var active impairments
	for i := range t.Events {
		if e := &t.Events[i]; e.Kind == sim.Custom {
			ending := active.follow(teller, e.Node, e.Impairment, e.Action)
			e.Text = cmp.Or(ending, teller.Clause(e.Node, e.Action(), e.Text, e.Impairment))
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
