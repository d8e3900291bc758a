package sim

import (
	"errors"
	"fmt"
	"time"
)

// processor is the run-time state of a node's [Processor]. It extends the node's jobQueue (processor_queue.go), which
// keeps the queue of events and schedules the end of each job.
type processor struct {
	model       Processor
	capacity    int
	usage       Usage  // Busy counts up to workingSince
	jobsStarted uint64 // the number of jobs so far, which keys their random streams

	outbox          []job // sends and charges, which go before the jobQueue
	workingOnOutbox bool  // the current job is the first of the outbox, not of the queue

	factor       float64       // the slowdown that the current job's remaining work includes; at least 1
	slowWork     time.Duration // the Slow.Work in the current job, before the factor
	workingSince Time          // when work on the current job started or resumed
	spent        time.Duration // the work on the current job up to workingSince

	finished finishedJob
}

// finishedJob holds the times of the latest job, for the event that reports it.
type finishedJob struct {
	kind   Kind // of that event; 0 if there is none to come
	waited time.Duration
	worked time.Duration
}

// afterProcessor is the Env.barrier of a handler whose sends are jobs for a processor.
const afterProcessor Time = -1

// forProcessor is the purpose key of the jobs' random streams.
const forProcessor = forCondition + 1

// initProcessors applies Config.Processor. It reports the problems of the first invalid processor, since the other nodes
// usually repeat them.
func (w *World) initProcessors() error {
	if w.cfg.Processor == nil {
		return nil
	}
	for id := range NodeID(len(w.nodes)) {
		model := w.cfg.Processor(id)
		if model == nil {
			continue
		}
		if err := validateProcessor(model); err != nil {
			return fmt.Errorf("sim: Config.Processor(%v): %w", id, err)
		}
		w.extrasOf(id).processor = &processor{model: model, capacity: model.Capacity()}
		w.nodes[id].status |= statusProcessor
	}
	return nil
}

// validateProcessor returns the error of the processor's own Validate method, or else an error for a negative capacity.
func validateProcessor(p Processor) (err error) {
	if v, ok := p.(validator); ok {
		err = v.Validate()
	}
	if err == nil && p.Capacity() < 0 {
		return errors.New("the capacity is negative, want 0 for no limit, or more")
	}
	return err
}

// isWorking reports whether a node is spending time on a job now.
func (w *World) isWorking(id NodeID) bool {
	return w.extras[id].jobs.busy && w.nodes[id].status&statusPaused == 0
}

// enqueueMessage adds the arriving message in slot i to its receiver's queue, or drops the message if the queue is full.
func (w *World) enqueueMessage(i uint32, s *slot) {
	p := w.extras[s.to].processor
	isFull := p.capacity > 0 && p.usage.Queued >= p.capacity
	if isFull && s.from != s.to { // a message to the sender itself is never lost
		p.usage.Dropped++
		w.dropArriving(i, Overflow)
		return
	}
	p.usage.Queued++
	w.popKeepingSlot(i)
	w.enqueueJob(s.to, job{slot: i})
}

// queueSend makes the message in slot i wait until its sender's processor has spent the time to send it.
func (w *World) queueSend(i uint32, from, to NodeID) {
	w.markUnsent(i, from, to)
	w.keepOutOfQueue(i)
	w.addToOutbox(from, job{slot: i})
}

// addToOutbox adds a send or a charge to the jobs that a node's processor does before its next message or timer.
func (w *World) addToOutbox(id NodeID, j job) {
	p := w.extras[id].processor
	j.arrived = w.now
	p.outbox = append(p.outbox, j)
	w.startJobIfIdle(id)
}

// beginJob selects the processor's next job, and returns how long it will take. The outbox, which holds the sends and
// charges of handlers, goes before the waiting messages and timers. Only messages and timers take the extra time of
// Slow.Work.
func (w *World) beginJob(id NodeID) time.Duration {
	extras := w.extras[id]
	p := extras.processor
	p.workingOnOutbox = len(p.outbox) > 0
	p.factor = max(extras.slowFactor, 1)
	p.workingSince = w.now
	p.spent = 0
	p.slowWork = 0
	if p.workingOnOutbox {
		return p.slowed(w.costOf(id, p.outbox[0]))
	}
	j := extras.jobs.queue[0]
	if !j.isTimer() {
		p.usage.Queued-- // it counts only messages
	}
	p.slowWork = extras.slowWork
	return min(p.slowed(w.costOf(id, j)), maxJobTime-1) + extras.jobs.handlerTime // the sum cannot overflow
}

// slowed returns how long work takes at the processor's current speed. Free work stays free, although scaled returns at
// least 1 ns.
func (p *processor) slowed(d time.Duration) time.Duration {
	if d == 0 || p.factor == 1 {
		return d
	}
	return scaled(d, p.factor)
}

// costOf returns how long a job takes on a node that is not slow. A charge states its own time. For any other job, the
// Processor samples the cost from a random stream that belongs to that job.
func (w *World) costOf(id NodeID, j job) time.Duration {
	if j.isCharge() {
		return j.charge
	}
	p := w.extras[id].processor
	p.jobsStarted++
	w.totals.stats.Tasks++
	w.attributeErrorsTo(id) // in case the model panics
	w.step.scratchRand = NewRand(w.cfg.Seed, forProcessor, uint64(id), p.jobsStarted)
	d := p.model.Cost(w.describeJob(id, &w.pending.slots[j.slot]), &w.step.scratchRand)
	if d < 0 {
		panic(misuse{fmt.Sprintf("the processor (%T) gave a job of %v a cost of %v, want 0 or more", p.model, id, d)})
	}
	return d
}

