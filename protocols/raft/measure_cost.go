package raft

import (
	"time"

	"lightcone/protocols/kv"
	"lightcone/sim"
)

// Cost is an observer that measures one leader's replication from a given time on: the messages and bytes of its
// replication rounds, and the time from each request to its reply.
type Cost struct {
	Begun   sim.Time        // when the first entry was sent
	Others  int             // messages sent by other leaders
	Commits []time.Duration // time from the receipt of each request to its reply

	leader         sim.NodeID
	from           sim.Time
	firstRound     uint64 // the leader's round that sent the first entry; 0 if none yet
	rounds         []round
	lastEntryRound int // index of the last round with an entry
	receivedAt     map[requestKey]sim.Time
}

// round counts the messages and bytes of one replication round: an entry or a heartbeat to every follower, plus their
// replies.
type round struct {
	messages, bytes int
	hasEntry        bool
}

// requestKey identifies a client request.
type requestKey struct {
	client sim.NodeID
	id     uint64
}

// NewCost returns an observer for one run.
func NewCost(leader sim.NodeID, from sim.Time) *Cost {
	return &Cost{leader: leader, from: from, receivedAt: map[requestKey]sim.Time{}}
}

// Wants selects sends and deliveries.
func (c *Cost) Wants(k sim.Kind) bool { return k == sim.Send || k == sim.Deliver }

// Observe counts each AppendEntries and each reply toward the replication round that it belongs to. It also times each
// client request, from its delivery to the leader until the leader sends a successful reply.
func (c *Cost) Observe(e *sim.Event) {
	if e.Time < c.from {
		return
	}
	switch m := e.Value.(type) {
	case AppendEntries:
		if e.Kind == sim.Send {
			c.countAppend(e, m)
		}
	case AppendEntriesReply:
		if e.Kind == sim.Send {
			const hasEntry = false // a reply carries no entries
			c.addToRound(m.Round, m.Size(), hasEntry)
		}
	case kv.Request:
		if e.Kind == sim.Deliver && e.To == c.leader {
			c.receivedAt[requestKey{e.From, m.ID}] = e.Time
		}
	case kv.Reply:
		request := requestKey{e.To, m.ID}
		isLeadersSuccess := e.Kind == sim.Send && e.From == c.leader && m.Status == kv.OK
		if at, ok := c.receivedAt[request]; ok && isLeadersSuccess {
			c.Commits = append(c.Commits, e.Time.Sub(at))
			delete(c.receivedAt, request)
		}
	}
}

// countAppend adds an AppendEntries to its round, or to Others if another leader sent it. The first one with an entry
// starts the measurement.
func (c *Cost) countAppend(e *sim.Event, m AppendEntries) {
	if e.From != c.leader {
		c.Others++
		return
	}
	entry := len(m.Entries) > 0
	if c.firstRound == 0 && entry {
		c.firstRound = m.Round
		c.Begun = e.Time
	}
	c.addToRound(m.Round, m.Size(), entry)
}

// addToRound adds a message of the given size to the round with the given number. entry says whether the message
// carries log entries. Rounds before the first entry are ignored.
func (c *Cost) addToRound(number uint64, bytes int, entry bool) {
	if c.firstRound == 0 || number < c.firstRound {
		return
	}
	i := int(number - c.firstRound)
	for len(c.rounds) <= i {
		c.rounds = append(c.rounds, round{})
	}
	r := &c.rounds[i]
	r.messages++
	r.bytes += bytes
	if entry {
		r.hasEntry = true
		c.lastEntryRound = max(c.lastEntryRound, i)
	}
}

// Sum returns the totals from the first entry's round up to, but excluding, the last entry's round, whose replies may
// still be missing. A round with entries counts as one entry.
func (c *Cost) Sum() (entries, messages, bytes int) {
	for _, r := range c.rounds[:c.lastEntryRound] {
		messages += r.messages
		bytes += r.bytes
		if r.hasEntry {
			entries++
		}
	}
	return entries, messages, bytes
}
