package outage

import (
	"slices"

	"lightcone/sim"
	"lightcone/sim/measure"
)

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

func (g *group) isWholeService() bool { return g.isMember == nil }

func (g *group) has(client int) bool { return g.isWholeService() || g.isMember[client] }

// failedOnEverySide reports whether the failed attempts of a span come from every side of a partition that has members.
// Otherwise one side gets nothing, and another may just have been idle.
func (g *group) failedOnEverySide(attempts []attempt, s measure.Span) bool {
	const fewest = 3 // a client that is served may lose an attempt or two
	c := g.at(s.From.Add(s.Length() / 2))
	if c.sides == nil {
		return true
	}
	failed := map[int]int{} // by side
	for _, a := range attempts {
		failed[c.sides[a.client-g.servers]]++
	}
	for _, member := range g.members {
		couldTry := c.reached(member-g.servers) > 0 && !g.hasOwnFault(sim.NodeID(member), s)
		if couldTry && failed[c.sides[member-g.servers]] < fewest {
			return false
		}
	}
	return true
}

// reachOf returns the probability that a member's attempt goes to a server that the member reaches, as far as that excuses
// a failure. searches says that clients try other servers until one responds, and then stay with that server.
func (g *group) reachOf(client int, c *condition, searches bool) float64 {
	reach := c.reached(client - g.servers)
	reachesSome := func(member int) bool { return c.reached(member-g.servers) > 0 }
	switch {
	case g.isWholeService(): // one client's trouble says little about the service
		return reach
	case reach > 0 && searches: // it does not keep picking the wrong server by chance
		return 1
	case reach == 0 && !slices.ContainsFunc(g.members, reachesSome): // the whole group is cut off
		return 1
	}
	return reach
}
