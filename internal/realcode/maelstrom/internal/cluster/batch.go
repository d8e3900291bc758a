package cluster

import (
	"time"

	"lightcone/sim"
)

// This file lets a node read several messages in one step, as a real one does whenever the next line arrives before it has
// woken up. Time is divided into slots. In some of the slots that bring a node several messages, it reads them at the slot's end.

const (
	// slotLength is the least delay of a message, so all messages of a slot have been sent when the slot begins.
	slotLength  = sim.Time(Overhead)
	batchChance = 0.25

	// A message with this many hops starts no batch. A batch has no certain cause, and would hide a cascade that multiplies.
	maxBatchHops = multiplyingHops / 2
)

// slot is a short span of time at one node.
type slot struct {
	node   sim.NodeID
	number sim.Time
}

// expect notes that a message will arrive.
func (c *State) expect(node sim.NodeID, at sim.Time) {
	if node < c.clientHost() {
		c.arrivals[slot{node, at / slotLength}]++
	}
}

// batchDelay reports whether a message that has just arrived waits for others, and for how long.
func (n *node) batchDelay(m *Message) (time.Duration, bool) {
	now := n.view.Now()
	current := slot{n.id, now / slotLength}
	expected := n.arrivals[current]
	delete(n.arrivals, current)
	if n.AsKernel2 {
		return 0, false
	}
	if at, hasPaused := n.resumed[n.id]; hasPaused && at == now {
		return 0, true // the timer fires after the other messages that have waited
	}
	if n.AsKernel3 || expected < 2 || m.hops >= maxBatchHops {
		return 0, false
	}
	r := sim.NewRand(n.seed, forBatches, uint64(n.id), uint64(current.number))
	return time.Duration(slotLength - now%slotLength), r.Bool(batchChance)
}
