package sim

import (
	"maps"
	"slices"
	"time"
)

// linkOrder is the state that keeps links FIFO.
type linkOrder struct {
	gap             time.Duration // the least time between two arrivals on a link
	unsent          map[senderLink]unsentMessages
	lastArrival     map[[2]NodeID]Time // of the last copy on each link
	dueAfterWaiting []int              // by node: the messages that have waited there, and are due at this instant
}

// senderLink is a link during one incarnation of its sender. A crash discards the unsent messages.
type senderLink struct {
	from, to    NodeID
	incarnation uint32
}

// unsentMessages describes the messages of a link that wait for the sender's disk.
type unsentMessages struct {
	count   int
	barrier Time // of the last message
}

// newLinkOrder returns nil unless the configuration or its network asks for FIFO links.
func newLinkOrder(cfg *Config) *linkOrder {
	_, isOrdered := cfg.Network.(orderedNetwork)
	if !isOrdered && !cfg.FIFO {
		return nil
	}
	var gap time.Duration
	if isOrdered || cfg.Shuffle { // Config.Shuffle reorders simultaneous arrivals
		gap = time.Nanosecond
	}
	return &linkOrder{
		gap:             gap,
		unsent:          map[senderLink]unsentMessages{},
		lastArrival:     map[[2]NodeID]Time{},
		dueAfterWaiting: make([]int, cfg.Nodes),
	}
}

// clone returns an independent copy, or nil if the world does not keep links FIFO.
func (o *linkOrder) clone() *linkOrder {
	if o == nil {
		return nil
	}
	return &linkOrder{o.gap, maps.Clone(o.unsent), maps.Clone(o.lastArrival), slices.Clone(o.dueAfterWaiting)}
}

// orderedBarrier returns the time until which a new message on a FIFO link must wait at its sender, given the barrier of
// its handler. A message that needs no write itself must still wait if an earlier message on its link does. Otherwise it
// would overtake that message. A message that has to wait for the disk is counted, until leftDisk counts it off.
func (w *World) orderedBarrier(from, to NodeID, barrier Time) Time {
	link := senderLink{from, to, w.nodes[from].incarnation}
	earlier := w.net.fifo.unsent[link]
	if barrier == noBarrier || barrier == afterProcessor { // the message itself waits for no write
		if earlier.count == 0 {
			return barrier
		}
		barrier = earlier.barrier
		// If the earlier messages waited for a full disk that has space again, they now leave after the last write.
		if store := &w.extras[from].store; barrier == untilDiskHasSpace && !store.full {
			barrier = max(store.lastDurableAt, w.now, earliestBarrier)
		}
	}
	w.net.fifo.unsent[link] = unsentMessages{earlier.count + 1, barrier}
	return barrier
}

// leftDisk notes that one message of a link no longer waits for its sender's disk.
func (o *linkOrder) leftDisk(link senderLink) {
	waiting := o.unsent[link]
	waiting.count--
	o.unsent[link] = waiting
}

// delay returns the delay d of a copy, lengthened so that the copy arrives after all earlier copies on its link. It
// records the new arrival time.
func (o *linkOrder) delay(from, to NodeID, now Time, d time.Duration) time.Duration {
	link := [2]NodeID{from, to}
	d = max(d, o.lastArrival[link].Sub(now)+o.gap)
	o.lastArrival[link] = now.Add(d)
	return d
}

// keepAheadOfNewArrivals counts a message that has waited at a node and is now due. On FIFO links, yieldsToBacklog then
// makes the messages that arrive at this instant go after it.
func (w *World) keepAheadOfNewArrivals(id NodeID) {
	if w.net.fifo != nil {
		w.net.fifo.dueAfterWaiting[id]++
	}
}

// yieldsToBacklog keeps a link FIFO at the instant at which its receiver handles messages that have waited there. If the
// message in slot i is a new arrival, it is queued again behind those, and the result is true. If it has waited itself,
// it is counted off.
func (w *World) yieldsToBacklog(i uint32, to NodeID, path deliveryPath) bool {
	backlog := &w.net.fifo.dueAfterWaiting[to]
	if *backlog == 0 {
		return false
	}
	if path != viaNetwork {
		*backlog--
		return false
	}
	w.popKeepingSlot(i)
	w.pending.queue.push(key{uint64(w.now), w.nextRank(i)})
	return true
}
