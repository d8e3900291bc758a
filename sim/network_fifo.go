package sim

import (
	"maps"
	"slices"
	"time"
)

// linkOrder is the state that keeps links FIFO.
type linkOrder struct {
	gap             time.Duration // the least time between two arrivals on a link
	dueAfterWaiting []int         // by node: the messages that have waited there, and are due at this instant
	yielded         []uint32      // the slots of the arrivals that yieldsToBacklog has queued again, in their first order

	links   []orderedLink     // with few nodes, indexed by from*nodes+to
	indexOf map[[2]NodeID]int // with many nodes, the index in links of each link that has been used; otherwise nil
}

// orderedLink is the state of one FIFO link.
type orderedLink struct {
	lastArrival Time   // of the last copy
	unsent      int32  // the messages that wait for the sender's disk
	incarnation uint32 // of the sender of those messages; a crash discards them
	barrier     Time   // of the last of those messages
}

// maxNodesInLinkTable is the number of nodes up to which a linkOrder has a table of all links. Each fork copies it.
const maxNodesInLinkTable = 64

// newLinkOrder returns nil unless the configuration or its network asks for FIFO links.
func newLinkOrder(cfg *Config) *linkOrder {
	_, isHunted := cfg.Network.(orderedNetwork)
	if !isHunted && !cfg.FIFO {
		return nil
	}
	o := &linkOrder{dueAfterWaiting: make([]int, cfg.Nodes)}
	// Config.Shuffle reorders simultaneous arrivals. The saved runs of hunts have the gap even without it.
	if cfg.Shuffle || isHunted {
		o.gap = time.Nanosecond
	}
	if cfg.Nodes <= maxNodesInLinkTable {
		o.links = make([]orderedLink, cfg.Nodes*cfg.Nodes)
	} else {
		o.indexOf = map[[2]NodeID]int{}
	}
	return o
}

// clone returns an independent copy, or nil if the world does not keep links FIFO.
func (o *linkOrder) clone() *linkOrder {
	if o == nil {
		return nil
	}
	return &linkOrder{
		gap:             o.gap,
		dueAfterWaiting: slices.Clone(o.dueAfterWaiting),
		yielded:         slices.Clone(o.yielded),
		links:           slices.Clone(o.links),
		indexOf:         maps.Clone(o.indexOf),
	}
}

// nodes returns the number of nodes.
func (o *linkOrder) nodes() int { return len(o.dueAfterWaiting) }

// link returns the state of a link. The result is valid until the next call.
func (o *linkOrder) link(from, to NodeID) *orderedLink {
	if o.indexOf == nil {
		return &o.links[int(from)*o.nodes()+int(to)]
	}
	i, isUsed := o.indexOf[[2]NodeID{from, to}]
	if !isUsed {
		i = len(o.links)
		o.indexOf[[2]NodeID{from, to}] = i
		o.links = append(o.links, orderedLink{})
	}
	return &o.links[i]
}

// peek returns a copy of the state of a link. Unlike link, it changes nothing.
func (o *linkOrder) peek(from, to NodeID) orderedLink {
	if _, isUsed := o.indexOf[[2]NodeID{from, to}]; o.indexOf != nil && !isUsed {
		return orderedLink{}
	}
	return *o.link(from, to)
}

// orderedBarrier returns the time until which a new message on a FIFO link must wait at its sender, given the barrier of
// its handler. A message that needs no write itself must still wait if an earlier message on its link does. Otherwise it
// would overtake that message. A message that has to wait for the disk is counted, until sendAfterWrite counts it off.
func (w *World) orderedBarrier(from, to NodeID, barrier Time) Time {
	link := w.net.fifo.link(from, to)
	if incarnation := w.nodes[from].incarnation; link.incarnation != incarnation {
		link.incarnation = incarnation
		link.unsent = 0
	}
	if barrier == noBarrier || barrier == afterProcessor { // the message itself waits for no write
		if link.unsent == 0 {
			return barrier
		}
		barrier = link.barrier
	}
	link.unsent++
	link.barrier = barrier
	return barrier
}

// moveBarriers follows retimeSyncs, which has moved the messages that wait for a node's disk from old to new times.
func (o *linkOrder) moveBarriers(from NodeID, newTimes map[Time]Time) {
	for to := range NodeID(o.nodes()) {
		link := o.link(from, to)
		if due, isMoved := newTimes[link.barrier]; isMoved {
			link.barrier = due
		}
	}
}

// delay returns the delay d of a copy, lengthened so that the copy arrives after all earlier copies on its link. It
// records the new arrival time.
func (o *linkOrder) delay(from, to NodeID, now Time, d time.Duration) time.Duration {
	link := o.link(from, to)
	d = max(d, link.lastArrival.Sub(now)+o.gap)
	link.lastArrival = now.Add(d)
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
	o := w.net.fifo
	backlog := &o.dueAfterWaiting[to]
	if *backlog == 0 && len(o.yielded) == 0 {
		return false
	}
	if path != viaNetwork {
		*backlog--
		return false
	}
	if !slices.Contains(o.yielded, i) {
		o.yielded = append(o.yielded, i)
	}
	// The backlog may grow between two arrivals on a link, so their new ranks alone would not keep their order.
	first := slices.IndexFunc(o.yielded, func(j uint32) bool {
		return w.pending.slots[j].from == w.pending.slots[i].from && w.pending.slots[j].to == to
	})
	if *backlog == 0 && o.yielded[first] == i {
		o.yielded = slices.Delete(o.yielded, first, first+1)
		return false
	}
	w.popKeepingSlot(i)
	w.pending.queue.push(key{uint64(w.now), w.nextRank(i)})
	return true
}
