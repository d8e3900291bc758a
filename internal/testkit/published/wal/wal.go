package wal

import (
	"fmt"
	"time"

	"lightcone/sim"
)

// The nodes.
const (
	serverID sim.NodeID = iota
	clientID

	Nodes   = 2
	Servers = 1
)

const (
	records = 20 // that the client appends
	retry   = 100 * time.Millisecond
)

// Params configures the protocol. The zero value has the bug.
type Params struct {
	Fix bool // recovery discards a damaged last record
}

// New is the process factory.
func (p Params) New(id sim.NodeID) sim.Process {
	if id == serverID {
		return &server{fix: p.Fix}
	}
	return &client{}
}

// Append asks the server to append a record, and Appended says that the record is durable.
type (
	Append   struct{ Index int }
	Appended struct{ Index int }
)

// The contents of a record's two pages. Any other value stands for a bad checksum.
const (
	head = "head"
	tail = "tail"
)

func pageKey(record, page int) string { return fmt.Sprintf("record %d page %d", record, page) }

type server struct {
	fix     bool
	refused bool // recovery has failed, so the server ignores all requests
	length  int  // of the log, in records
}

func (s *server) Init(env *sim.Env) {
	for {
		first, hasFirst := env.Recall(pageKey(s.length, 0))
		second, hasSecond := env.Recall(pageKey(s.length, 1))
		if first == head && second == tail {
			s.length++
			continue
		}
		isShort := !hasSecond && (!hasFirst || first == head)
		// Bug: a crash can also leave the last record with a torn page, or with only its second page.
		// Fix: the next append overwrites that record.
		if !isShort && !s.fix {
			env.Notef("refuses to start: record %d has a bad checksum", s.length)
			s.refused = true
		}
		return
	}
}

func (s *server) Timeout(*sim.Env, any) {}

func (s *server) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	request := m.(Append)
	if s.refused || request.Index > s.length {
		return
	}
	if request.Index == s.length {
		env.Persist(pageKey(request.Index, 0), head)
		env.Persist(pageKey(request.Index, 1), tail)
		s.length++
	} else {
		// The pages of a repeated request may still be in flight. The response waits for this write, and so for them.
		env.Persist("barrier", true)
	}
	env.Send(from, Appended(request))
}

// client appends one record at a time, and repeats each request until it is acknowledged.
type client struct{ acked int }

func (c *client) Init(env *sim.Env) { c.Timeout(env, nil) }

func (c *client) Timeout(env *sim.Env, _ any) {
	if c.acked < records {
		env.Send(serverID, Append{Index: c.acked})
		env.After(retry, nil)
	}
}

func (c *client) Receive(_ *sim.Env, _ sim.NodeID, m sim.Message) {
	c.acked = max(c.acked, m.(Appended).Index+1)
}
