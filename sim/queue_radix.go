package sim

import "math/bits"

// radixHeap is a monotone priority queue: a pushed key is never smaller than the last key popped (Ahuja, Mehlhorn,
// Orlin, Tarjan, JACM 1990). Bucket b > 0 holds the keys whose time first differs from the last popped time in bit b-1,
// and bucket 0 holds the keys with exactly that time. Each key moves down at most 64 times, and there is nothing to
// tune.
//
// Keys stay in push order as they move down, and push order is rank order for all but a few keys. Bucket 0 is therefore
// a FIFO queue, plus a binary heap for those few. A million simultaneous events need no comparisons.
type radixHeap struct {
	baseTime        uint64 // the time of bucket 0
	nonemptyBuckets uint64 // bit b-1 set: bucket b is not empty
	inOrder         []key  // bucket 0, starting at head, in rank order
	head            int
	outOfOrder      []key // the keys of bucket 0 that arrived out of order, as a heap by rank
	buckets         [65]*chunk
	free            *chunk
	prefetch        func([]key) // prefetches the data for keys that will be popped soon; may be nil
}

// chunk is a piece of a bucket. Buckets are linked lists of chunks, so that memory use is proportional to the number of
// pending events.
type chunk struct {
	next *chunk
	n    int
	keys [255]key
}

// newRadixHeap returns an empty heap for keys whose times are at least last.
func newRadixHeap(last uint64) *radixHeap { return &radixHeap{baseTime: last} }

// push adds a key to the bucket for the highest bit in which its time differs from h.baseTime. The time must not be before
// h.baseTime.
func (h *radixHeap) push(k key) {
	b := bits.Len64(k.time ^ h.baseTime)
	if b == 0 { // the key is due at the base time
		h.pushNow(k)
		return
	}
	c := h.buckets[b]
	if c == nil || c.n == len(c.keys) { // a bucket is a list of chunks, the newest first
		c = h.newChunk(c)
		h.buckets[b] = c
		h.nonemptyBuckets |= 1 << (b - 1)
	}
	c.keys[c.n] = k
	c.n++
}

// newChunk returns an empty chunk that links to next. It reuses a free chunk if there is one.
func (h *radixHeap) newChunk(next *chunk) *chunk {
	c := h.free
	if c == nil {
		return &chunk{next: next}
	}
	h.free = c.next
	c.next = next
	c.n = 0
	return c
}

// all yields every key, in no particular order.
func (h *radixHeap) all(yield func(key) bool) {
	lists := [][]key{h.inOrder[h.head:], h.outOfOrder}
	for _, first := range h.buckets {
		for c := first; c != nil; c = c.next {
			lists = append(lists, c.keys[:c.n])
		}
	}
	for _, list := range lists {
		for _, k := range list {
			if !yield(k) {
				return
			}
		}
	}
}

// min returns the smallest key, or noKey if the heap is empty.
func (h *radixHeap) min() key {
	// Bucket 0 has the earliest keys, in a FIFO queue and a binary heap. Refill it if both are empty.
	if h.head == len(h.inOrder) && len(h.outOfOrder) == 0 && !h.refill() {
		return noKey
	}
	if h.outOfOrderIsNext() {
		return h.outOfOrder[0]
	}
	return h.inOrder[h.head]
}

// outOfOrderIsNext reports whether the next key to pop is in h.outOfOrder, the heap of keys that arrived out of order, and not in the
// FIFO queue h.inOrder. At least one of the two must be nonempty.
func (h *radixHeap) outOfOrderIsNext() bool {
	return len(h.outOfOrder) > 0 && (h.head == len(h.inOrder) || h.outOfOrder[0].rank < h.inOrder[h.head].rank)
}

// refill redistributes the lowest nonempty bucket, so that bucket 0 holds the keys with the earliest time. It returns
// false if the heap is empty.
func (h *radixHeap) refill() bool {
	if h.nonemptyBuckets == 0 {
		return false
	}
	b := bits.TrailingZeros64(h.nonemptyBuckets) + 1
	first := oldestFirst(h.buckets[b]) // keeps the keys in the order in which they were pushed
	h.buckets[b] = nil
	h.nonemptyBuckets &= h.nonemptyBuckets - 1 // clears the lowest bit, which is this bucket's
	earliest := ^uint64(0)
	for c := first; c != nil; c = c.next {
		for _, k := range c.keys[:c.n] {
			earliest = min(earliest, k.time)
		}
	}
	h.baseTime = earliest
	if h.prefetch != nil && first.next == nil { // the bucket is small, so all of its events are due soon
		h.prefetch(first.keys[:first.n])
	}
	h.repush(first)
	return true
}

