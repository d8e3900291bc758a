package network

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"lightcone/sim"
)

// Partitions are data: a sim.Cut says which nodes are separated, and a sim.Schedule says when. The world applies them
// regardless of the network model. Every cut here has a name, so that a sim.Heal can end it individually.

// Nodes returns the nodes 0 to n-1.
func Nodes(n int) []sim.NodeID {
	ids := make([]sim.NodeID, n)
	for i := range ids {
		ids[i] = sim.NodeID(i)
	}
	return ids
}

// Halves separates the first half of the nodes from the rest. With an odd number of nodes, the first half is the
// majority.
func Halves(name string, nodes []sim.NodeID) sim.Cut {
	k := (len(nodes) + 1) / 2
	return sim.Cut{Name: name, From: slices.Clone(nodes[:k]), To: slices.Clone(nodes[k:])}
}

// Isolate separates one node from all the others.
func Isolate(name string, node sim.NodeID, nodes []sim.NodeID) sim.Cut {
	return sim.Cut{Name: name, From: []sim.NodeID{node}, To: without(nodes, node)}
}

// Mute blocks a node's outgoing messages. Its incoming messages still arrive.
func Mute(name string, node sim.NodeID, nodes []sim.NodeID) sim.Cut {
	return sim.Cut{Name: name, From: []sim.NodeID{node}, To: without(nodes, node), OneWay: true}
}

// Deafen blocks a node's incoming messages. Its outgoing messages still arrive.
func Deafen(name string, node sim.NodeID, nodes []sim.NodeID) sim.Cut {
	return sim.Cut{Name: name, From: without(nodes, node), To: []sim.NodeID{node}, OneWay: true}
}

// Bridge splits the other nodes into two halves that cannot reach each other. The bridge node can still communicate
// with both.
func Bridge(name string, bridge sim.NodeID, nodes []sim.NodeID) sim.Cut {
	return Halves(name, without(nodes, bridge))
}

// MajorityRing partitions the nodes so that each one reaches a majority, counting itself, but no two neighbors reach
// the same majority. Each node reaches those at most ceil((n-1)/4) places away in the ring formed by the given order.
// The result has one cut for each node that must be cut off from others.
func MajorityRing(name string, nodes []sim.NodeID) []sim.Cut {
	n := len(nodes)
	reach := (n + 2) / 4
	var cuts []sim.Cut
	for i, id := range nodes {
		var far []sim.NodeID
		for d := reach + 1; i+d < n; d++ {
			if n-d > reach {
				far = append(far, nodes[i+d])
			}
		}
		if far != nil {
			cuts = append(cuts, sim.Cut{Name: fmt.Sprintf("%s/%d", name, id), From: []sim.NodeID{id}, To: far})
		}
	}
	return cuts
}

func without(nodes []sim.NodeID, node sim.NodeID) []sim.NodeID {
	return slices.DeleteFunc(slices.Clone(nodes), func(id sim.NodeID) bool { return id == node })
}

// During makes cuts at one time and heals them at another.
func During(from, until sim.Time, cuts ...sim.Cut) sim.Schedule {
	var s sim.Schedule
	for _, c := range cuts {
		s = append(s, sim.At{Time: from, Action: c})
	}
	for _, c := range cuts {
		s = append(s, sim.At{Time: until, Action: sim.Heal{Name: c.Name}})
	}
	return s
}

// Flapping makes and heals a cut repeatedly between from and until. The cut is active for down, then healed for up, and
// is finally healed at until. The schedule is empty unless down and up are positive.
func Flapping(c sim.Cut, from, until sim.Time, down, up time.Duration) sim.Schedule {
	var s sim.Schedule
	if down <= 0 || up <= 0 {
		return s
	}
	for t := from; t < until; t = t.Add(down).Add(up) {
		s = append(s, During(t, min(t.Add(down), until), c)...)
	}
	return s
}

// Merge combines schedules in time order. Simultaneous actions keep their argument order.
func Merge(schedules ...sim.Schedule) sim.Schedule {
	all := slices.Concat(schedules...)
	slices.SortStableFunc(all, func(a, b sim.At) int { return cmp.Compare(a.Time, b.Time) })
	return all
}
