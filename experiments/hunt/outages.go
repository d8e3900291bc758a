package hunt

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/shrink"
)

// outages splits a plan into outages, ordered by start time. An outage is a fault together with its repair. fault.Merge
// is the inverse.
func outages(p fault.Plan) (all []fault.Plan) {
	for _, places := range shrink.Outages(p) {
		one := make(fault.Plan, len(places))
		for i, k := range places {
			one[i] = p[k]
		}
		all = append(all, one)
	}
	return all
}

// begun returns the number of outages that start before t.
func begun(all []fault.Plan, t sim.Time) int {
	if i := slices.IndexFunc(all, func(o fault.Plan) bool { return o[0].Time >= t }); i >= 0 {
		return i
	}
	return len(all)
}

// before returns a copy of the entries that come before t.
func before[P ~[]sim.At](p P, t sim.Time) P {
	return slices.DeleteFunc(slices.Clone(p), func(e sim.At) bool { return e.Time >= t })
}

// retimed returns a copy of the entries with their times mapped by the function at, which must preserve their order.
func retimed[P ~[]sim.At](p P, at func(sim.Time) sim.Time) P {
	p = slices.Clone(p)
	for i := range p {
		p[i].Time = at(p[i].Time)
	}
	return p
}

// reworded returns a copy of an outage (a fault and its repair) in which the function say has rewritten the text of
// each action. It returns nil if the result is invalid for the given number of nodes.
func reworded(o fault.Plan, nodes int, say func(string) string) fault.Plan {
	o = slices.Clone(o)
	for i := range o {
		e, err := fault.ParseLine("0s " + say(o[i].Action.String()))
		if err != nil {
			return nil
		}
		o[i].Action = e.Action
	}
	if o.Validate(nodes) != nil {
		return nil
	}
	return o
}

// renamed gives a new name to a fault that is healed by name, such as a partition, and to its heal. Other faults are
// returned unchanged.
func renamed(o fault.Plan, nodes int, name string) fault.Plan {
	heal, ok := sim.Undo(o[0].Action).(sim.Heal)
	if !ok || heal.Name == "" {
		return o
	}
	return reworded(o, nodes, func(text string) string { return strings.Replace(text+" ", " "+heal.Name+" ", " "+name+" ", 1) })
}

var nodeNames = regexp.MustCompile(`[ {]n[0-9]+\b`)

// renumbered returns a plan with its nodes mapped by the function to, for a cluster of the given size. It drops faults
// that affect only nodes mapped to sim.Nobody.
func renumbered(p fault.Plan, nodes int, to func(sim.NodeID) sim.NodeID) fault.Plan {
	all := outages(p)
	for i := range all {
		all[i] = reworded(all[i], nodes, func(text string) string {
			return nodeNames.ReplaceAllStringFunc(text, func(name string) string {
				id, _ := strconv.Atoi(name[2:]) // the pattern allows only digits
				if other := to(sim.NodeID(id)); other != sim.Nobody {
					return name[:1] + other.String()
				}
				return name[:1]
			})
		})
	}
	return fault.Merge(all...)
}

// targets reports whether an outage is aimed at the given node. For a partition, the node must be on the smaller side.
func targets(o fault.Plan, id sim.NodeID) bool {
	if cut, ok := o[0].Action.(sim.Cut); ok {
		return slices.Contains(cut.From, id) && len(cut.From) <= len(cut.To) || slices.Contains(cut.To, id) && len(cut.To) <= len(cut.From)
	}
	node, ok := sim.Subject(o[0].Action)
	return ok && node == id
}
