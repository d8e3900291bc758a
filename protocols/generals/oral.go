package generals

import (
	"slices"

	"lightcone/sim"
)

// onOral stores the first order that arrives along each path.
func (p *Process) onOral(from sim.NodeID, m Oral) {
	if p.cfg.Signed || !p.came(m.Path, from) {
		return
	}
	key := keyOf(m.Path)
	if _, ok := p.heard[key]; !ok {
		p.heard[key] = m.Order & 1
	}
}

// relay is step (2) of OM for all of this round's paths. The lieutenant acts as commander toward the generals that are
// not on the path, using the order that arrived along it, or retreat if none did.
func (p *Process) relay(env *sim.Env) {
	p.paths([]sim.NodeID{commander}, func(path []sim.NodeID) {
		mine := append(slices.Clone(path), p.id)
		for to := range p.others(path) {
			env.Send(to, Oral{mine, p.heard[keyOf(path)]})
		}
	})
}

// paths calls f for each of this round's paths to this lieutenant that starts with the given prefix.
func (p *Process) paths(path []sim.NodeID, f func([]sim.NodeID)) {
	if len(path) == p.round {
		f(path)
		return
	}
	for next := range p.others(path) {
		p.paths(append(slices.Clone(path), next), f)
	}
}

// result returns this lieutenant's result of OM(m-k), whose commander is the last of the k+1 generals on the path. This
// is step (3): the majority of that general's order and of the orders that this lieutenant concludes the others
// received from it.
func (p *Process) result(path []sim.NodeID) Order {
	if len(path) > p.cfg.M {
		return p.heard[keyOf(path)]
	}
	if attack, votes := p.tally(path); 2*attack > votes {
		return Attack
	}
	return Retreat
}

// tally counts the votes from which result takes the majority, and those among them that are for an attack.
func (p *Process) tally(path []sim.NodeID) (attack, votes int) {
	attack = int(p.heard[keyOf(path)])
	votes = 1
	for j := range p.others(path) {
		votes++
		attack += int(p.result(append(slices.Clone(path), j)))
	}
	return attack, votes
}

// keyOf converts a path to a map key.
func keyOf(path []sim.NodeID) string {
	key := make([]byte, len(path))
	for i, id := range path {
		key[i] = byte(id)
	}
	return string(key)
}
