package hunted

import (
	"fmt"
	"slices"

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

// Roster remembers the groups of some nodes, since a node that is down shows none.
//
// A plain raft.Process is in a group without being asked, and a test may mix it with servers that name no group. Unless some
// process declares a group, those servers therefore join the only Raft group. A node never leaves the group that it has joined.
type Roster struct {
	Names      []int // of the groups, in the order in which they were seen
	IsDeclared bool  // the user has put some process in a group
	Moved      error // describes the first node that has changed its number, or is nil
	First      *int  // if not nil, the name of the first group, unless that is declared

	numbers map[sim.NodeID]int // from ReadGroup
	names   map[int]int        // by number
}

// Read returns the name of the group of a node that is up. It returns an error if a declared group is invalid, or has changed.
func (r *Roster) Read(id sim.NodeID, p sim.Process) (name int, err error) {
	number, err := ReadGroup(p)
	if err != nil {
		return 0, err
	}
	before, isKnown := r.numbers[id]
	if isKnown && number == before {
		return r.names[number], nil
	}
	r.IsDeclared = r.IsDeclared || number != Ungrouped && DeclaresGroup(p)
	if !isKnown {
		r.add(id, number)
	} else if r.Moved == nil {
		r.Moved = fmt.Errorf("sim: %v moved from %s to %s, want a ReplicaGroup that never changes; derive it from the node's ID",
			id, GroupName(before), GroupName(number))
	}
	if r.IsDeclared { // nothing would compare a node that has moved with its past
		err = r.Moved
	}
	return r.names[r.numbers[id]], err
}

// Of is like Read for a property. It panics, which fails the run.
func (r *Roster) Of(v sim.View, id sim.NodeID) int {
	name, err := r.Read(id, v.Process(id))
	if err != nil {
		panic(err)
	}
	return name
}

// Number returns the result of ReadGroup when a node was first seen.
func (r *Roster) Number(id sim.NodeID) (number int, isSeen bool) {
	number, isSeen = r.numbers[id]
	return number, isSeen
}

func (r *Roster) add(id sim.NodeID, number int) {
	if r.numbers == nil {
		r.numbers = map[sim.NodeID]int{}
		r.names = map[int]int{}
	}
	r.numbers[id] = number
	if _, isKnown := r.names[number]; isKnown {
		return
	}
	_, hasUngrouped := r.names[Ungrouped]
	name := number
	switch {
	case r.IsDeclared:
	case len(r.names) == 0 && r.First != nil:
		name = *r.First
	case len(r.names) == 1 && (hasUngrouped || number == Ungrouped):
		name = r.Names[0]
	}
	r.names[number] = name
	if !slices.Contains(r.Names, name) {
		r.Names = append(r.Names, name)
	}
}

// DeclaresGroup reports whether a process has a lower layer, or is a sim.GroupMember that neither is nor embeds a raft.Process.
// It calls no method, so it also works before Init.
func DeclaresGroup(p sim.Process) bool {
	type plainRaft interface { // a raft.Server lacks this method
		FollowerIndexes(sim.NodeID) (next, match uint64, ok bool)
	}
	switch p.(type) {
	case sim.Layered:
		return true
	case plainRaft:
		return false
	}
	_, isMember := p.(sim.GroupMember)
	return isMember
}

// GroupName returns the name of a group in a sentence.
func GroupName(group int) string {
	if group == Ungrouped {
		return "the nodes without a group"
	}
	return fmt.Sprint("group ", group)
}
