package transactions

import (
	"fmt"
	"slices"
	"strings"
)

// graph is a list of edges between transactions: either wait-for edges or dependencies.
type graph []edge

type edge struct {
	from, to Txn
	why      string
	key      byte // of a dependency
}

// cycle returns the edges of some cycle in their order, or nil.
func (g graph) cycle() graph {
	seen := map[Txn]bool{}
	for _, e := range g {
		if cycle := g.search(e.from, nil, seen); cycle != nil {
			return cycle
		}
	}
	return nil
}

func (g graph) search(t Txn, path graph, seen map[Txn]bool) graph {
	if i := slices.IndexFunc(path, func(e edge) bool { return e.from == t }); i >= 0 {
		return path[i:]
	}
	if seen[t] {
		return nil
	}
	seen[t] = true
	for _, e := range g {
		if e.from == t && e.to != t {
			if cycle := g.search(e.to, append(path, e), seen); cycle != nil {
				return cycle
			}
		}
	}
	return nil
}

func (g graph) String() string {
	var edges []string
	for _, e := range g {
		edges = append(edges, fmt.Sprint(e.from, " ", e.why, " ", e.to))
	}
	return strings.Join(edges, ", ")
}
