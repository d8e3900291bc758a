package hunt

import (
	"slices"

	"lightcone/internal/input/actions"
	"lightcone/internal/search"
	"lightcone/models/fault"
	"lightcone/sim"
)

// changed returns a copy of an outage (a fault and its repair) in which a function has changed each action. It returns nil if
// the function does, or if the result is invalid for the given number of nodes.
func changed(o sim.Schedule, nodes int, change func(sim.Action) sim.Action) sim.Schedule {
	o = slices.Clone(o)
	for i := range o {
		if o[i].Action = change(o[i].Action); o[i].Action == nil {
			return nil
		}
	}
	if fault.Plan(o).Validate(nodes) != nil {
		return nil
	}
	return o
}

// renamed gives a new name to a fault that is healed by name, such as a partition, and to its heal. Other faults are
// returned unchanged.
func renamed(o sim.Schedule, nodes int, name string) sim.Schedule {
	heal, ok := sim.Undo(o[0].Action).(sim.Heal)
	if !ok || heal.Name == "" {
		return o
	}
	return changed(o, nodes, func(a sim.Action) sim.Action {
		return actions.Renamed(a, func(string) string { return name })
	})
}

// renumbered returns a plan with its nodes mapped by the function to, for a cluster of the given size. It drops faults
// that affect only nodes mapped to sim.Nobody.
func renumbered(p sim.Schedule, nodes int, to renumbering) sim.Schedule {
	all := search.Outages(p)
	for i := range all {
		all[i] = changed(all[i], nodes, to.action)
	}
	return search.Merge(all...)
}

// A renumbering maps each node to another, or to sim.Nobody.
type renumbering func(sim.NodeID) sim.NodeID

// action returns an action on the renumbered nodes, or nil if it has lost its target.
func (to renumbering) action(a sim.Action) sim.Action {
	byRole, ok := a.(fault.ByRole)
	if !ok {
		return actions.Renumbered(a, to)
	}
	template, roles := actions.Parse(byRole.Text)
	template = actions.Renumbered(template, func(id sim.NodeID) sim.NodeID {
		if fault.IsRole(id) {
			return id
		}
		return to(id)
	})
	if template == nil {
		return nil
	}
	byRole.Text = fault.Named(template, roles).String()
	return byRole
}

// targets reports whether an outage is aimed at the given node. For a partition, the node must be on the smaller side.
func targets(o sim.Schedule, id sim.NodeID) bool {
	if cut, ok := o[0].Action.(sim.Cut); ok {
		return slices.Contains(cut.From, id) && len(cut.From) <= len(cut.To) || slices.Contains(cut.To, id) && len(cut.To) <= len(cut.From)
	}
	node, ok := sim.Subject(o[0].Action)
	return ok && node == id
}
