package adversary

import (
	"cmp"
	"reflect"
	"slices"

	"lightcone/sim"
)

// makesFaulty returns the node that counts toward Model.MaxFaulty because of an action, if there is one.
func (g *Guard) makesFaulty(a sim.Action) (sim.NodeID, bool) {
	m := g.model
	if m.MaxFaulty == 0 && !m.Also.Has(LostDisks|CorruptDisks|Lies|Omissions|LastingFaults) { // nothing reads the count
		return sim.Nobody, false
	}
	switch kind := engineActions[reflect.TypeOf(a)]; {
	case kind == nil:
	case kind.LosesData,
		kind.Impairs == sim.Lying,
		kind.Impairs == sim.Omitting && m.Also.Has(Omissions):
		return sim.Subject(a)
	case kind.Class == sim.ClassCrash && m.CrashesAreFaulty:
		id, ok := sim.Subject(a)
		return id, ok && !m.isClient(id)
	}
	return sim.Nobody, false
}

// maxOwnFaulty returns how many nodes the adversary may make faulty.
func (m *Model) maxOwnFaulty() int { return cmp.Or(m.MaxFaulty, 1) }

// mayMakeFaulty reports whether the adversary may make a node faulty. The nodes that the test's own faults have made faulty
// count too, since the protocol must tolerate all of them together.
func (g *Guard) mayMakeFaulty(id sim.NodeID) bool {
	return !slices.Contains(g.model.NeverCrash, id) && fits(g.faulty, id, g.model.maxOwnFaulty())
}

// fits reports whether a node is among the first few of a list, or can be.
func fits(list []sim.NodeID, id sim.NodeID, most int) bool {
	return len(list) < most || slices.Contains(list[:most], id)
}

// faultyTarget returns the server to make faulty: the target of a move if the model allows that, and otherwise another.
func (a *attack) faultyTarget(target sim.NodeID) sim.NodeID {
	candidates := a.servers
	if scope := a.model.Scope; scope != nil {
		candidates = scope.Faulty
	}
	if a.style.Minority != nil { // the majority must stay healthy
		candidates = a.style.Minority
	}
	allowed := slices.DeleteFunc(slices.Clone(candidates), func(id sim.NodeID) bool { return !a.guard.mayMakeFaulty(id) })
	switch {
	case len(allowed) == 0:
		return sim.Nobody
	case slices.Contains(allowed, target):
		return target
	}
	return pick(&a.rand, allowed)
}

// makeFaulty plans a move that counts toward Model.MaxFaulty.
func (a *attack) makeFaulty(c *sim.Control, m move, target sim.NodeID) {
	r := &a.rand
	id := a.faultyTarget(target)
	if id == sim.Nobody {
		return
	}
	downtime := durationBetween(r, a.style.Noise.Latency, a.style.phase)
	switch m {
	case loseDisk:
		a.crashFor(c, sim.LoseDisk{Node: id}, downtime)
	case corrupt:
		a.corrupt(c, id)
		if r.Bool(0.8) { // most protocols read their disk only when they start
			a.crashFor(c, sim.Crash{Node: id}, downtime)
		}
	case lie:
		a.replaceBehavior(c, id, sim.Lie{Name: a.newName(), Node: id, How: pick(r, a.liars)})
	case omit:
		a.replaceBehavior(c, id, a.omission(id, a.besides(id)))
	}
}

// replaceBehavior plans a lie or an omission in place of a node's previous one. Sometimes the node behaves correctly instead.
func (a *attack) replaceBehavior(c *sim.Control, id sim.NodeID, action sim.Action) {
	if old := a.behaviors[id]; old != nil {
		a.inject(c, sim.Undo(old))
		a.behaviors[id] = nil
		if a.rand.Bool(0.3) {
			return
		}
	}
	a.behaviors[id] = action
	a.inject(c, action)
}

func (a *attack) omission(id sim.NodeID, others []sim.NodeID) sim.Action {
	r := &a.rand
	peers := sample(r, others, 0.5) // none means all
	share := pick(r, []float64{0.3, 1})
	if r.Bool(0.5) {
		return sim.OmitSends{Name: a.newName(), Node: id, P: share, Peers: peers}
	}
	return sim.OmitReceives{Name: a.newName(), Node: id, P: share, Peers: peers}
}
