package sim

// key is a pending event's priority in the queue: its time, then a tie-breaking rank. Ranks are unique because their
// low bits hold the index of the event's slot.
type key struct {
	time uint64 // a Time, never negative
	rank uint64 // sequence number (a hash if shuffling) << slotBits | slot
}

const (
	slotBits = 24
	slotMask = 1<<slotBits - 1
	seqMask  = 1<<(64-slotBits) - 1
)

// noKey is the key of an empty leaf or an empty queue. It is greater than the key of every event.
var noKey = key{^uint64(0), ^uint64(0)}

// slot returns the index of the event's slot.
func (k key) slot() uint32 { return uint32(k.rank & slotMask) }

// less orders keys by time, and simultaneous keys by rank.
func less(a, b key) bool { return a.time < b.time || a.time == b.time && a.rank < b.rank }

// queue is the priority queue of pending events. With up to treeLimit slots it is a tournament tree with one leaf per
// slot; with more it is a radix heap. Both pop in key order.
type queue struct {
	tree  tournament
	radix *radixHeap // if not nil, used instead of tree
}

const treeLimit = 1 << 16

// push adds the event in a slot. In a tournament tree it may also move an event that is already queued.
func (q *queue) push(k key) {
	if q.radix != nil {
		q.radix.push(k)
		return
	}
	q.tree.set(k.slot(), k)
}

// min returns the smallest key, or noKey if the queue is empty.
func (q *queue) min() key {
	if q.radix != nil {
		return q.radix.min()
	}
	return q.tree.nodes[1]
}

// clone returns an independent copy.
func (q *queue) clone() queue {
	c := queue{tree: q.tree.clone()}
	if q.radix != nil {
		c.radix = q.radix.clone()
	}
	return c
}

// grow makes room for slots 0..n-1, and switches to the radix heap when n exceeds treeLimit.
func (q *queue) grow(n int, now Time) {
	if q.radix != nil {
		return
	}
	if n <= treeLimit {
		q.tree.grow(n)
		return
	}
	q.radix = newRadixHeap(uint64(now))
	for _, k := range q.tree.leaves() {
		if k != noKey {
			q.radix.push(k)
		}
	}
	q.tree = tournament{}
}
