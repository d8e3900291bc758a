package timeline

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"lightcone/sim"
	"lightcone/sim/trace"
)

// links are those from some nodes to others. A side without nodes stands for all.
type links struct {
	from, to []sim.NodeID
	isTwoWay bool
}

// String returns words such as "from n0 to n1 and n2", or "among n0, n1 and n2".
func (l links) String() string {
	from := distinct(slices.Clone(l.from))
	to := distinct(slices.Clone(l.to))
	switch {
	case len(from) == 0 && len(to) == 0:
		return "between any nodes"
	case slices.Equal(from, to) && len(from) > 2:
		return "among " + teller.Nodes(from)
	case slices.Equal(from, to) && len(from) == 2:
		return "between " + teller.Nodes(from)
	case l.isTwoWay && len(from) == 1 && len(to) == 1:
		return fmt.Sprintf("between %v and %v", from[0], to[0])
	case l.isTwoWay && (len(from) == 0 || len(to) == 0):
		return "to or from " + teller.Nodes(slices.Concat(from, to))
	case l.isTwoWay:
		return fmt.Sprintf("between %s on one side and %s on the other", teller.Nodes(from), teller.Nodes(to))
	case len(from) > 1 && len(to) > len(from) && isSubset(from, to):
		return fmt.Sprintf("from %s to each other and to %s", teller.Nodes(from), teller.Nodes(outside(to, from)))
	case len(to) > 1 && isSubset(to, from):
		return fmt.Sprintf("to %s from each other and from %s", teller.Nodes(to), teller.Nodes(outside(from, to)))
	case len(from) == 1 && len(to) > 1:
		to = outside(to, from)
	case len(to) == 1 && len(from) > 1:
		from = outside(from, to)
	}
	return fmt.Sprintf("from %s to %s", teller.Nodes(from), teller.Nodes(to))
}

// outside returns the nodes that are not among some others.
func outside(nodes, others []sim.NodeID) []sim.NodeID {
	return slices.DeleteFunc(slices.Clone(nodes), func(id sim.NodeID) bool { return slices.Contains(others, id) })
}

func isSubset(nodes, others []sim.NodeID) bool { return len(outside(nodes, others)) == 0 }

// linksOf names the links that some messages took.
func linksOf(messages []*trace.Event) string {
	bySender := map[sim.NodeID][]sim.NodeID{}
	var receivers []sim.NodeID
	for _, e := range messages {
		bySender[e.From] = distinct(append(bySender[e.From], e.To))
		receivers = distinct(append(receivers, e.To))
	}
	senders := slices.Sorted(maps.Keys(bySender))
	if len(outside(senders, receivers)) == len(senders) {
		return links{from: senders, to: receivers}.String()
	}
	nodes := distinct(slices.Concat(senders, receivers))
	// If one node is cut off, it is on every link.
	for _, id := range nodes {
		if !slices.ContainsFunc(messages, func(e *trace.Event) bool { return e.From != id && e.To != id }) && len(nodes) > 1 {
			return links{from: []sim.NodeID{id}, to: outside(nodes, []sim.NodeID{id}), isTwoWay: true}.String()
		}
	}
	const maxSenders = 2
	if len(senders) > maxSenders {
		return links{from: nodes, to: nodes}.String()
	}
	var texts []string
	for _, id := range senders {
		texts = append(texts, links{from: []sim.NodeID{id}, to: bySender[id]}.String())
	}
	return strings.Join(texts, ", and ")
}
