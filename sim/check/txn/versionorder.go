package txn

import "slices"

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
	if a.holdsInRealTime(budget / 4) {
		return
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

// holdsInRealTime reports whether some order of the writes also respects real time, for a model that does not ask for
// that. Many databases provide such an order, and it is much easier to find because only concurrent writes are in doubt.
func (a *analysis) holdsInRealTime(budget int64) bool {
	if a.rules.cycles[realtimeOrder] != noCycles {
		return false
	}
	nodes := len(a.graph.out)
	a.addRealtimeOrder()
	proof, complete := a.solve([]search{{analysis: a, shape: max(a.rules.cycles[dataOnly], nonadjacent), order: realtimeOrder}}, budget)
	a.graph.out = a.graph.out[:nodes]
	a.graph.remove(func(e edge) bool { return e.kind == realtime })
	return proof == nil && complete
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
	p := &polygraph{analysis: a, chosen: map[pair]*choice{}, isStale: make([]bool, len(a.keys))}
	component, groups := a.components()
	for _, s := range searches {
		o := newTopological(s, component, &p.work)
		if o == nil {
			return nil, false
		}
		p.orders = append(p.orders, o)
	}
	defer a.graph.remove(func(e edge) bool { return e.assumed })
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
		if proof = p.run(); proof != nil {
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
