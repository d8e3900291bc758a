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
	last    uint64 // the time of bucket 0
	used    uint64 // bit b-1 set: bucket b is not empty
	now     []key  // bucket 0, starting at head, in rank order
	head    int
	odd     []key // the keys of bucket 0 that arrived out of order, as a heap by rank
	buckets [65]*chunk
	free    *chunk
	touch   func([]key) // prefetches the data for keys that will be popped soon; may be nil
}

// chunk is a piece of a bucket. Buckets are linked lists of chunks, so that memory use is proportional to the number of
// pending events.
type chunk struct {
	next *chunk
	n    int
	keys [255]key
}

func newRadixHeap(last uint64) *radixHeap { return &radixHeap{last: last} }

func (h *radixHeap) push(k key) {
	b := bits.Len64(k.time ^ h.last)
	if b == 0 {
		h.pushNow(k)
		return
	}
	c := h.buckets[b]
	if c == nil || c.n == len(c.keys) {
		c = h.newChunk(c)
		h.buckets[b] = c
		h.used |= 1 << (b - 1)
	}
	c.keys[c.n] = k
	c.n++
}

func (h *radixHeap) newChunk(next *chunk) *chunk {
	c := h.free
	if c == nil {
		return &chunk{next: next}
	}
	h.free = c.next
	c.next, c.n = next, 0
	return c
}

// min returns the smallest key, or never if the heap is empty.
func (h *radixHeap) min() key {
	if h.head == len(h.now) && len(h.odd) == 0 && !h.refill() {
		return never
	}
	if h.oddIsNext() {
		return h.odd[0]
	}
	return h.now[h.head]
}

// oddIsNext reports whether the next key to pop is in h.odd, the heap of keys that arrived out of order, and not in the
// FIFO queue h.now. At least one of the two must be nonempty.
func (h *radixHeap) oddIsNext() bool {
	return len(h.odd) > 0 && (h.head == len(h.now) || h.odd[0].rank < h.now[h.head].rank)
}

// refill redistributes the lowest nonempty bucket, so that bucket 0 holds the keys with the earliest time.
func (h *radixHeap) refill() bool {
	if h.used == 0 {
		return false
	}
	b := bits.TrailingZeros64(h.used) + 1
	first := oldestFirst(h.buckets[b])
	h.buckets[b] = nil
	h.used &= h.used - 1
	least := ^uint64(0)
	for c := first; c != nil; c = c.next {
		for _, k := range c.keys[:c.n] {
			least = min(least, k.time)
		}
	}
	h.last = least
	if h.touch != nil && first.next == nil {
		h.touch(first.keys[:first.n])
	}
	h.repush(first)
	return true
}

// repush pushes the keys of a list of chunks again, and frees the chunks.
func (h *radixHeap) repush(c *chunk) {
	for c != nil {
		for _, k := range c.keys[:c.n] {
			h.push(k)
		}
		next := c.next
		c.next, h.free = h.free, c
		c = next
	}
}

// oldestFirst reverses a bucket's list of chunks.
func oldestFirst(c *chunk) *chunk {
	var before *chunk
	for c != nil {
		c.next, before, c = before, c, c.next
	}
	return before
}

// back lowers the radix heap's base time to t. It is needed when min has peeked at a later event that was not executed.
// Only keys in the buckets below the highest bit in which t differs from the old base time have to move, and they all
// move to that bit's bucket.
func (h *radixHeap) back(t uint64) {
	if t >= h.last {
		return
	}
	b := bits.Len64(t ^ h.last)
	h.last = t
	for _, k := range h.now[h.head:] {
		h.push(k)
	}
	for _, k := range h.odd {
		h.push(k)
	}
	h.now, h.head, h.odd = h.now[:0], 0, h.odd[:0]
	for i := 1; i < b; i++ {
		h.repush(oldestFirst(h.buckets[i]))
		h.buckets[i] = nil
	}
	h.used &^= 1<<(b-1) - 1
}

func (h *radixHeap) pushNow(k key) {
	if n := len(h.now); n == h.head || h.now[n-1].rank < k.rank {
		h.now = append(h.now, k)
		return
	}
	h.odd = append(h.odd, k)
	for i := len(h.odd) - 1; i > 0; {
		p := (i - 1) / 2
		if h.odd[p].rank < h.odd[i].rank {
			break
		}
		h.odd[p], h.odd[i] = h.odd[i], h.odd[p]
		i = p
	}
}

// ahead is the number of simultaneous events whose data is prefetched at once.
const ahead = 32

// pop removes the key that min returned.
func (h *radixHeap) pop() {
	if h.oddIsNext() {
		h.popOdd()
		return
	}
	h.head++
	switch left := len(h.now) - h.head; {
	case left == 0:
		h.now, h.head = h.now[:0], 0
	case h.head%ahead == 0 && h.touch != nil:
		h.touch(h.now[h.head:min(h.head+ahead, len(h.now))])
	}
}

func (h *radixHeap) popOdd() {
	n := len(h.odd) - 1
	h.odd[0] = h.odd[n]
	h.odd = h.odd[:n]
	for i := 0; ; {
		c := 2*i + 1
		if c >= n {
			return
		}
		if c+1 < n && h.odd[c+1].rank < h.odd[c].rank {
			c++
		}
		if h.odd[i].rank < h.odd[c].rank {
			return
		}
		h.odd[i], h.odd[c] = h.odd[c], h.odd[i]
		i = c
	}
}

func (h *radixHeap) clone() *radixHeap {
	c := *h
	c.free, c.touch = nil, nil
	c.now, c.odd = append([]key(nil), h.now...), append([]key(nil), h.odd...)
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
