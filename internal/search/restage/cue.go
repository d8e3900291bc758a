package restage

import "lightcone/sim"

// A cue is a kind of event for which a fault can wait.
type cue struct {
	kind       sim.Kind // BadgeSet, Send or Deliver; the zero cue is none
	label      string   // the role, or the type of the message
	node, peer sim.NodeID
}

// Stand-ins for the nodes in a loose cue.
const (
	anyServer sim.NodeID = -2 - iota
	anyClient
	itself
)

// loose returns the cue that the same event on any server matches.
func (c cue) loose(servers int) cue {
	class := func(id sim.NodeID) sim.NodeID {
		switch {
		case id < 0:
			return id
		case int(id) < servers:
			return anyServer
		}
		return anyClient
	}
	if c.peer == c.node {
		return cue{c.kind, c.label, class(c.node), itself}
	}
	return cue{c.kind, c.label, class(c.node), class(c.peer)}
}

// roles has the last role of each node, since a badge also changes with its text.
type roles []string

func rolesOf(v sim.View) roles {
	all := make(roles, v.Nodes())
	for id := range all {
		if p, ok := v.Process(sim.NodeID(id)).(sim.StatusReporter); ok {
			all[id], _ = p.Badge()
		}
	}
	return all
}

// cueOf returns the cue that an event gives, if any. It must see every BadgeSet.
func (last roles) cueOf(e *sim.Event) (c cue, ok bool) {
	switch e.Kind {
	case sim.BadgeSet:
		isNew := last[e.Node] != e.Role
		last[e.Node] = e.Role
		return cue{e.Kind, e.Role, e.Node, sim.Nobody}, isNew
	case sim.Send:
		return cue{e.Kind, sim.MessageType(e.Value), e.From, e.To}, true
	case sim.Deliver:
		return cue{e.Kind, sim.MessageType(e.Value), e.To, e.From}, true
	}
	return c, false
}
