package findings

import (
	"slices"

	"lightcone/internal/services/model"
)

// graph is the call graph. Its vertices are services or endpoints, and its maps are keyed by vertex, including TheUsers.
// Edges are identified by their index in Record.Edges.
type graph struct {
	arcs    []arc // by edge
	out, in map[int][]int
	back    []bool      // by edge: the edge closes a cycle
	depth   map[int]int // length of the longest path to the vertex, ignoring back edges; 0 only for the users
	order   []int       // the vertices, by depth
}

// arc holds the vertices of an edge.
type arc struct{ from, to int }

// graphOf returns the call graph with a vertex for each service.
func graphOf(r *services.Record) graph {
	var arcs []arc
	for _, e := range r.Edges {
		arcs = append(arcs, arc{e.From, e.To})
	}
	return newGraph(len(r.System.Services), arcs)
}

// endpointGraphOf returns the call graph with a vertex for each endpoint. A service without endpoints has one vertex.
func endpointGraphOf(r *services.Record) graph {
	vertices := 0
	first := make([]int, len(r.System.Services))
	for s := range first {
		first[s] = vertices
		vertices += max(1, len(r.System.Services[s].Endpoints))
	}
	vertex := func(s int, name string) int {
		if s == services.TheUsers {
			return s
		}
		i := slices.IndexFunc(r.System.Services[s].Endpoints, func(e services.Endpoint) bool { return e.Name == name })
		return first[s] + max(0, i)
	}
	var arcs []arc
	for _, e := range r.Edges {
		arcs = append(arcs, arc{vertex(e.From, e.FromEndpoint), vertex(e.To, e.Call.Endpoint)})
	}
	return newGraph(vertices, arcs)
}

func newGraph(vertices int, arcs []arc) graph {
	g := graph{arcs: arcs, out: map[int][]int{}, in: map[int][]int{}, depth: map[int]int{}, back: make([]bool, len(arcs))}
	for e, a := range arcs {
		g.out[a.from] = append(g.out[a.from], e)
		g.in[a.to] = append(g.in[a.to], e)
	}
	for v := range vertices {
		g.depth[v] = 1
		g.order = append(g.order, v)
	}
	for _, v := range slices.Backward(g.search()) {
		for _, e := range g.out[v] {
			if to := arcs[e].to; !g.back[e] {
				g.depth[to] = max(g.depth[to], g.depth[v]+1)
			}
		}
	}
	slices.SortStableFunc(g.order, func(a, b int) int { return g.depth[a] - g.depth[b] })
	return g
}

// search marks the edges that close cycles, and returns the vertices with every callee before its callers.
func (g *graph) search() (finished []int) {
	seen, open := map[int]bool{}, map[int]bool{}
	var visit func(int)
	visit = func(v int) {
		if seen[v] {
			return
		}
		seen[v], open[v] = true, true
		for _, e := range g.out[v] {
			g.back[e] = open[g.arcs[e].to]
			visit(g.arcs[e].to)
		}
		open[v], finished = false, append(finished, v)
	}
	for v := services.TheUsers; v < len(g.order); v++ {
		visit(v)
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
