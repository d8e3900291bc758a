package sim

import "time"

// server is the FIFO queue of a node that is slow or has a processor. The node works on the first job.
type server struct {
	work  time.Duration // the time per handler that Slow adds; 0 if the node is not slow
	queue []job
	busy  bool
	due   Time          // if busy, when the first job finishes
	left  time.Duration // if paused while busy, the remaining work
	turn  uint64        // a generation number; completion events of other generations are ignored
	ready uint64        // the TimerSet record of the timer whose work is done and that may now fire
}

// job is a message, timer or charge that is waiting at a node. It is not in the global event queue while it waits.
type job struct {
	slot    uint32        // noSlot for a charge
	link    uint64        // for a timer, its TimerSet record; otherwise 0
	charge  time.Duration // the argument of Env.Charge
	arrived Time
}

// withoutFirst removes the first job of a queue. A queue that becomes empty keeps its memory.
func withoutFirst(queue []job) []job {
	if len(queue) == 1 {
		return queue[:0]
	}
	return queue[1:]
}

// onHold is a sentinel in a timer's slot (words.C) that marks the timer as waiting at a slow node.
const onHold = ^uint64(0)

// queueUp adds a message or timer to a slow node's queue. It must already have been removed from the global event
// queue.
func (w *World) queueUp(id NodeID, j job) {
	v := &w.cold[id].server
	j.arrived = w.now
	v.queue = append(v.queue, j)
	w.wake(id)
}

// wake starts the next job if the node is idle.
func (w *World) wake(id NodeID) {
	x := w.cold[id]
	handling := x.processor != nil && x.processor.handling
	if !x.server.busy && !handling && w.nodes[id].status&statusPaused == 0 {
		w.work(id)
	}
}

// work starts the next job, if there is one.
func (w *World) work(id NodeID) {
	v := &w.cold[id].server
	p := w.cold[id].processor
	for len(v.queue) > 0 && w.void(v.queue[0]) {
		v.queue = withoutFirst(v.queue)
	}
	v.busy = len(v.queue) > 0 || p != nil && len(p.outbox) > 0
	if !v.busy {
		return
	}
	takes := v.work
	if p != nil {
		takes = w.beginJob(id)
	}
	v.due = min(w.now.Add(takes), Never-1)
	w.expect(id)
}

// expect schedules the completion of a slow node's current job.
func (w *World) expect(id NodeID) {
	v := &w.cold[id].server
	v.turn++
	i := w.alloc()
	s := &w.pending.slots[i]
	s.kind, s.to, s.words.A = slotWorked, id, v.turn
	w.pending.queue.push(key{uint64(v.due), w.rank(i)})
}

// worked is called when a slow node's processing delay for a message or timer ends, so that its handler may run. The
// next job starts only after that handler, which may cancel a queued timer.
func (w *World) worked(id NodeID, turn uint64) {
	v := &w.cold[id].server
	p := w.cold[id].processor
	switch {
	case turn != v.turn:
		return
	case !v.busy: // the handler has run
		if p != nil {
			p.handling = false
		}
		w.wake(id)
		return
	case p != nil && p.outgoing:
		w.finishOutgoing(id)
		w.work(id)
		return
	case w.void(v.queue[0]):
		w.work(id)
		return
	}
	j := v.queue[0]
	v.queue = withoutFirst(v.queue)
	if p != nil {
		p.finishIncoming(j, w.now)
	}
	v.busy, v.due = false, w.now
	k := key{uint64(w.now), w.rank(j.slot)}
	s := &w.pending.slots[j.slot]
	if j.link != 0 {
		v.ready = j.link
		s.words = Words{A: k.time, B: k.rank, C: k.time}
	} else {
		s.kind += slotWorkedOn - slotMessage
		if w.net.order != nil {
			w.net.order.backlog[id]++
		}
	}
	w.pending.queue.push(k)
	w.expect(id)
}

// void reports whether a job is a timer that was canceled or reset while queued.
func (w *World) void(j job) bool {
	s := &w.pending.slots[j.slot]
	return j.link != 0 && (s.kind != slotTimer || s.words.C != onHold || s.link != j.link)
}

// delayTimer queues an expired timer at its slow node.
func (w *World) delayTimer(i uint32, s *slot) {
	w.detach(i)
	s.words.B, s.words.C = 0, onHold // the job counts as a queue entry of the timer; clearing B makes any other entry stale
	w.queueUp(s.to, job{slot: i, link: s.link})
}

// pauseWork suspends a slow node's work.
func (w *World) pauseWork(id NodeID) {
	v := &w.cold[id].server
	v.left = v.due.Sub(w.now)
	v.turn++
	if p := w.cold[id].processor; p != nil {
		p.countWork(w.now)
	}
}

// resumeWork resumes a slow node's current job, and queues the events that arrived during the pause.
func (w *World) resumeWork(id NodeID) {
	x := w.cold[id]
	v := &x.server
	for _, i := range x.waiting {
		s := &w.pending.slots[i]
		j := job{slot: i}
		if s.kind == slotDead {
			s.kind, s.words.B, s.words.C, j.link = slotTimer, 0, onHold, s.link
		}
		v.queue = append(v.queue, j)
	}
	x.waiting = nil
	if v.busy {
		v.due = min(w.now.Add(v.left), Never-1)
		w.expect(id)
		return
	}
	w.work(id)
}

// abandon clears a slow node's queue in a crash. It returns the lost events in the same form as a paused node's
// backlog.
func (w *World) abandon(id NodeID) (lost []uint32) {
	v := &w.cold[id].server
	for _, j := range v.queue {
		if w.void(j) {
			continue
		}
		if j.link != 0 {
			w.pending.slots[j.slot].kind = slotDead
		}
		lost = append(lost, j.slot)
	}
	*v = server{work: v.work, turn: v.turn}
	return lost
}
