package sim

import "time"

// jobQueue is the FIFO queue of a node that is slow or has a processor. The node works on the first job.
type jobQueue struct {
	handlerTime time.Duration // the time per handler that Slow adds; 0 if the node is not slow
	queue       []job
	busy        bool
	due         Time          // if busy, when the first job finishes
	remaining   time.Duration // if paused while busy, the remaining work
	generation  uint64        // a generation number; completion events of other generations are ignored
	readyTimer  uint64        // the TimerSet record of the timer whose work is done and that may now fire
}

// job is a message, timer or charge that is waiting at a node. It is not in the global event queue while it waits.
type job struct {
	slot     uint32        // noSlot for a charge
	timerSet uint64        // for a timer, its TimerSet record; otherwise 0
	charge   time.Duration // the argument of Env.Charge
	arrived  Time
}

func (j job) isTimer() bool { return j.timerSet != 0 }

// withoutFirst removes the first job of a queue. A queue that becomes empty keeps its memory.
func withoutFirst(queue []job) []job {
	if len(queue) == 1 {
		return queue[:0]
	}
	return queue[1:]
}

// inJobQueue is a sentinel in a timer's slot (words.C) that marks the timer as waiting at a slow node.
const inJobQueue = ^uint64(0)

// enqueueJob adds a message or timer to a slow node's queue. It must already have been removed from the global event
// queue.
func (w *World) enqueueJob(id NodeID, j job) {
	jobs := &w.cold[id].jobs
	j.arrived = w.now
	jobs.queue = append(jobs.queue, j)
	w.startJobIfIdle(id)
}

// startJobIfIdle starts the next job if the node is idle.
func (w *World) startJobIfIdle(id NodeID) {
	x := w.cold[id]
	handling := x.processor != nil && x.processor.handling
	if !x.jobs.busy && !handling && w.nodes[id].status&statusPaused == 0 {
		w.startNextJob(id)
	}
}

// startNextJob starts the next job, if there is one.
func (w *World) startNextJob(id NodeID) {
	jobs := &w.cold[id].jobs
	p := w.cold[id].processor
	for len(jobs.queue) > 0 && w.isStaleTimer(jobs.queue[0]) {
		jobs.queue = withoutFirst(jobs.queue)
	}
	jobs.busy = len(jobs.queue) > 0 || p != nil && len(p.outbox) > 0
	if !jobs.busy {
		return
	}
	takes := jobs.handlerTime
	if p != nil {
		takes = w.beginJob(id)
	}
	jobs.due = min(w.now.Add(takes), lastInstant)
	w.scheduleJobEnd(id)
}

// scheduleJobEnd schedules the completion of a slow node's current job.
func (w *World) scheduleJobEnd(id NodeID) {
	jobs := &w.cold[id].jobs
	jobs.generation++
	i := w.allocSlot()
	s := &w.pending.slots[i]
	s.kind = slotJobDone
	s.to = id
	s.words.A = jobs.generation
	w.pending.queue.push(key{uint64(jobs.due), w.nextRank(i)})
}

// finishJob is called when a slow node's processing delay for a message or timer ends, so that its handler may run. The
// next job starts only after that handler, which may cancel a queued timer.
func (w *World) finishJob(id NodeID, generation uint64) {
	jobs := &w.cold[id].jobs
	p := w.cold[id].processor
	switch {
	case generation != jobs.generation:
	case !jobs.busy: // this is the second event of scheduleHandler, so the handler has run
		if p != nil {
			p.handling = false
		}
		w.startJobIfIdle(id)
	case p != nil && p.outgoing:
		w.finishOutgoing(id)
		w.startNextJob(id)
	case w.isStaleTimer(jobs.queue[0]):
		w.startNextJob(id)
	default:
		w.scheduleHandler(id)
	}
}

// scheduleHandler removes the finished message or timer from a node's job queue, and schedules two events for this instant:
// its handler, and then another call of finishJob, which starts the next job.
func (w *World) scheduleHandler(id NodeID) {
	jobs := &w.cold[id].jobs
	j := jobs.queue[0]
	jobs.queue = withoutFirst(jobs.queue)
	if p := w.cold[id].processor; p != nil {
		p.finishIncoming(j, w.now)
	}
	jobs.busy = false
	jobs.due = w.now

	k := key{uint64(w.now), w.nextRank(j.slot)}
	s := &w.pending.slots[j.slot]
	if j.isTimer() {
		jobs.readyTimer = j.timerSet // or admitTimer would queue the timer again
		s.storeDeadline(k)
		s.storeQueuedAt(k.time)
	} else {
		s.changeStage(slotMessage, slotWorkedOn)
		if w.net.order != nil {
			w.net.order.backlog[id]++
		}
	}
	w.pending.queue.push(k)
	w.scheduleJobEnd(id)
}

// isStaleTimer reports whether a job is a timer that was canceled or reset while queued.
func (w *World) isStaleTimer(j job) bool {
	s := &w.pending.slots[j.slot]
	return j.isTimer() && (s.kind != slotTimer || s.queuedAt() != inJobQueue || s.link != j.timerSet)
}

// enqueueTimer queues an expired timer at its slow node.
func (w *World) enqueueTimer(i uint32, s *slot) {
	w.popKeepingSlot(i)
	s.moveToJobQueue()
	w.enqueueJob(s.to, job{slot: i, timerSet: s.link})
}

// pauseWork suspends a slow node's work.
func (w *World) pauseWork(id NodeID) {
	jobs := &w.cold[id].jobs
	jobs.remaining = jobs.due.Sub(w.now)
	jobs.generation++
	if p := w.cold[id].processor; p != nil {
		p.countWork(w.now)
	}
}

// resumeWork resumes a slow node's current job, and queues the events that arrived during the pause.
func (w *World) resumeWork(id NodeID) {
	x := w.cold[id]
	jobs := &x.jobs
	for _, i := range x.backlog {
		s := &w.pending.slots[i]
		j := job{slot: i}
		if s.kind == slotDead {
			s.kind = slotTimer
			s.moveToJobQueue()
			j.timerSet = s.link
		}
		jobs.queue = append(jobs.queue, j)
	}
	x.backlog = nil
	if jobs.busy {
		jobs.due = min(w.now.Add(jobs.remaining), lastInstant)
		w.scheduleJobEnd(id)
		return
	}
	w.startNextJob(id)
}

// dropJobs clears a slow node's queue in a crash. It returns the lost events in the same form as a paused node's
// backlog.
func (w *World) dropJobs(id NodeID) (lost []uint32) {
	jobs := &w.cold[id].jobs
	for _, j := range jobs.queue {
		if w.isStaleTimer(j) {
			continue
		}
		if j.isTimer() {
			w.pending.slots[j.slot].kind = slotDead
		}
		lost = append(lost, j.slot)
	}
	*jobs = jobQueue{handlerTime: jobs.handlerTime, generation: jobs.generation}
	return lost
}
