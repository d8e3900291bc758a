package fault

import "lightcone/sim"

// injection is the fault that a generator injects on nodes.
type injection struct {
	kind    Kind
	effects int // for Midway: how many of a handler's effects, such as sends, precede the crash
	degree  Degree
}

// on returns the generator's k-th fault on a node.
func (x injection) on(w Window, node sim.NodeID, k int) sim.Action {
	return x.kind.action(node, w.population(node), w.faultName(node, k), x.effects, x.degree)
}

// onGroup returns the faults for several nodes that are hit by a common cause: one cut around all of them, or the same
// fault on each. There is no cut if the other side would be empty. tag goes into the faults' names, and must be unique
// within the generator, so that a heal ends no other fault.
func (x injection) onGroup(w Window, nodes []sim.NodeID, tag string) []sim.Action {
	if len(nodes) == 0 {
		return nil
	}
	name := w.Label + "." + tag
	if x.kind.isCut() {
		rest := allBut(w.Nodes, nodes...)
		if len(rest) == 0 {
			return nil
		}
		sides := Spec{From: nodes, To: rest}
		cut := x.kind.form().action(&arguments{Spec: sides, name: name})
		return []sim.Action{cut}
	}
	acts := make([]sim.Action, len(nodes))
	for i, node := range nodes {
		acts[i] = x.kind.action(node, w.Nodes, name+"."+node.String(), x.effects, x.degree)
	}
	return acts
}

// allBut returns all nodes except the given ones.
func allBut(nodes int, excluded ...sim.NodeID) []sim.NodeID {
	isExcluded := make([]bool, nodes)
	for _, id := range excluded {
		if !IsRole(id) {
			isExcluded[id] = true
		}
	}
	rest := make([]sim.NodeID, 0, nodes)
	for id := range sim.NodeID(nodes) {
		if !isExcluded[id] {
			rest = append(rest, id)
		}
	}
	return rest
}
