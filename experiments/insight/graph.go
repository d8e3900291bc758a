package insight

import (
	"slices"

	"lightcone/protocols/services"
)

// graph is the call graph. Its maps are keyed by service, including TheUsers. Edges are identified by their index in
// Record.Edges.
type graph struct {
	out, in map[int][]int
	back    []bool      // by edge: the edge closes a cycle
	depth   map[int]int // length of the longest path to the service, ignoring back edges; 0 only for the users
	order   []int       // the services, by depth
}

func graphOf(r *services.Record) graph {
	g := graph{out: map[int][]int{}, in: map[int][]int{}, depth: map[int]int{}, back: make([]bool, len(r.Edges))}
	for i, e := range r.Edges {
		g.out[e.From], g.in[e.To] = append(g.out[e.From], i), append(g.in[e.To], i)
	}
	for s := range r.System.Services {
		g.depth[s], g.order = 1, append(g.order, s)
	}
	for _, s := range slices.Backward(g.search(r)) {
		for _, e := range g.out[s] {
			if to := r.Edges[e].To; !g.back[e] {
				g.depth[to] = max(g.depth[to], g.depth[s]+1)
			}
		}
	}
	slices.SortStableFunc(g.order, func(a, b int) int { return g.depth[a] - g.depth[b] })
	return g
}

// search marks the edges that close cycles, and returns the services with every callee before its callers.
func (g *graph) search(r *services.Record) (finished []int) {
	seen, open := map[int]bool{}, map[int]bool{}
	var visit func(int)
	visit = func(s int) {
		if seen[s] {
			return
		}
		seen[s], open[s] = true, true
		for _, e := range g.out[s] {
			g.back[e] = open[r.Edges[e].To]
			visit(r.Edges[e].To)
		}
		open[s], finished = false, append(finished, s)
	}
	for s := services.TheUsers; s < len(r.System.Services); s++ {
		visit(s)
	}
	return finished
}

// along sums the calls, attempts and outcomes during p over the given edges of the call graph.
func along(p *period, edges []int) (sum services.EdgeCounts) {
	for _, e := range edges {
		c := &p.Edges[e]
		sum.Calls, sum.Attempts, sum.Retries, sum.Hedges = sum.Calls+c.Calls, sum.Attempts+c.Attempts, sum.Retries+c.Retries, sum.Hedges+c.Hedges
		for o := range c.Tried {
			sum.Tried[o] += c.Tried[o]
			sum.Ended[o] += c.Ended[o]
		}
	}
	return sum
}
