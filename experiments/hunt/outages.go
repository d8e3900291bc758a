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

// outages returns each fault of a plan with what undoes it, in the order of their beginnings. fault.Merge makes a plan of them.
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

// begun returns how many of the outages begin before a time.
func begun(all []fault.Plan, t sim.Time) int {
	if i := slices.IndexFunc(all, func(o fault.Plan) bool { return o[0].Time >= t }); i >= 0 {
		return i
	}
	return len(all)
}

// before returns the entries before a time.
func before[P ~[]sim.At](p P, t sim.Time) P {
	return slices.DeleteFunc(slices.Clone(p), func(e sim.At) bool { return e.Time >= t })
}

// retimed returns the entries at other times, which must be in the same order.
func retimed[P ~[]sim.At](p P, at func(sim.Time) sim.Time) P {
	p = slices.Clone(p)
	for i := range p {
		p[i].Time = at(p[i].Time)
	}
	return p
}

// reworded returns an outage whose actions are said otherwise; nil if that makes no sense among so many nodes.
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

// renamed returns an outage that is healed by another name.
func renamed(o fault.Plan, nodes int, name string) fault.Plan {
	heal, ok := sim.Undo(o[0].Action).(sim.Heal)
	if !ok || heal.Name == "" {
		return o
	}
	return reworded(o, nodes, func(text string) string { return strings.Replace(text+" ", " "+heal.Name+" ", " "+name+" ", 1) })
}

var nodeNames = regexp.MustCompile(`[ {]n[0-9]+\b`)

// renumbered returns a plan for other nodes, of which there are so many. What befalls only sim.Nobody is left out.
func renumbered(p fault.Plan, nodes int, to func(sim.NodeID) sim.NodeID) fault.Plan {
	all := outages(p)
	for i := range all {
		all[i] = reworded(all[i], nodes, func(text string) string {
			return nodeNames.ReplaceAllStringFunc(text, func(name string) string {
				id, _ := strconv.Atoi(name[2:]) // digits
				if other := to(sim.NodeID(id)); other != sim.Nobody {
					return name[:1] + other.String()
				}
				return name[:1]
			})
		})
	}
	return fault.Merge(all...)
}

// strikes reports whether an outage is about one node in particular.
func strikes(o fault.Plan, id sim.NodeID) bool {
	if cut, ok := o[0].Action.(sim.Cut); ok {
		return slices.Contains(cut.From, id) && len(cut.From) <= len(cut.To) || slices.Contains(cut.To, id) && len(cut.To) <= len(cut.From)
	}
	node, ok := sim.Subject(o[0].Action)
	return ok && node == id
}
