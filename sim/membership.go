package sim

import (
	"fmt"
	"slices"
)

// Reconfigurable is a process of a cluster that nodes can join and leave. [View.Excused] reports the nodes that are not
// members, so that liveness properties do not wait for them. Each replicated group ([GroupMember]) has its own membership.
type Reconfigurable interface {
	// Membership returns the members as this node knows them, or nil if it knows none. A later membership has a higher
	// version, such as the index of the last applied entry. It must not change the process.
	Membership() (version uint64, members []NodeID)
}

// isOutsider reports whether the latest membership of its group lacks a node. A node that has been removed may never learn of it.
func (v View) isOutsider(id NodeID) bool {
	if _, ok := v.Process(id).(Reconfigurable); !ok {
		return false
	}
	group := groupOf(v.Process(id))
	var latest []NodeID
	var highest uint64
	for other := range NodeID(v.Nodes()) {
		p, ok := v.Process(other).(Reconfigurable)
		if !ok || groupOf(v.Process(other)) != group {
			continue
		}
		if version, members := p.Membership(); len(members) > 0 && (latest == nil || version > highest) {
			latest = members
			highest = version
		}
	}
	for _, member := range latest {
		if member < 0 || int(member) >= v.Nodes() { // IDs that count from 1 would excuse n0 for good
			panic(misuse{fmt.Sprintf("the membership is %v, want only nodes from n0 to n%d", latest, v.Nodes()-1)})
		}
	}
	return latest != nil && !slices.Contains(latest, id)
}
