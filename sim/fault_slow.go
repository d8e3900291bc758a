package sim

import "time"

// Slow is a performance failure (Cristian 1991): the node runs Factor times slower than a node whose handlers take
// Work. Messages and expired timers wait in a FIFO queue. The node spends Work x Factor on each one and then runs its
// handler. If events arrive faster than that, the queue grows without bound, which models a gray failure. The node's
// disk is also slower by Factor. When the condition is healed, the queued events are handled immediately, in order.
//
// The Init after a restart is not delayed, and a timer that is canceled or reset while queued costs no work. A pause
// suspends the work. If several Slow conditions are active, their factors multiply and the largest Work applies.
//
// On a node with a [Processor], Work is added to the cost of each message and timer, and Factor multiplies all costs.
// When the condition is healed, the processor works off the queue at its normal speed.
type Slow struct {
	Name   string
	Node   NodeID
	Factor float64       // at least 1
	Work   time.Duration // if 0, only the processor, the disk and Env.Work are slowed
}

func (a Slow) Apply(c *Control) { c.begin(a) }
func (a Slow) Label() string    { return a.Name }
func (a Slow) subject() NodeID  { return a.Node }
func (a Slow) String() string   { return format(a) }

// Validate reports every problem with the action, for a world with the given number of nodes.
func (a Slow) Validate(nodes int) error { return validate(a, nodes) }

// Work is like After, for a timer that models processing time. If the node is [Slow] when the work starts, the timer
// takes Factor times d.
func (e *Env) Work(d time.Duration, tag any) Timer {
	w := e.world()
	w.totals.stats.Tasks++
	if x := w.cold[e.id]; x != nil && x.slowness > 1 {
		d = scaled(d, x.slowness)
	}
	return w.setTimer(e.id, d, tag)
}

// load is the combined slowdown of a node.
type load struct {
	work   time.Duration
	factor float64 // 0 means 1
	disk   float64 // 0 means 1
}

func (l *load) add(work time.Duration, factor float64) {
	l.work = max(l.work, work)
	l.factor = float64(max(l.factor, 1) * factor)
}

func (l *load) diskFactor() float64 { return float64(max(l.factor, 1) * max(l.disk, 1)) }

// handler returns how long a handler takes.
func (l *load) handler() time.Duration {
	if l.work == 0 {
		return 0
	}
	return scaled(l.work, l.factor)
}

// longest is the longest time that a job can take, about 146 years.
const longest = 1 << 62

// scaled returns d times f, clamped to between 1 ns and longest.
func scaled(d time.Duration, f float64) time.Duration {
	x := float64(float64(d) * f)
	return time.Duration(max(1, min(x, longest)))
}

// load sets how long a node's handlers take from now on.
func (w *World) load(id NodeID, work time.Duration) {
	x := w.cold[id]
	was := x.server.work
	x.server.work = work
	if x.processor != nil {
		w.changeSpeed(id)
	} else if was > 0 && work == 0 {
		w.dismiss(id)
	}
}

// dismiss ends a node's slowness. Its queued jobs are handled immediately, or when it resumes if it is paused.
func (w *World) dismiss(id NodeID) {
	x := w.cold[id]
	queue := x.server.queue
	x.server = server{turn: x.server.turn}
	var first []uint32
	for _, j := range queue {
		if w.void(j) {
			continue
		}
		if j.link != 0 {
			w.pending.slots[j.slot].kind = slotDead
		}
		first = append(first, j.slot)
	}
	x.waiting = append(first, x.waiting...)
	if w.nodes[id].status&statusPaused == 0 {
		w.handleWaiting(id)
	}
}
