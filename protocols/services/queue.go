package services

import (
	"iter"
	"slices"

	"lightcone/sim"
)

// queue holds the requests that wait for a worker.
type queue struct {
	lanes [2]ring[waiter] // urgent requests, then the others; with ByDeadline each is a binary heap
	n     int

	long     bool      // the oldest request has exceeded the target delay at every recent check
	since    sim.Local // when long became true
	standing bool      // long has lasted a whole interval, and the queue has not emptied since
}

type waiter struct {
	slot, serial   uint32
	came, deadline sim.Local
}

func (a *waiter) before(b *waiter) bool {
	return a.deadline < b.deadline || a.deadline == b.deadline && int32(a.serial-b.serial) < 0
}

func (q *queue) push(cfg *Queue, w waiter, urgent bool) {
	lane := q.lane(urgent)
	lane.push(w)
	q.n++
	if cfg.Order == ByDeadline {
		rise(lane, lane.n-1, false)
	}
}

// rise moves element i of a heap up to its place or, if toRoot is set, all the way.
func rise(heap *ring[waiter], i int, toRoot bool) {
	for ; i > 0 && (toRoot || heap.at(i).before(heap.at((i-1)/2))); i = (i - 1) / 2 {
		*heap.at(i), *heap.at((i - 1) / 2) = *heap.at((i - 1) / 2), *heap.at(i)
	}
}

func (q *queue) lane(urgent bool) *ring[waiter] {
	if urgent {
		return &q.lanes[0]
	}
	return &q.lanes[1]
}

// remove takes a request out of the queue. It searches from both ends, since canceled requests are usually the oldest
// or the newest.
func (q *queue) remove(cfg *Queue, slot uint32, urgent bool) {
	lane, i := q.lane(urgent), 0
	for lane.at(i).slot != slot && lane.at(lane.n-1-i).slot != slot {
		i++
	}
	if lane.at(i).slot != slot {
		i = lane.n - 1 - i
	}
	if cfg.Order == ByDeadline {
		rise(lane, i, true)
		earliest(lane)
	} else {
		lane.remove(i)
	}
	q.shrink()
}

func (q *queue) shrink() {
	q.n--
	if q.n == 0 {
		q.long, q.standing = false, false
	}
}

// pop removes the next request and reports whether to shed it.
func (q *queue) pop(cfg *Queue, now sim.Local) (slot uint32, shed bool) {
	lane := &q.lanes[0]
	if lane.n == 0 {
		lane = &q.lanes[1]
	}
	long := now.Sub(lane.at(0).came) > cfg.Target
	if long && !q.long {
		q.since = now
	}
	q.long, q.standing = long, q.standing || long && now.Sub(q.since) >= cfg.Interval
	switch {
	case cfg.Order == ByDeadline:
		slot = earliest(lane)
	case cfg.Order == LIFO, cfg.Order == AdaptiveLIFO && q.standing:
		slot = lane.last().slot
	default:
		slot, shed = lane.first().slot, cfg.Order == CoDel && q.standing && long
	}
	q.shrink()
	return slot, shed
}

// earliest removes and returns the root of a heap.
func earliest(heap *ring[waiter]) uint32 {
	root, i := heap.at(0).slot, 0
	w := heap.last()
	for child := 1; child < heap.n; child = 2*i + 1 {
		if child+1 < heap.n && heap.at(child+1).before(heap.at(child)) {
			child++
		}
		if !heap.at(child).before(&w) {
			break
		}
		*heap.at(i), i = *heap.at(child), child
	}
	*heap.at(i) = w
	return root
}

func (q *queue) all() iter.Seq[*waiter] {
	return func(yield func(*waiter) bool) {
		for l := range q.lanes {
			for i := range q.lanes[l].n {
				if !yield(q.lanes[l].at(i)) {
					return
				}
			}
		}
	}
}

func (q queue) clone() queue {
	for i := range q.lanes {
		q.lanes[i].room = slices.Clone(q.lanes[i].room)
	}
	return q
}
