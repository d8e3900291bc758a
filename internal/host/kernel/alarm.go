package kernel

import (
	"container/heap"
	"time"

	"lightcone/sim"
)

// alarm is one of the kernel's own timers.
type alarm struct {
	at    sim.Local
	ring  func()
	index int // the position in the heap, or -1 once the alarm has fired or been stopped
}

// alarms is a heap of pending alarms.
type alarms []*alarm

// after sets an alarm on the process's monotonic clock.
func (p *process) after(d time.Duration, ring func()) *alarm {
	a := &alarm{at: p.env.Now() + sim.Local(d), ring: ring}
	heap.Push(&p.alarms, a)
	return a
}

// sinceEvent converts a timeout that the program starts now into one that starts with the event. It would otherwise expire
// early by the program's clock.
func (p *process) sinceEvent(timeout time.Duration) time.Duration {
	if timeout <= 0 {
		return timeout
	}
	return min(timeout, 1<<62) + time.Duration(Patched.Lead(p.id))
}

func (a *alarm) pending() bool { return a != nil && a.index >= 0 }

// stop cancels an alarm, which may be nil.
func (h *alarms) stop(a *alarm) {
	if a.pending() {
		heap.Remove(h, a.index)
	}
}

// fire rings the alarms that are due.
func (h *alarms) fire(now sim.Local) {
	for len(*h) > 0 && (*h)[0].at <= now {
		heap.Pop(h).(*alarm).ring()
	}
}

func (h alarms) Len() int           { return len(h) }
func (h alarms) Less(i, j int) bool { return h[i].at < h[j].at }

func (h alarms) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].index, h[j].index = i, j
}

func (h *alarms) Push(x any) {
	a := x.(*alarm)
	a.index = len(*h)
	*h = append(*h, a)
}

func (h *alarms) Pop() any {
	a := (*h)[len(*h)-1]
	*h, a.index = (*h)[:len(*h)-1], -1
	return a
}
