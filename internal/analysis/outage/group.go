package outage

import "slices"

// group is some of the clients of a watched run, such as those of one site.
type group struct {
	*Watch
	members  []int  // their nodes
	isMember []bool // by node; nil if the group stands for the whole service
}

// group returns the selected clients, or the whole service if includes is nil.
func (w *Watch) group(includes func(client int) bool) *group {
	g := &group{Watch: w}
	nodes := w.servers + len(w.contacts)
	for client := w.servers; client < nodes; client++ {
		if includes == nil || includes(client) {
			g.members = append(g.members, client)
		}
	}
	if includes == nil {
		return g
	}
	g.isMember = make([]bool, nodes)
	for _, client := range g.members {
		g.isMember[client] = true
	}
	return g
}

func (g *group) has(client int) bool { return g.isMember == nil || g.isMember[client] }

// reachOf returns the probability that a member's attempt goes to a server that the member reaches. The failures of a client
// that reaches none say nothing about other clients. But if no member reaches a server, they do show that the group gets nothing.
func (g *group) reachOf(client int, c *condition) float64 {
	reachesSome := func(member int) bool { return c.reached(member-g.servers) > 0 }
	if g.isMember != nil && !slices.ContainsFunc(g.members, reachesSome) {
		return 1
	}
	return c.reached(client - g.servers)
}
