package fault

import (
	"container/heap"
	"iter"

	"lightcone/models/dist"
	"lightcone/sim"
)

// outagesWithCrews yields outages in time order for the case in which failed nodes must wait for one of l.Crews repair crews.
// Each node samples the same times to failure and to repair as it would without waiting. For the kind DiskOld, it also
// yields a backup of the disk at the start of each healthy period.
func (l Renewal) outagesWithCrews(w Window) iter.Seq[Outage] {
	return func(yield func(Outage) bool) {
		queue := newRepairQueue(l, w)
		for _, node := range w.targets(l.Nodes) {
			if !l.yieldBackup(w, node, w.From, yield) {
				return
			}
		}
		for len(queue.failures) > 0 {
			// Take the earliest failure. Once it is repaired, its entry in the heap becomes the node's next failure.
			f := &queue.failures[0]
			if f.at >= w.Until {
				heap.Pop(&queue.failures) // this node does not fail again within the window
				continue
			}
			repaired := queue.repair(f)
			o := Outage{From: f.at, To: repaired, Action: l.action(w, f.node, f.number, &f.detailRand)}
			if !yield(o) || !l.yieldBackup(w, f.node, repaired, yield) {
				return
			}
			f.at = repaired.Add(atLeast1ns(dist.Duration(l.Up, &f.upRand)))
			f.number++
			heap.Fix(&queue.failures, 0)
		}
	}
}

// repairQueue holds the nodes ordered by next failure, and the crews ordered by when they become free.
type repairQueue struct {
	renewal     Renewal
	failures    failures
	crewsFreeAt times
}

// newRepairQueue returns a queue in which all crews are free, and each node's first failure has been sampled.
func newRepairQueue(l Renewal, w Window) *repairQueue {
	queue := &repairQueue{renewal: l, crewsFreeAt: make(times, l.Crews)}
	for i := range queue.crewsFreeAt {
		queue.crewsFreeAt[i] = w.From
	}
	for _, node := range w.targets(l.Nodes) {
		f := failure{
			node:       node,
			number:     1,
			upRand:     w.Rand(uint64(node), forUp),
			downRand:   w.Rand(uint64(node), forDown),
			detailRand: w.Rand(uint64(node), forDetails),
		}
		f.at = w.From.Add(atLeast1ns(dist.Duration(l.Up, &f.upRand)))
		queue.failures = append(queue.failures, f)
	}
	heap.Init(&queue.failures)
	return queue
}

// repair assigns the earliest free crew to a failure, and returns when the repair finishes. Failures are processed in
// time order, so service is first come, first served.
func (queue *repairQueue) repair(f *failure) sim.Time {
	begun := max(f.at, queue.crewsFreeAt[0])
	done := sampleRepair(begun, queue.renewal.Down, &f.downRand)
	queue.crewsFreeAt[0] = done
	heap.Fix(&queue.crewsFreeAt, 0)
	return done
}

// failure is a node's next failure, with its number, counting from 1, and the node's random streams.
type failure struct {
	at                           sim.Time
	node                         sim.NodeID
	number                       int
	upRand, downRand, detailRand sim.Rand
}

// failures is a min-heap by time.
type failures []failure

func (f failures) Len() int      { return len(f) }
func (f failures) Swap(i, j int) { f[i], f[j] = f[j], f[i] }
func (f *failures) Push(x any)   { *f = append(*f, x.(failure)) }

// Less orders failures by time. Ties go to the lower node, so that the order does not depend on the layout of the heap.
func (f failures) Less(i, j int) bool {
	return f[i].at < f[j].at || f[i].at == f[j].at && f[i].node < f[j].node
}

// Pop removes and returns the last element, as container/heap requires.
func (f *failures) Pop() any {
	last := len(*f) - 1
	x := (*f)[last]
	*f = (*f)[:last]
	return x
}

// times is a min-heap.
type times []sim.Time

func (t times) Len() int           { return len(t) }
func (t times) Swap(i, j int)      { t[i], t[j] = t[j], t[i] }
func (t times) Less(i, j int) bool { return t[i] < t[j] }
func (t *times) Push(x any)        { *t = append(*t, x.(sim.Time)) }

// Pop removes and returns the last element, as container/heap requires.
func (t *times) Pop() any {
	last := len(*t) - 1
	x := (*t)[last]
	*t = (*t)[:last]
	return x
}
