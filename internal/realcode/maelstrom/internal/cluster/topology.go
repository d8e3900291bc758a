package cluster

import "math"

// Topologies lists the names of the topologies that the broadcast workload can suggest to the nodes.
var Topologies = []string{"grid", "line", "total", "tree", "tree2", "tree3", "tree4"}

// neighbors returns each node's neighbors in a topology, in Maelstrom's order.
func neighbors(topology string, names []string) map[string][]string {
	all, n := map[string][]string{}, len(names)
	for i, name := range names {
		all[name] = []string{}
		link := func(j int, adjacent bool) {
			if adjacent && j >= 0 && j < n && j != i {
				all[name] = append(all[name], names[j])
			}
		}
		switch topology {
		case "grid":
			side := int(math.Ceil(math.Sqrt(float64(n))))
			link(i+side, true)
			link(i-side, true)
			link(i+1, (i+1)%side != 0)
			link(i-1, i%side != 0)
		case "line":
			link(i-1, true)
			link(i+1, true)
		case "total":
			for j := range n {
				link(j, true)
			}
		default:
			branches := map[string]int{"tree": 2, "tree2": 2, "tree3": 3, "tree4": 4}[topology]
			link((i-1)/branches, i > 0)
			for child := range branches {
				link(branches*i+1+child, true)
			}
		}
	}
	return all
}