// repush pushes the keys of a list of chunks again, into their buckets for the new base time, and frees the chunks.
func (h *radixHeap) repush(c *chunk) {
	for c != nil {
		for _, k := range c.keys[:c.n] {
			h.push(k)
		}
		next := c.next
		c.next = h.free
		h.free = c
		c = next
	}
}

// oldestFirst reverses a bucket's list of chunks.
func oldestFirst(c *chunk) *chunk {
	var reversed *chunk
	for c != nil {
		next := c.next
		c.next = reversed
		reversed = c
		c = next
	}
	return reversed
}

// rewind lowers the radix heap's base time to t. It is needed when min has peeked at a later event that was not executed.
// Only keys in the buckets below the highest bit in which t differs from the old base time have to move, and they all
// move to that bit's bucket.
func (h *radixHeap) rewind(t uint64) {
	if t >= h.baseTime {
		return
	}
	b := bits.Len64(t ^ h.baseTime)
	h.baseTime = t
	for _, k := range h.inOrder[h.head:] {
		h.push(k)
	}
	for _, k := range h.outOfOrder {
		h.push(k)
	}
	h.inOrder = h.inOrder[:0]
	h.head = 0
	h.outOfOrder = h.outOfOrder[:0]
	for i := 1; i < b; i++ {
		h.repush(oldestFirst(h.buckets[i]))
		h.buckets[i] = nil
	}
	h.nonemptyBuckets &^= 1<<(b-1) - 1 // buckets 1 to b-1 are now empty
}

// pushNow adds a key to bucket 0. A key that comes in rank order joins the FIFO queue; any other is sifted up in the
// binary heap.
func (h *radixHeap) pushNow(k key) {
	if n := len(h.inOrder); n == h.head || h.inOrder[n-1].rank < k.rank {
		h.inOrder = append(h.inOrder, k)
		return
	}
	h.outOfOrder = append(h.outOfOrder, k)
	for i := len(h.outOfOrder) - 1; i > 0; {
		parent := (i - 1) / 2
		if h.outOfOrder[parent].rank < h.outOfOrder[i].rank {
			break
		}
		h.outOfOrder[parent], h.outOfOrder[i] = h.outOfOrder[i], h.outOfOrder[parent]
		i = parent
	}
}

// prefetchBatch is the number of simultaneous events whose data is prefetched at once.
const prefetchBatch = 32

// pop removes the key that min returned. When it advances in the FIFO queue of simultaneous events, it prefetches the
// data of each next batch.
func (h *radixHeap) pop() {
	if h.outOfOrderIsNext() {
		h.popOutOfOrder()
		return
	}
	h.head++
	switch left := len(h.inOrder) - h.head; {
	case left == 0: // reuse the queue's memory
		h.inOrder = h.inOrder[:0]
		h.head = 0
	case h.head%prefetchBatch == 0 && h.prefetch != nil:
		h.prefetch(h.inOrder[h.head:min(h.head+prefetchBatch, len(h.inOrder))])
	}
}

// popOutOfOrder removes the root of the binary heap, and sifts the last key down from there.
func (h *radixHeap) popOutOfOrder() {
	n := len(h.outOfOrder) - 1
	h.outOfOrder[0] = h.outOfOrder[n]
	h.outOfOrder = h.outOfOrder[:n]
	for i := 0; ; {
		child := 2*i + 1
		if child >= n {
			return
		}
		if child+1 < n && h.outOfOrder[child+1].rank < h.outOfOrder[child].rank {
			child++
		}
		if h.outOfOrder[i].rank < h.outOfOrder[child].rank {
			return
		}
		h.outOfOrder[i], h.outOfOrder[child] = h.outOfOrder[child], h.outOfOrder[i]
		i = child
	}
}

// clone returns an independent copy, without free chunks. The caller must set prefetch, which refers to a world.
func (h *radixHeap) clone() *radixHeap {
	c := *h
	c.free = nil
	c.prefetch = nil
	c.inOrder = append([]key(nil), h.inOrder...)
	c.outOfOrder = append([]key(nil), h.outOfOrder...)
	for b, first := range h.buckets {
		c.buckets[b] = nil
		tail := &c.buckets[b]
		for f := first; f != nil; f = f.next {
			d := *f
			*tail = &d
			tail = &d.next
		}
	}
	return &c
}
