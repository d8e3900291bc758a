package simfs

import (
	"slices"

	"lightcone/sim"
)

const (
	pTorn    = 2.0 / 3 // that a prefix ends inside a write, if any write can be torn
	pGarbage = 0.25    // that blocks whose data was lost hold garbage instead of zeros
)

// tornPrefix returns a proper prefix of a file's changes. Its last element may be a shortened copy of a write.
func (c *powerFailure) tornPrefix(ops []*op, r *sim.Rand) []*op {
	var tearable []int
	for i, o := range ops {
		if o.kind == opWrite && roundUp(o.off+1, c.atomicUnit(o)) < o.end() {
			tearable = append(tearable, i)
		}
	}
	if len(tearable) == 0 || !r.Bool(pTorn) {
		return ops[:r.IntN(len(ops))]
	}
	last := tearable[r.IntN(len(tearable))]
	o := ops[last]
	unit := c.atomicUnit(o)
	first := roundUp(o.off+1, unit)
	boundaries := (roundUp(o.end(), unit) - first) / unit
	end := first + unit*int64(r.IntN(int(boundaries)))
	return append(slices.Clip(ops[:last]), o.part(o.off, end))
}

// atomicUnit returns the size of the aligned parts of a write that reach the disk atomically.
func (c *powerFailure) atomicUnit(o *op) int64 {
	if c.model.hasOneJournal() && o.grows() {
		return pageSize // the size grows only once a whole block is written
	}
	return sectorSize
}

// part returns the part of a write between two offsets in the file.
func (o *op) part(start, end int64) *op {
	part := *o
	part.off = start
	part.data = o.data[start-o.off : end-o.off]
	return &part
}

// A reordering is a crash in which a file's pages or sectors reached the disk at different times. Each of these units
// holds what the page cache held at some moment, so it has a prefix of the writes to it.
type reordering struct {
	unit    int64
	reached map[int64]int // by a unit's offset: the unit has the writes among this many of the file's changes
	garbage *sim.Rand     // nil if new blocks read as zeros
}

// reorder decides about a file's changes, given the prefix of them that determines its size and attributes.
func (c *powerFailure) reorder(ops, prefix []*op, r *sim.Rand) {
	size := ops[0].size
	// Writes after a lost truncation went to other blocks than the ones that the file still has.
	shrinks := func(o *op) bool { return o.kind == opTruncate && o.off < o.size }
	if i := slices.IndexFunc(ops[len(prefix):], shrinks); i >= 0 {
		ops = ops[:len(prefix)+i]
	}
	order := c.newReordering(ops, prefix, r)
	allocated := roundUp(size, pageSize) // the blocks below this offset were the file's before
	for i, o := range ops {
		inPrefix := i < len(prefix)
		switch {
		case o.kind == opWrite:
			if inPrefix {
				size = max(size, prefix[i].end())
			}
			c.left[o] = order.remainsOf(o, i, size, allocated)
		case inPrefix:
			if o.kind == opTruncate {
				size = o.off
				allocated = min(allocated, roundUp(size, pageSize))
			}
			c.left[o] = whole(o)
		}
	}
}

func (c *powerFailure) newReordering(ops, prefix []*op, r *sim.Rand) *reordering {
	order := &reordering{unit: pageSize, reached: map[int64]int{}}
	if r.Bool(0.5) {
		order.unit = sectorSize
	}
	if r.Bool(pGarbage) {
		order.garbage = r
	}
	versions := map[int64]int{} // by unit: how many states the crash has chosen from
	for i, o := range ops {
		if o.kind != opWrite {
			continue
		}
		for at := roundDown(o.off, order.unit); at < o.end(); at += order.unit {
			appended := i < len(prefix) && prefix[i].grows() && at < prefix[i].end() && at+order.unit > o.size
			if appended && !c.model.growsBeforeData() {
				versions[at] = 0 // the new size implies this write
			} else {
				versions[at]++
			}
			if r.IntN(versions[at]+1) == 0 { // reservoir sampling: all states are equally likely
				order.reached[at] = i + 1
			}
		}
	}
	return order
}

// remainsOf returns what is left of a write, which is the file's change number i. The file has the given size afterward.
func (order *reordering) remainsOf(o *op, i int, size, allocated int64) remains {
	var left remains
	if size > o.size {
		left.ops = append(left.ops, &op{kind: opTruncate, ino: o.ino, time: o.time, off: size})
	}
	for at := roundDown(o.off, order.unit); at < min(o.end(), size); at += order.unit {
		start := max(at, o.off)
		end := min(at+order.unit, o.end(), size)
		switch {
		case start >= end:
		case order.reached[at] > i:
			left.gap = left.gap || start > o.off+int64(left.bytes)
			left.bytes += int(end - start)
			left.ops = append(left.ops, o.part(start, end))
		case end <= o.size:
		case order.garbage != nil && at >= allocated && order.reached[at] == 0:
			left.filler = "garbage"
			stale := o.part(start, end)
			stale.data = make([]byte, end-start)
			for k := range stale.data {
				stale.data[k] = byte(order.garbage.Uint64())
			}
			left.ops = append(left.ops, stale)
		case left.filler == "":
			left.filler = "zeros"
		}
	}
	return left
}
