package hunted

import (
	"fmt"

	"lightcone/sim"
)

// Ungrouped is the group of the processes that are no sim.GroupMember.
const Ungrouped = -1

// ReadGroup returns the replicated group of a process. A negative number is an error, since it could be taken for Ungrouped.
func ReadGroup(p sim.Process) (int, error) {
	switch p := p.(type) {
	case sim.GroupMember:
		group := p.ReplicaGroup()
		if group < 0 {
			return 0, fmt.Errorf("sim: ReplicaGroup of a %T returned %d, want at least 0", p, group)
		}
		return group, nil
	case sim.Layered:
		return ReadGroup(p.LowerLayer())
	}
	return Ungrouped, nil
}

// GroupOf is like ReadGroup for a property. It panics, which fails the run.
func GroupOf(p sim.Process) int {
	group, err := ReadGroup(p)
	if err != nil {
		panic(err)
	}
	return group
}

// DeclaresGroup reports whether the user has put a process in a group. A plain raft.Process is in one without being asked, so a
// test that was written without groups in mind must keep running.
func DeclaresGroup(p sim.Process) bool {
	type plainRaft interface { // a raft.Server lacks this method
		FollowerIndexes(sim.NodeID) (next, match uint64, ok bool)
	}
	_, isPlainRaft := p.(plainRaft)
	return !isPlainRaft && GroupOf(p) != Ungrouped
}

// GroupName returns the name of a group in a sentence.
func GroupName(group int) string {
	if group == Ungrouped {
		return "the nodes without a group"
	}
	return fmt.Sprint("group ", group)
}

// GroupChanged returns the error for a node that has left its group. Nothing would compare the node with its past.
func GroupChanged(id sim.NodeID, from, to int) error {
	return fmt.Errorf("sim: %v moved from %s to %s, want a ReplicaGroup that never changes; derive it from the node's ID",
		id, GroupName(from), GroupName(to))
}
