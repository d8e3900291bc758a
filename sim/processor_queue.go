package sim

import (
	"slices"
	"time"
)

// jobQueue is the FIFO queue of a node that is slow or has a processor. The node works on the first job.
type jobQueue struct {
	handlerTime  time.Duration // the time per handler that Slow adds; 0 if the node is not slow
	queue        []job
	busy         bool
	handlerDue   bool          // a handler is due at this instant; no job may start before it (see startJobIfIdle)
	due          Time          // if busy, when the first job finishes
	remaining    time.Duration // if paused while busy, the remaining work
	generation   uint64        // only the slotJobDone event with this number counts
	readyTimerID uint64        // the TimerSet record of the timer whose work is done and that may now fire
}

// job is a message, timer or charge that is waiting at a node. It is not in the global event queue while it waits.
type job struct {
	slot       uint32        // noSlot for a charge
	timerSetID uint64        // for a timer, its TimerSet record; otherwise 0
	charge     time.Duration // the argument of Env.Charge
	arrived    Time
}

// isTimer reports whether the job is an expired timer. Records are numbered from 1.
func (j job) isTimer() bool { return j.timerSetID != 0 }

// isCharge reports whether the job is the work of an Env.Charge, which has no message or timer.
func (j job) isCharge() bool { return j.slot == noSlot }

// withoutFirst removes the first job of a queue. A queue that becomes empty keeps its memory.
func withoutFirst(queue []job) []job {
	if len(queue) == 1 {
		return queue[:0]
	}
	return queue[1:]
}

// inJobQueue is the queuedAt of an expired timer that waits in its node's job queue, and not in the event queue.
const inJobQueue = ^uint64(0)

// enqueueJob adds a message or timer to the job queue of a node that is slow or has a processor. The caller must have
// removed it from the event queue.
func (w *World) enqueueJob(id NodeID, j job) {
	jobs := &w.extras[id].jobs
	j.arrived = w.now
	jobs.queue = append(jobs.queue, j)
	w.startJobIfIdle(id)
}

// startJobIfIdle starts a node's next job, unless the node is busy, is paused, or is about to run the handler of its last
// job. That handler may cancel a queued timer, and on a processor its sends come first.
func (w *World) startJobIfIdle(id NodeID) {
	jobs := &w.extras[id].jobs
	if !jobs.busy && !jobs.handlerDue && w.nodes[id].status&statusPaused == 0 {
		w.startNextJob(id)
	}
}

// startNextJob starts the next job of a node that is slow or has a processor, if there is one, and schedules the job's
// end. Timers that were canceled or reset while they waited are skipped, and cost nothing.
func (w *World) startNextJob(id NodeID) {
	jobs := &w.extras[id].jobs
	p := w.extras[id].processor
	for len(jobs.queue) > 0 && w.isStaleTimer(jobs.queue[0]) {
		jobs.queue = withoutFirst(jobs.queue)
	}
	jobs.busy = len(jobs.queue) > 0 || p != nil && len(p.outbox) > 0
	if !jobs.busy {
		return
	}
	duration := jobs.handlerTime // without a processor, each job takes the time that Slow sets
	if p != nil {
		duration = w.beginJob(id)
	}
	jobs.due = min(w.now.Add(duration), lastInstant)
	w.scheduleJobEnd(id)
}

// scheduleJobEnd schedules a call of finishJob for the time at which the node's current job is due. It supersedes any
// call that was scheduled earlier.
func (w *World) scheduleJobEnd(id NodeID) {
	jobs := &w.extras[id].jobs
	jobs.generation++
	i := w.allocSlot()
	s := &w.pending.slots[i]
	s.kind = slotJobDone
	s.to = id
	s.storeJobGeneration(jobs.generation)
	w.pending.queue.push(key{uint64(jobs.due), w.nextRank(i)})
}

// finishJob handles the event of scheduleJobEnd: a node that is slow or has a processor has spent the time for its
// current job. If the job is a message or timer, its handler runs next. finishJob starts the next job only after that
// handler, which may cancel a queued timer.
func (w *World) finishJob(id NodeID, generation uint64) {
	jobs := &w.extras[id].jobs
	p := w.extras[id].processor
	switch {
	case generation != jobs.generation:
		// A pause, a crash, a change of speed or a later job has superseded this event. It stays in the event queue, and
		// must not end a job (TestAPauseSuspendsABroadcastAndACrashEndsIt).
	case !jobs.busy: // after a handler (see scheduleHandler), or the resume of an idle processor
		jobs.handlerDue = false
		w.startJobIfIdle(id)
	case p != nil && p.workingOnOutbox: // the job was a send or a charge, which has no handler
		w.finishOutgoing(id)
		w.startNextJob(id)
	case w.isStaleTimer(jobs.queue[0]): // the timer was canceled or reset during the work
		w.startNextJob(id)
	default:
		w.scheduleHandler(id)
	}
}

