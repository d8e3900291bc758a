package raft

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"sync"

	"github.com/hashicorp/raft"
)

// The names of the safety checks.
const (
	oneLeader        = "at most one leader per term"
	termGrows        = "a server's term never decreases"
	logsMatch        = "entries with the same index and term are equal"
	machinesAgree    = "state machines agree"
	writesSurvive    = "acknowledged writes are not lost"
	responseMatches  = "Apply responds with its own command's result"
	verifiedLeader   = "VerifyLeader fails on a deposed leader"
	notifyAlternates = "NotifyCh alternates"
)

// ledger records what all servers have done, for the safety checks.
type ledger struct {
	mu       sync.Mutex
	leaders  map[uint64]int        // by term
	terms    map[int]uint64        // by server
	entries  map[[2]uint64]payload // by index and term
	commands []command             // in the order in which state machines apply them

	configurations map[slot]raft.Configuration // as last stored
	changes        []uint64                    // the indexes of successful membership changes
	snapshotted    [maxServers]int             // the most commands in a snapshot that a server took on request
}

// slot is a place in one server's log.
type slot struct {
	server int
	index  uint64
}

func (l *ledger) init() {
	l.leaders = map[uint64]int{}
	l.terms = map[int]uint64{}
	l.entries = map[[2]uint64]payload{}
	l.configurations = map[slot]raft.Configuration{}
}

type payload struct {
	kind raft.LogType
	data string
}

type command struct {
	index, term  uint64
	data         []byte
	server       int // the first to apply it
	acknowledged bool
}

func (c command) String() string {
	return fmt.Sprintf("%s at index %d of term %d on %s", c.data, c.index, c.term, name(c.server))
}

// check calls f with the ledger locked, and fails the run if f returns the name of a violated check.
func (n *node) check(f func(*ledger) (violated, detail string)) {
	n.ledger.mu.Lock()
	violated, detail := f(&n.ledger)
	n.ledger.mu.Unlock()
	if violated != "" {
		n.fail(violated, "%s", detail)
	}
}

// elected is called when the node becomes the leader.
func (n *node) elected(term uint64) {
	n.lastLeader.Store(int32(n.id))
	n.checkVoter()
	n.check(func(l *ledger) (string, string) {
		if other, ok := l.leaders[term]; ok && other != n.id {
			return oneLeader, fmt.Sprintf("%s was already the leader of term %d", name(other), term)
		}
		l.leaders[term] = n.id
		return "", ""
	})
}

// stored is called when a change to the node's store is durable.
func (n *node) stored(r record) {
	n.check(func(l *ledger) (string, string) {
		if r.Key == termKey {
			term := binary.BigEndian.Uint64(r.Value)
			if term < l.terms[n.id] {
				return termGrows, fmt.Sprintf("stored term %d after term %d", term, l.terms[n.id])
			}
			l.terms[n.id] = term
		}
		for _, e := range r.Append {
			key, p := [2]uint64{e.Index, e.Term}, payload{e.Type, string(e.Data)}
			if other, ok := l.entries[key]; ok && other != p {
				return logsMatch, fmt.Sprintf("index %d of term %d is %v %q here and %v %q elsewhere", e.Index, e.Term, p.kind, p.data, other.kind, other.data)
			}
			l.entries[key] = p
			if e.Type == raft.LogConfiguration {
				l.configurations[slot{n.id, e.Index}] = decodeConfiguration(e.Data)
			}
		}
		return "", ""
	})
}

// applied is called when the node's state machine has applied a command. Comparing commands by position, and not by log
// index, also catches a command that is skipped or applied twice.
func (n *node) applied(position int, e *raft.Log) {
	c := command{index: e.Index, term: e.Term, data: e.Data, server: n.id}
	n.check(func(l *ledger) (string, string) {
		if position >= len(l.commands) {
			l.commands = append(l.commands, c)
			return "", ""
		}
		first := l.commands[position]
		if first.index == c.index && bytes.Equal(first.data, c.data) {
			return "", ""
		}
		detail := fmt.Sprintf("command %d is %v, but was %v", position, c, first)
		if first.acknowledged {
			return writesSurvive, detail
		}
		return machinesAgree, detail
	})
}

// acknowledged is called when Apply has succeeded.
func (n *node) acknowledged(position int, index uint64, data []byte) {
	n.check(func(l *ledger) (string, string) {
		c := &l.commands[position]
		if c.index != index || !bytes.Equal(c.data, data) {
			return responseMatches, fmt.Sprintf("%s at index %d got the response of %v", data, index, *c)
		}
		c.acknowledged = true
		return "", ""
	})
}

// committed returns the number of commands that any server has applied, and the term of the last one.
func (n *node) committed() (count int, term uint64) {
	n.check(func(l *ledger) (string, string) {
		count = len(l.commands)
		if count > 0 {
			term = l.commands[count-1].term
		}
		return "", ""
	})
	return count, term
}
