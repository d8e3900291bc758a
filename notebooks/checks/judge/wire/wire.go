// Package wire defines what the servers of the lab in notebooks/replication send to each other and write to disk. The
// lab's checks see nothing else of a server, apart from its replies to clients.
//
// Log indexes start at 1. Index 0 stands for the empty log and has term 0.
package wire

import (
	"fmt"

	"lightcone/protocols/kv"
	"lightcone/sim"
)

// Command is a client's request. A client numbers its requests 1, 2, ..., has one in flight at a time, and retries
// with the same ID. The zero Command is a no-op.
type Command struct {
	Client sim.NodeID
	ID     uint64
	Op     kv.Op
}

func (c Command) String() string {
	if c == (Command{}) {
		return "no-op"
	}
	return fmt.Sprintf("request %d of %v", c.ID, c.Client)
}

// Entry is a command with the term in which a leader appended it.
type Entry struct {
	Term    int
	Command Command
}

func (e Entry) String() string { return fmt.Sprintf("%v in term %d", e.Command, e.Term) }

// Log is a sequence of entries. The entry with index i is element i-1.
type Log []Entry

// Last returns the index of the last entry, or 0 if the log is empty.
func (l Log) Last() int { return len(l) }

// At returns the entry with an index from 1 to Last.
func (l Log) At(index int) Entry { return l[index-1] }

// TermAt returns the term of the entry with an index from 1 to Last. It returns 0 for index 0, and -1 for any other.
func (l Log) TermAt(index int) int {
	switch {
	case index == 0:
		return 0
	case index < 0 || index > len(l):
		return -1
	}
	return l[index-1].Term
}

// Through returns a copy of the entries up to and including an index from 0 to Last.
func (l Log) Through(index int) Log { return append(Log(nil), l[:index:len(l)]...) }

// After returns a copy of the entries that follow an index from 0 to Last.
func (l Log) After(index int) Log { return append(Log(nil), l[index:]...) }

// Key is the key under which a server persists its State.
const Key = "raft"

// State is what a server must keep across a crash.
type State struct {
	Term     int
	VotedFor sim.NodeID // in that term, or sim.Nobody
	Log      Log
}

// RequestVote asks for a vote. A server that refuses sends nothing.
type RequestVote struct {
	Term                int
	LastIndex, LastTerm int // the candidate's last entry
}

// Vote grants the sender's vote.
type Vote struct{ Term int }

// AppendEntries carries a leader's entries. With no entries it is a heartbeat.
type AppendEntries struct {
	Term                int
	PrevIndex, PrevTerm int // the entry that precedes Entries in the leader's log
	Entries             Log
	Commit              int // the leader's commit index
}

// AppendReply answers an AppendEntries.
type AppendReply struct {
	Term int
	OK   bool
	// If OK, the follower's log equals the leader's up to and including Index. Otherwise Index is the highest PrevIndex
	// that is worth trying next.
	Index int
}
