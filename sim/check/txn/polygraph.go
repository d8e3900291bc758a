package txn

import (
	"slices"
)

// polygraph searches for an order of the versions whose order the reads leave open (Papadimitriou 1979). Of two such
// versions of a key, one comes first, and its writer and readers then precede the other's writer.
//
// The search is lazy. A topological order of the graph proposes an order for all versions, and the search branches only
// on a pair of versions whose edges go against the topological order. After a cycle, it jumps back to the latest choice
// that the cycle uses.
type polygraph struct {
	*analysis
	orders []*topological // one for each shape that is forbidden
	work   int64          // the steps that are left

	chosen  map[pair]int32 // the depth of each choice on the current branch
	added   []int32        // the sources of the edges that those choices added
	pending []pair         // pairs that went against an order when they were last seen
	stale   []int32        // keys whose transactions have moved since the key was last examined
	isStale []bool
}

// pair says that one version of a key precedes another.
type pair struct{ earlier, later int32 }

func (p pair) reversed() pair { return pair{p.later, p.earlier} }

// refutation proves that some choices lead to a forbidden cycle. It is either a cycle, or a pair of versions with a
// refutation for each of their orders.
type refutation struct {
	cycle []step
	pair  pair
	cases [2]*refutation
	uses  []int32 // the depths of the choices that it relies on, in ascending order
}

// The default budget of the search, in steps. Each step examines one edge, version or state.
const (
	baseBudget           = 20_000_000
	budgetPerTransaction = 1000
)

// searchVersionOrders decides a history in which the inferred dependencies show no anomaly.
func (a *analysis) searchVersionOrders(budget int64) {
	// If read-write dependencies do not matter, or no read depends on the open orders, any topological order will do.
	if len(a.anomalies) > 0 || a.rules.cycles[dataOnly] < singleRW ||
		a.lists() && a.rules.cycles[dataOnly] == anyCycle && len(a.rules.searches(a)) == 1 ||
		!slices.ContainsFunc(a.keys, func(k key) bool { return len(k.unordered) > 1 }) {
		return
	}
	if budget <= 0 {
		budget = baseBudget + budgetPerTransaction*int64(len(a.txns))
	}
	searches := a.rules.searches(a)
	if i := slices.IndexFunc(searches, func(s search) bool { return s.shape == singleRW }); i >= 0 {
		// Ruling out G-nonadjacent is much faster, and is enough.
		stronger := slices.Clone(searches)
		stronger[i].shape = nonadjacent
		if proof, complete := a.solve(stronger, budget); proof == nil && complete {
			return
		}
	}
	proof, complete := a.solve(searches, budget)
	if proof != nil {
		a.foundRefutation(proof)
	} else if !complete {
		a.notes = append(a.notes, "the search for an order of the writes reached its budget, so this result rests on the inferred orders")
	}
}

// searches returns a search for each set of forbidden cycles that no other set includes.
func (r rules) searches(a *analysis) (all []search) {
	for o := range orders {
		if sh := r.cycles[o]; sh > noCycles && (o+1 == orders || sh > r.cycles[o+1]) {
			all = append(all, search{analysis: a, shape: sh, order: o})
		}
	}
	return all
}

// solve searches each connected component, and reports whether all searches ended within the budget.
func (a *analysis) solve(searches []search, budget int64) (proof *refutation, complete bool) {
	p := &polygraph{analysis: a, chosen: map[pair]int32{}, isStale: make([]bool, len(a.keys))}
	component, groups := a.components()
	for _, s := range searches {
		o := newTopological(s, component, &p.work)
		if o == nil {
			return nil, false
		}
		p.orders = append(p.orders, o)
	}
	complete = true
	for i, keys := range groups {
		share := budget
		if i < len(groups)-1 {
			share /= 2 // a hard component must not starve the others
		}
		p.work, p.pending, p.stale = share, nil, nil
		for _, k := range keys {
			p.touchKey(k)
		}
		if proof = p.branch(); proof != nil {
			return proof, true
		}
		complete, budget = complete && p.work >= 0, budget-share+p.work
	}
	return nil, complete
}

// components returns the connected component of each node, where the writers of a key are connected too. It also groups
// the keys with unordered versions by component, smallest group first.
func (a *analysis) components() (component []int32, groups [][]int32) {
	component = make([]int32, len(a.graph.out))
	for n := range component {
		component[n] = int32(n)
	}
	find := func(n int32) int32 {
		for component[n] != n {
			component[n] = component[component[n]]
			n = component[n]
		}
		return n
	}
	join := func(m, n int32) { m, n = find(m), find(n); component[max(m, n)] = min(m, n) }
	for n, edges := range a.graph.out {
		for _, e := range edges {
			join(int32(n), e.to)
		}
	}
	for _, k := range a.keys {
		for _, v := range k.unordered {
			join(a.installer(k.unordered[0]), a.installer(v))
		}
	}
	for n := range component {
		component[n] = find(int32(n))
	}
	group := map[int32]int{}
	for k := range a.keys {
		if versions := a.keys[k].unordered; len(versions) > 1 {
			c := component[a.installer(versions[0])]
			if _, ok := group[c]; !ok {
				group[c], groups = len(groups), append(groups, nil)
			}
			groups[group[c]] = append(groups[group[c]], int32(k))
		}
	}
	slices.SortStableFunc(groups, func(x, y []int32) int { return len(x) - len(y) })
	return component, groups
}

