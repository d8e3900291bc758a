package raftlog

import (
	"math/bits"
	"slices"

	"lightcone/notebooks/checks/judge/internal/monitor"
	"lightcone/notebooks/checks/judge/wire"
	"lightcone/sim"
)

// creation is an entry as its leader wrote it. If every copy of an entry has the same command and follows an entry of
// the same term, Log Matching holds by induction.
type creation struct {
	command  wire.Command
	prevTerm int
}

// onWrite checks a server's new durable state against its previous one.
func (c *cluster) onWrite(id sim.NodeID, value any) {
	s := &c.servers[id]
	state, ok := value.(wire.State)
	if !ok {
		c.found.Violate(saveFirst, "%v has persisted a %T under wire.Key, want a wire.State", id, value)
		return
	}
	c.Keeps(id, monitor.Ballot{Term: state.Term, VotedFor: state.VotedFor})
	c.InTerm(id, state.Term)
	old := s.disk
	state.Log = slices.Clone(state.Log)
	s.disk = state
	if state.Term > old.Term {
		s.promised = 0
	}

	kept := common(old.Log, state.Log)
	if kept < s.promised {
		c.found.Violate(entriesStay, "%v has dropped entry %d, although it sent or acknowledged entries up to %d in term %d", id, kept+1, s.promised, state.Term)
	}
	if kept < old.Log.Last() {
		c.found.Reach(goalConflict)
		if n := c.holders(last(c.committed)); n < monitor.Majority {
			c.found.Violate(entriesStay, "%v has dropped its entries from %d on, which leaves committed entry %d on %d servers", id, kept+1, c.committed.Last(), n)
		}
	}
	if c.Won(id, state.Term) {
		c.onLead(id)
	}
	for index := kept + 1; index <= state.Log.Last(); index++ {
		c.onEntry(id, index)
	}
}

// onEntry checks an entry that is new on a server's disk, and notes whether that write commits it.
func (c *cluster) onEntry(id sim.NodeID, index int) {
	s := &c.servers[id]
	entry := s.disk.Log.At(index)
	p, this := position{index, entry.Term}, creation{entry.Command, s.disk.Log.TermAt(index - 1)}
	switch original, exists := c.created[p]; {
	case exists && original.command != this.command:
		c.found.Violate(logMatching, "%v has %v as entry %d of term %d, but that entry was %v", id, this.command, index, p.term, original.command)
	case exists && original != this:
		c.found.Violate(logMatching, "on %v, entry %d of term %d follows an entry of term %d, but in its leader's log one of term %d", id, index, p.term, this.prevTerm, original.prevTerm)
	case exists && !s.entries[p]:
		c.found.Violate(genuine, "%v has stored entry %d of term %d, which it never received", id, index, p.term)
	case exists:
	case entry.Term != s.disk.Term || !c.Won(id, entry.Term):
		c.found.Violate(logMatching, "%v has stored %v at index %d, where the leader of that term did not put it", id, entry, index)
	case entry.Command != (wire.Command{}) && !s.requests[entry.Command]:
		c.found.Violate(genuine, "%v has appended %v (%v %s), but received no such request", id, entry.Command, entry.Command.Op.Kind, entry.Command.Op.Key)
	default:
		c.created[p] = this
	}

	// An entry is committed, with all before it, once a majority has stored it during its own term.
	if entry.Term != s.disk.Term {
		return
	}
	if c.stored[p] |= 1 << id; bits.OnesCount(c.stored[p]) >= monitor.Majority {
		for i := c.committed.Last() + 1; i <= index; i++ {
			c.committed, c.commitTerm = append(c.committed, s.disk.Log.At(i)), append(c.commitTerm, entry.Term)
			c.done[s.disk.Log.At(i).Command] = true
		}
	}
}

// onLead records the log of a server that has won its current term. The first time, it checks that the log has every
// entry that was committed in an earlier term.
func (c *cluster) onLead(id sim.NodeID) {
	disk := c.servers[id].disk
	_, known := c.leaders[disk.Term]
	c.leaders[disk.Term], c.latestLed = disk.Log, max(c.latestLed, disk.Term)
	if known {
		return
	}
	n := common(disk.Log, c.committed)
	if n < c.committed.Last() && c.commitTerm[n] < disk.Term {
		c.found.Violate(completeness, "%v leads term %d without entry %d (%v), which was committed in term %d", id, disk.Term, n+1, c.committed[n].Command, c.commitTerm[n])
	}
	if n < disk.Log.Last() && disk.Log[n].Term < disk.Term {
		c.found.Reach(goalInherit)
	}
}

// holders returns how many servers have an entry on disk.
func (c *cluster) holders(p position) (n int) {
	for i := range c.servers {
		if p.in(c.servers[i].disk.Log) {
			n++
		}
	}
	return n
}

// common returns the length of the common prefix of two logs.
func common(a, b wire.Log) (n int) {
	for n < len(a) && n < len(b) && a[n] == b[n] {
		n++
	}
	return n
}
