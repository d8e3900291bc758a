package services

import (
	"iter"
	"maps"
	"math"
	"slices"

	"lightcone/sim"
)

// queue holds the requests that wait for a worker.
type queue struct {
	lanes [2]ring[waiter] // urgent requests, then the others; with ByDeadline each is a binary heap
	n     int

	gone   map[uint32]bool // serials of removed requests that are still in the lanes; n does not count them
	tidyAt int             // the length at or below which the queue needs tidying: 0, or any length while gone is set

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
		rise(lane, lane.n-1)
	}
}

// rise moves element i of a heap up to its place.
func rise(heap *ring[waiter], i int) {
	for ; i > 0 && heap.at(i).before(heap.at((i-1)/2)); i = (i - 1) / 2 {
		*heap.at(i), *heap.at((i - 1) / 2) = *heap.at((i - 1) / 2), *heap.at(i)
	}
}

func (q *queue) lane(urgent bool) *ring[waiter] {
	if urgent {
		return &q.lanes[0]
	}
	return &q.lanes[1]
}

// remove takes a request out of the queue. Its entry stays in its lane until tidy gets to it, so that canceling
// requests in the middle of a long queue needs no search.
func (q *queue) remove(cfg *Queue, serial uint32) {
	if q.gone == nil {
		q.gone, q.tidyAt = map[uint32]bool{}, math.MaxInt
	}
	q.gone[serial] = true
	q.shrink(cfg)
}

func (q *queue) shrink(cfg *Queue) {
	q.n--
	if q.n <= q.tidyAt {
		q.tidy(cfg)
	}
}

// tidy resets an empty queue, and discards the entries of removed requests: those that pop could take next or, once
// they outnumber the others, all of them.
func (q *queue) tidy(cfg *Queue) {
	if q.n == 0 {
		q.long, q.standing = false, false
	}
	switch {
	case q.gone == nil:
	case len(q.gone) > q.n:
		q.compact(cfg)
	default:
		q.trim(cfg, &q.lanes[0])
		q.trim(cfg, &q.lanes[1])
	}
}

func (q *queue) trim(cfg *Queue, lane *ring[waiter]) {
	for lane.n > 0 && q.gone[lane.at(0).serial] {
		delete(q.gone, lane.at(0).serial)
		if cfg.Order == ByDeadline {
			earliest(lane)
		} else {
			lane.first()
		}
	}
	for lane.n > 0 && q.gone[lane.at(lane.n-1).serial] {
		delete(q.gone, lane.last().serial)
	}
}

func (q *queue) compact(cfg *Queue) {
	lanes, gone := q.lanes, q.gone
	q.lanes, q.n, q.gone, q.tidyAt = [2]ring[waiter]{}, 0, nil, 0
	for l, lane := range lanes {
		for i := range lane.n {
			if w := lane.at(i); !gone[w.serial] {
				q.push(cfg, *w, l == 0)
			}
		}
	}
}

// pop removes the next request and reports whether to shed it.
func (q *queue) pop(cfg *Queue, now sim.Local) (slot uint32, shed bool) {
	lane := &q.lanes[0]
	if lane.n == 0 {
		lane = &q.lanes[1]
	}
	switch cfg.Order {
	case "", FIFO:
		slot = lane.first().slot
	case ByDeadline:
		slot = earliest(lane)
	case LIFO:
		slot = lane.last().slot
	case AdaptiveLIFO:
		if q.watch(cfg, lane, now); q.standing {
			slot = lane.last().slot
		} else {
			slot = lane.first().slot
		}
	case CoDel:
		q.watch(cfg, lane, now)
		slot, shed = lane.first().slot, q.standing && q.long
	}
	q.shrink(cfg)
	return slot, shed
}

// watch updates long and standing from the wait of the oldest request.
func (q *queue) watch(cfg *Queue, lane *ring[waiter], now sim.Local) {
	long := now.Sub(lane.at(0).came) > cfg.Target
	if long && !q.long {
		q.since = now
	}
	q.long, q.standing = long, q.standing || long && now.Sub(q.since) >= cfg.Interval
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
				if w := q.lanes[l].at(i); !q.gone[w.serial] && !yield(w) {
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
	q.gone = maps.Clone(q.gone)
	return q
}