// scheduleHandler removes the finished message or timer from a node's job queue, and schedules two events for this instant:
// its handler, and then another call of finishJob, which starts the next job.
func (w *World) scheduleHandler(id NodeID) {
	jobs := &w.extras[id].jobs
	j := jobs.queue[0]
	jobs.queue = withoutFirst(jobs.queue)
	if p := w.extras[id].processor; p != nil {
		p.finishIncoming(j, w.now)
	}
	jobs.busy = false
	jobs.handlerDue = true
	jobs.due = w.now // for scheduleJobEnd below

	k := key{uint64(w.now), w.nextRank(j.slot)}
	s := &w.pending.slots[j.slot]
	if j.isTimer() {
		jobs.readyTimerID = j.timerSetID // otherwise admitTimer would put the timer into the job queue again
		s.storeDeadline(k)
		s.storeQueuedAt(k.time)
	} else {
		s.changeStage(slotMessage, slotWorkedOn)
		s.storeReceiverIncarnation(w.nodes[id].incarnation)
		w.keepAheadOfNewArrivals(id)
	}
	w.pending.queue.push(k)
	w.scheduleJobEnd(id)
}

// isStaleTimer reports whether a job is a timer that was canceled or reset while it waited in the job queue. Its slot
// then holds no timer, a timer that is back in the event queue, or one that was armed by a later record.
func (w *World) isStaleTimer(j job) bool {
	s := &w.pending.slots[j.slot]
	return j.isTimer() && (s.kind != slotTimer || s.queuedAt() != inJobQueue || s.causeID != j.timerSetID)
}

// enqueueTimer moves the expired timer in slot i from the event queue to its node's job queue.
func (w *World) enqueueTimer(i uint32, s *slot) {
	w.popKeepingSlot(i)
	s.moveToJobQueue()
	w.enqueueJob(s.to, job{slot: i, timerSetID: s.causeID})
}

// pauseWork suspends a node's current job, and remembers how much of it remains.
func (w *World) pauseWork(id NodeID) {
	jobs := &w.extras[id].jobs
	jobs.remaining = jobs.due.Sub(w.now)
	jobs.generation++ // cancels the scheduled end of the job
	if p := w.extras[id].processor; p != nil {
		p.countWork(w.now)
	}
}

// returnToFront makes the message or timer in slot i the first that a paused node without a processor handles. The pause came
// between the end of the work on that event and its handler, so all that wait at the node arrived later.
func (w *World) returnToFront(i uint32, id NodeID) {
	extras := w.extras[id]
	s := &w.pending.slots[i]
	if extras.jobs.handlerTime == 0 { // endSlowdown has moved the queue to the backlog
		if s.isTimer() {
			s.kind = slotDeadTimer // the kind of an expired timer in a backlog
		}
		extras.backlog = slices.Insert(extras.backlog, 0, i)
		return
	}
	j := job{slot: i}
	if s.isTimer() {
		s.moveToJobQueue()
		j.timerSetID = s.causeID
	}
	extras.jobs.queue = slices.Insert(extras.jobs.queue, 0, j)
}

// resumeWork resumes a slow node after a pause. The events that arrived during the pause move from its backlog to its
// job queue. The node then finishes the job that the pause interrupted, or else starts the next.
func (w *World) resumeWork(id NodeID) {
	extras := w.extras[id]
	jobs := &extras.jobs
	for _, i := range extras.backlog {
		s := &w.pending.slots[i]
		j := job{slot: i}
		// A timer that expired during the pause has the kind slotDeadTimer while it waits. Revive it as a job.
		if s.kind == slotDeadTimer {
			s.kind = slotTimer
			s.moveToJobQueue()
			j.timerSetID = s.causeID
		}
		jobs.queue = append(jobs.queue, j)
	}
	extras.backlog = nil
	if jobs.busy {
		jobs.due = min(w.now.Add(jobs.remaining), lastInstant)
		w.scheduleJobEnd(id)
		return
	}
	w.startJobIfIdle(id)
}

// dropJobs clears a node's job queue in a crash, and returns the slots of the lost messages and timers. The timers get
// the kind slotDeadTimer, by which the caller tells them from the messages.
func (w *World) dropJobs(id NodeID) (lost []uint32) {
	jobs := &w.extras[id].jobs
	for _, j := range jobs.queue {
		if w.isStaleTimer(j) { // canceled or reset while it waited, so the job no longer owns the slot
			continue
		}
		if j.isTimer() {
			w.pending.slots[j.slot].kind = slotDeadTimer
		}
		lost = append(lost, j.slot)
	}
	// Slow outlasts the crash. The next generation cancels the scheduled end of the current job.
	*jobs = jobQueue{handlerTime: jobs.handlerTime, generation: jobs.generation + 1}
	return lost
}