// describeJob returns the timer, the received message or the unsent message in s as a Processor sees it. An unboxed
// message (Words) has a fixed size, and is decoded if Config.Words is set.
func (w *World) describeJob(id NodeID, s *slot) Job {
	if s.kind == slotTimer {
		return Job{Kind: Timeout, Node: id, Peer: Nobody, Value: s.value}
	}
	j := Job{Kind: Deliver, Node: id, Peer: s.from, Value: s.message()}
	if s.kind == slotUnsent || s.kind == slotUnsentWords {
		j.Kind = Send
		j.Peer = s.to
	}
	words, isWords := j.Value.(Words)
	if !isWords {
		j.Size = SizeOf(j.Value)
		return j
	}
	j.Size = wordsSize
	if w.cfg.Words != nil {
		j.Value = w.cfg.Words(words)
	}
	return j
}

// countWork adds the time since the current job started or resumed to the totals.
func (p *processor) countWork(now Time) {
	d := now.Sub(p.workingSince)
	p.usage.Busy += d
	p.spent += d
	p.workingSince = now
}

// finish notes how long the current job, j, has waited and has taken. The next event of the given kind reports those
// times.
func (p *processor) finish(j job, kind Kind, now Time) {
	p.countWork(now)
	p.finished = finishedJob{kind: kind, waited: now.Sub(j.arrived) - p.spent, worked: p.spent}
}

// finishIncoming ends the work on a message or timer, whose handler runs next, and adds it to the processor's usage.
func (p *processor) finishIncoming(j job, now Time) {
	kind := Deliver
	if j.isTimer() {
		kind = Timeout
	}
	p.finish(j, kind, now)
	p.usage.Handled++
	p.usage.Waited += float64(p.finished.waited)
}

// finishOutgoing ends the work on the first job of a processor's outbox. A send transmits its message, and a charge
// emits a Charged note. That event reports how long the job waited and took.
func (w *World) finishOutgoing(id NodeID) {
	p := w.extras[id].processor
	j := p.outbox[0]
	p.outbox = withoutFirst(p.outbox)
	if j.isCharge() {
		p.finish(j, Note, w.now)
		w.note(id, Charged(j.charge))
	} else {
		p.finish(j, Send, w.now)
		w.checkUnsent(j.slot)
		s := &w.pending.slots[j.slot]
		s.changeStage(slotUnsent, slotMessage)
		w.transmitLate(j.slot, id, s.to)
	}
	p.finished = finishedJob{} // a later note of a handler must not report these times
}

// addTimes sets Waited and Worked in e, if e is the event that reports the latest job.
func (p *processor) addTimes(e *Event) {
	if e.Kind == p.finished.kind {
		e.Waited = p.finished.waited
		e.Worked = p.finished.worked
	}
}

// changeSpeed applies a node's new slowdown to the rest of its processor's current job. The remaining time loses any
// Slow.Work that was healed, and is then scaled by the ratio of the new factor to the old one.
func (w *World) changeSpeed(id NodeID) {
	extras := w.extras[id]
	jobs := &extras.jobs
	p := extras.processor
	factor := max(extras.slowFactor, 1)
	healed := max(p.slowWork-extras.slowWork, 0) // Slow.Work that no longer applies; it is the last part of the job
	if !jobs.busy || factor == p.factor && healed == 0 {
		return
	}
	left := jobs.remaining // as pauseWork has stored it
	if w.isWorking(id) {
		left = jobs.due.Sub(w.now)
	}
	left = scaled(left-p.slowed(healed), factor/p.factor)
	p.factor = factor
	p.slowWork -= healed
	if !w.isWorking(id) { // the node is paused, and resumeProcessor schedules the end
		jobs.remaining = left
		return
	}
	jobs.due = min(w.now.Add(left), lastInstant)
	w.scheduleJobEnd(id)
}

// resumeProcessor continues a processor's work after a pause. Events that arrived during the pause are in the job queue
// already. The node's backlog can only hold an event whose work ended at the instant of the pause.
func (w *World) resumeProcessor(id NodeID) {
	extras := w.extras[id]
	jobs := &extras.jobs
	w.scheduleBacklog(id)
	jobs.due = w.now
	if jobs.busy {
		jobs.due = min(w.now.Add(jobs.remaining), lastInstant)
	}
	extras.processor.workingSince = w.now
	// Without a job to continue, the next job must wait for any handler that scheduleBacklog has just queued.
	jobs.handlerDue = !jobs.busy
	w.scheduleJobEnd(id)
}

// crashProcessor counts the work on a crashing node's current job, and discards its outbox. It must be called before the
// node's status changes, since isWorking must still see a pause. dropJobs discards the waiting messages and timers.
func (w *World) crashProcessor(id NodeID) {
	p := w.extras[id].processor
	if w.isWorking(id) {
		p.countWork(w.now)
	}
	for _, j := range p.outbox {
		if !j.isCharge() {
			w.totals.stats.Unsent++
			w.freeSlot(j.slot)
		}
	}
	p.outbox = nil
	p.usage.Queued = 0
}
