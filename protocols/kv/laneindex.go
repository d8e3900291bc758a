package kv

import (
	"math"
	"math/bits"
	"slices"
)

// laneState says what a lane is doing. Each state is a bit, so that a laneState can also be a set of states.
type laneState uint8

const (
	idleWithSession laneState = 1 << iota
	idleWithoutSession
	preregistering // the lane only opens a spare session
	operating

	idle = idleWithSession | idleWithoutSession
)

func (l *lane) state() laneState {
	switch {
	case l.busy && l.task.sessionOnly:
		return preregistering
	case l.busy:
		return operating
	case l.session != 0:
		return idleWithSession
	}
	return idleWithoutSession
}

// addLane returns a new idle lane. It invalidates pointers to the others.
func (c *Client) addLane() *lane {
	c.lanes = append(c.lanes, lane{number: len(c.lanes)})
	l := &c.lanes[len(c.lanes)-1]
	c.reindex(l)
	return l
}

// firstLane returns the first lane that is in one of the states, or nil.
func (c *Client) firstLane(states laneState) *lane {
	if c.index != nil {
		if i, ok := c.index.first(states); ok {
			return &c.lanes[i]
		}
		return nil
	}
	for i := range c.lanes {
		if l := &c.lanes[i]; l.state()&states != 0 {
			return l
		}
	}
	return nil
}

// laneOf returns the slot of the in-flight operation with the given request ID, or nil.
func (c *Client) laneOf(request uint64) *lane {
	if c.index != nil {
		if i, ok := c.index.requests[request]; ok {
			return &c.lanes[i]
		}
		return nil
	}
	for i := range c.lanes {
		if l := &c.lanes[i]; l.busy && l.call.request.ID == request {
			return l
		}
	}
	return nil
}

// oldestInFlight returns the lowest ID of the lanes' tasks, or noTask.
func (c *Client) oldestInFlight() uint64 {
	if c.index != nil {
		return c.index.tree[root].oldest
	}
	oldest := noTask
	for i := range c.lanes {
		if l := &c.lanes[i]; l.busy {
			oldest = min(oldest, l.task.id)
		}
	}
	return oldest
}

// holdsSession reports whether any lane has the session, which must not be 0.
func (c *Client) holdsSession(session uint64) bool {
	if c.index != nil {
		return c.index.holders[session] > 0
	}
	return slices.ContainsFunc(c.lanes, func(l lane) bool { return l.session == session })
}

// maxScannedLanes is the number of lanes up to which a client scans them, which is faster than keeping an index.
const maxScannedLanes = 32

// reindex must follow a change to a lane's state, task, request ID or session. Each such change leads to send or finish,
// which call it.
func (c *Client) reindex(l *lane) {
	if len(c.lanes) <= maxScannedLanes {
		return
	}
	if c.index == nil || len(c.lanes) > len(c.index.entries) {
		c.index = newLaneIndex(c.lanes)
		return
	}
	c.index.update(l)
}

// laneIndex lets a client find a lane without a scan. During an outage, an open loop adds a lane for almost every operation,
// so the scans would take quadratic time.
//
// The index is derived from the lanes. It is not part of the state: a clone leaves it out, and rebuilds it.
type laneIndex struct {
	requests map[uint64]int // the busy lane with each request ID
	holders  map[uint64]int // the number of lanes with each session
	entries  []laneEntry    // what the maps hold for each lane; the length is a power of two

	// tree is a segment tree. Node i combines nodes 2i and 2i+1, and the second half has one leaf for each entry.
	tree []laneSpan
}

// laneEntry has a lane's keys. They are 0 if it has no request or no session.
type laneEntry struct{ request, session uint64 }

// laneSpan describes a range of lanes.
type laneSpan struct {
	states laneState // those that any of them is in
	oldest uint64    // the lowest ID of their tasks, or noTask
}

const (
	root   = 1 // of laneIndex.tree
	noTask = uint64(math.MaxUint64)
)

// newLaneIndex returns an index with room for up to twice as many lanes.
func newLaneIndex(lanes []lane) *laneIndex {
	room := 1 << bits.Len(uint(len(lanes)))
	x := &laneIndex{
		requests: map[uint64]int{},
		holders:  map[uint64]int{},
		entries:  make([]laneEntry, room),
		tree:     slices.Repeat([]laneSpan{{oldest: noTask}}, 2*room),
	}
	for i := range lanes {
		x.update(&lanes[i])
	}
	return x
}

func (x *laneIndex) update(l *lane) {
	entry := laneEntry{session: l.session}
	leaf := laneSpan{states: l.state(), oldest: noTask}
	if l.busy {
		entry.request = l.call.request.ID
		leaf.oldest = l.task.id
	}
	x.setEntry(l.number, entry)
	x.setLeaf(l.number, leaf)
}

func (x *laneIndex) setEntry(lane int, entry laneEntry) {
	former := x.entries[lane]
	x.entries[lane] = entry
	if entry.request != former.request {
		delete(x.requests, former.request)
		if entry.request != 0 {
			x.requests[entry.request] = lane
		}
	}
	if entry.session != former.session {
		x.addHolders(former.session, -1)
		x.addHolders(entry.session, 1)
	}
}

func (x *laneIndex) addHolders(session uint64, n int) {
	if session == 0 {
		return
	}
	x.holders[session] += n
	if x.holders[session] == 0 {
		delete(x.holders, session)
	}
}

func (x *laneIndex) setLeaf(lane int, leaf laneSpan) {
	i := len(x.entries) + lane
	if x.tree[i] == leaf { // as for a retry
		return
	}
	x.tree[i] = leaf
	for i /= 2; i >= root; i /= 2 {
		left, right := x.tree[2*i], x.tree[2*i+1]
		x.tree[i] = laneSpan{states: left.states | right.states, oldest: min(left.oldest, right.oldest)}
	}
}

// first returns the number of the first lane that is in one of the states.
func (x *laneIndex) first(states laneState) (lane int, ok bool) {
	if x.tree[root].states&states == 0 {
		return 0, false
	}
	i := root
	for i < len(x.entries) {
		i *= 2
		if x.tree[i].states&states == 0 {
			i++
		}
	}
	return i - len(x.entries), true
}
