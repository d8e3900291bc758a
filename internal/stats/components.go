package stats

import "slices"

// Components returns the strongly connected components of a graph (Tarjan 1972, without recursion). out has the edges that
// leave each vertex, and target returns the vertex that an edge leads to.
func Components[Edge any](out [][]Edge, target func(Edge) int) [][]int {
	n := len(out)
	var (
		list  [][]int
		stack []int             // visited but not yet in a component
		met   = make([]int, n)  // visit time, from 1
		low   = make([]int, n)  // earliest reachable vertex on the stack
		next  = make([]int, n)  // the next edge to follow
		held  = make([]bool, n) // on the stack
		path  []int             // the current depth-first path
		clock int
	)
	enter := func(v int) {
		clock++
		met[v] = clock
		low[v] = clock
		held[v] = true
		stack = append(stack, v)
		path = append(path, v)
	}
	for root := range n {
		if met[root] > 0 {
			continue
		}
		enter(root)
		for len(path) > 0 {
			v := path[len(path)-1]
			if next[v] < len(out[v]) {
				to := target(out[v][next[v]])
				next[v]++
				if met[to] == 0 {
					enter(to)
				} else if held[to] {
					low[v] = min(low[v], met[to])
				}
				continue
			}
			path = path[:len(path)-1]
			if len(path) > 0 {
				parent := path[len(path)-1]
				low[parent] = min(low[parent], low[v])
			}
			if low[v] == met[v] {
				first := len(stack) - 1
				for stack[first] != v {
					first--
				}
				for _, member := range stack[first:] {
					held[member] = false
				}
				list = append(list, slices.Clone(stack[first:]))
				stack = stack[:first]
			}
		}
	}
	return list
}