// branch returns a refutation of the current choices, or nil if they can be completed or the budget has run out. It
// leaves the graph as it was.
func (p *polygraph) branch() *refutation {
	conflict, ok := p.nextConflict()
	if !ok {
		return nil
	}
	depth, mark := int32(len(p.chosen)), len(p.added)
	r := &refutation{pair: conflict}
	for i, choice := range [...]pair{conflict, conflict.reversed()} {
		p.chosen[choice] = depth
		c := p.choose(choice)
		if c == nil {
			c = p.branch()
		}
		delete(p.chosen, choice)
		for _, from := range p.added[mark:] {
			p.graph.out[from] = p.graph.out[from][:len(p.graph.out[from])-1]
		}
		p.added = p.added[:mark]
		if c == nil || len(c.uses) == 0 || c.uses[len(c.uses)-1] != depth {
			return c // the other order would end the same way
		}
		r.cases[i], r.uses = c, append(r.uses, c.uses[:len(c.uses)-1]...)
	}
	slices.Sort(r.uses)
	r.uses = slices.Compact(r.uses)
	p.work -= int64(len(r.uses))
	p.pending = append(p.pending, conflict) // it is the most likely to fail again
	return r
}

// eachStep visits the dependencies that follow from a choice, until visit returns false. It reports whether it visited all.
func (p *polygraph) eachStep(c pair, visit func(step) bool) bool {
	e := edge{to: p.installer(c.later), kind: ww, earlier: c.earlier, version: c.later, assumed: true}
	p.work--
	if !visit(step{p.installer(c.earlier), e}) {
		return false
	}
	if p.lists() {
		return true // no transaction read an unordered append
	}
	for _, r := range p.readers[c.earlier] {
		p.work--
		if e.kind, e.read = rw, r.microOp; r.txn != e.to && !visit(step{r.txn, e}) {
			return false
		}
	}
	return true
}

// choose adds the dependencies that follow from a choice. It stops at the first that would close a cycle.
func (p *polygraph) choose(c pair) (r *refutation) {
	p.touchKey(p.versions[c.later].key)
	p.eachStep(c, func(s step) bool {
		for _, o := range p.orders {
			if cycle := o.admit(s, p.touch); cycle != nil {
				r = p.refute(cycle)
				return false
			}
		}
		p.graph.add(s.from, s.edge)
		p.added = append(p.added, s.from)
		return true
	})
	return r
}

func (p *polygraph) refute(cycle []step) *refutation {
	var uses []int32
	for _, s := range cycle {
		if s.assumed {
			uses = append(uses, p.chosen[pair{s.earlier, s.version}])
		}
	}
	p.work -= 8 * int64(len(cycle)) // this bounds the memory of a proof
	slices.Sort(uses)
	return &refutation{cycle: cycle, uses: slices.Compact(uses)}
}

// settled reports whether a choice is known to close no cycle.
func (p *polygraph) settled(c pair) bool {
	for _, o := range p.orders {
		if o.shape == singleRW {
			_, ok := p.chosen[c]
			return ok
		}
	}
	return p.eachStep(c, func(s step) bool {
		for _, o := range p.orders {
			if _, _, backward := o.span(&s); backward {
				return false
			}
		}
		return true
	})
}

// nextConflict returns a pair of versions that is settled in neither order, if there is one and the budget allows.
func (p *polygraph) nextConflict() (pair, bool) {
	for p.work >= 0 {
		if n := len(p.pending); n > 0 {
			c := p.pending[n-1]
			if p.pending = p.pending[:n-1]; !p.settled(c) && !p.settled(c.reversed()) {
				return c, true
			}
		} else if len(p.stale) > 0 {
			k := p.stale[0]
			p.stale, p.isStale[k] = p.stale[1:], false
			p.examine(p.keys[k].unordered)
		} else {
			break
		}
	}
	return pair{}, false
}

// examine sorts the versions of a key as their writers are sorted, and queues the neighbors that are not settled.
func (p *polygraph) examine(versions []int32) {
	position := p.orders[0].position
	slices.SortFunc(versions, func(v, w int32) int {
		return int(position[2*p.versions[v].writer] - position[2*p.versions[w].writer])
	})
	for i := len(versions) - 1; i > 0; i-- {
		if c := (pair{versions[i-1], versions[i]}); !p.settled(c) {
			p.pending = append(p.pending, c)
		}
	}
}

// touch marks the keys of a node that has moved.
func (p *polygraph) touch(node int32) {
	if int(node) < len(p.txns) {
		p.work -= int64(len(p.txns[node].micro))
		for _, m := range p.txns[node].micro {
			p.touchKey(m.key)
		}
	}
}

func (p *polygraph) touchKey(k int32) {
	if !p.isStale[k] && len(p.keys[k].unordered) > 1 {
		p.stale, p.isStale[k] = append(p.stale, k), true
	}
}
