package services

import (
	"slices"
	"time"

	"lightcone/sim"
)

// task is a request at the instance that serves it.
type task = item[taskState]

type taskState struct {
	errand
	result
	endpoint *endpoint
	caller   sim.NodeID // Nobody for the instance's own background requests
	attempt  ref        // the caller's attempt
	deadline sim.Local
	timer    sim.Timer
	phase    phase
	worker   bool // the task holds a worker
	fetches  bool // for Cache: the task's result will be cached

	abandoned bool  // the caller canceled the request during processing
	calls     *refs // the calls of the current step; nil unless they may be canceled

	step    int32         // the next step
	pending int32         // calls of the current step that have not ended
	merge   time.Duration // processing time due when those calls have ended
	joined  ref           // for Cache: the next task that waits for the same fetch

	round, done, saved int32 // for Job: steps started, steps completed, and steps in the last checkpoint

	stamps stamps
}

type phase uint8

const (
	queued phase = iota
	working
	merging
	issuing // in the middle of making a step's calls
	calling
	resting // waiting for a job to restart, or for another task's cache fetch
)

func (p *instance) onRequest(from sim.NodeID, attempt ref, e errand, at *endpoint, within time.Duration) {
	t := p.tasks.add(taskDue)
	p.senders = nil
	t.is.errand, t.is.endpoint, t.is.caller, t.is.attempt, t.is.deadline = e, at, from, attempt, never
	if within > 0 {
		t.is.deadline = p.now + sim.Local(within)
	}
	p.recorder.arrived(t)
	if p.canceled != nil && !p.canceled.admit(t) {
		p.drop(t)
		return
	}
	if p.RateLimit != nil && !p.bucket.take(p.RateLimit, p.now) {
		p.recorder.service().Limited++
		t.is.result = result{outcome: Shed, blame: uint16(p.index), detail: limited}
		p.answer(t, Shed)
		return
	}
	urgent := e.flags&isUrgent != 0
	if n := len(p.evictable); urgent && p.busy == p.Workers && n > 0 {
		victim := p.tasks.items[p.evictable[n-1]]
		p.leaveFetch(victim)
		p.fail(victim, PreEmpted)
	}
	switch limit := p.Queue.Limit; {
	case p.busy < p.Workers:
		p.begin(t)
	case limit != nil && p.queue.n >= *limit:
		p.fail(t, Full)
	default:
		p.queue.push(&p.Queue, waiter{t.slot, t.serial, p.now, t.is.deadline}, urgent)
	}
}

// serveQueue assigns queued requests to free workers.
func (p *instance) serveQueue() {
	for p.queue.n > 0 && p.busy < p.Workers {
		slot, shed := p.queue.pop(&p.Queue, p.now)
		t := p.tasks.items[slot]
		switch {
		case p.now >= t.is.deadline:
			p.fail(t, Late)
		case shed:
			p.fail(t, Shed)
		default:
			p.begin(t)
			continue
		}
		if bug := p.model.system.Bug; bug == IdleWorker {
			return
		} else if bug == LostRequest && p.queue.n > 0 {
			p.queue.pop(&p.Queue, p.now)
		}
	}
}

// begin gives a task a worker.
func (p *instance) begin(t *task) {
	p.busy++
	t.is.worker = true
	if p.PreEmpt && t.is.flags&isUrgent == 0 {
		p.evictable = append(p.evictable, t.slot)
	}
	takes := draw(t.is.endpoint.time, p.env.Rand())
	if p.Split {
		takes /= time.Duration(len(p.group))
	}
	p.shift(t, working)
	if takes == 0 {
		p.worked(t)
		return
	}
	t.is.timer = p.env.Work(takes, t.tag)
}

// shift moves a task to another phase.
func (p *instance) shift(t *task, to phase) {
	p.working += to.work() - t.is.phase.work()
	p.recorder.shifted(t, to)
	t.is.phase = to
}

// work returns 1 if a task in this phase is being processed, and 0 otherwise.
func (f phase) work() int {
	if f == working || f == merging {
		return 1
	}
	return 0
}

func (p *instance) onTaskDue(t *task) {
	t.is.timer = 0
	if t.is.phase == working {
		p.worked(t)
	} else {
		p.proceed(t)
	}
}

// worked continues a task whose processing is done.
func (p *instance) worked(t *task) {
	if errors := t.is.endpoint.errors; errors > 0 && p.env.Rand().Bool(errors) || p.env.RequestFails() {
		p.fail(t, Failed)
		return
	}
	if p.Async {
		p.release(t)
	}
	if p.stateless {
		p.proceed(t)
		return
	}
	fresh := p.Effects == "" || t.is.flags&isWrite == 0 || p.takeEffect(t)
	switch {
	case p.Cache != nil:
		p.lookUp(t)
		return
	case p.Messages != nil:
		p.accept(t)
		return
	case p.Job != nil:
		p.resume(t)
	case p.Store || p.Replica != nil:
		p.access(t, fresh)
	}
	if t.is.flags&isCopy != 0 { // a replica that forwards writes would send the copy back to its store
		p.answer(t, OK)
		return
	}
	p.proceed(t)
}

// proceed runs a task's steps until it has to wait or is answered.
func (p *instance) proceed(t *task) {
	for s, steps := &t.is, t.is.endpoint.steps; ; {
		switch {
		case !s.outcome.Good() && p.Job != nil && p.now < s.deadline:
			p.goBack(t)
		case !s.outcome.Good():
			p.answer(t, CallFailed)
		case s.pending > 0:
		case s.abandoned && (int(s.step) < len(steps) || p.Job != nil) && !p.sharesFetch(t):
			p.drop(t)
		case s.merge > 0:
			p.shift(t, merging)
			s.timer, s.merge = p.env.Work(s.merge, t.tag), 0
		case int(s.step) < len(steps):
			s.step++
			p.issue(t, &steps[s.step-1])
			continue
		case p.Job != nil && p.nextRound(t):
			continue
		default:
			p.answer(t, s.outcome)
		}
		return
	}
}

// fail responds with an error that originates here.
func (p *instance) fail(t *task, why Outcome) {
	t.is.result = result{outcome: why, blame: uint16(p.index)}
	p.answer(t, why)
}

// answer ends a task. The caller gets the root cause of any error, and the statistics record how the task itself ended.
func (p *instance) answer(t *task, how Outcome) {
	if t.is.caller != sim.Nobody {
		p.env.SendWords(t.is.caller, replyWords(t.is.attempt, t.is.result))
	}
	if t.is.calls != nil {
		p.abandon(t.is.calls, cancelable)
	}
	if p.canceled != nil {
		delete(p.canceled.tasks, sender{t.is.caller, t.is.attempt})
	}
	if t.is.fetches {
		p.fetched(t, how)
	}
	p.stop(&t.is.timer)
	p.release(t)
	p.working -= t.is.phase.work()
	p.recorder.answered(t, how)
	p.tasks.remove(t)
	p.senders = nil
}

// release frees the task's worker, if it has one.
func (p *instance) release(t *task) {
	if !t.is.worker {
		return
	}
	t.is.worker = false
	p.busy--
	if i := slices.Index(p.evictable, t.slot); i >= 0 {
		p.evictable = slices.Delete(p.evictable, i, i+1)
	}
}
