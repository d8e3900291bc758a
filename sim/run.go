package sim

import (
	"errors"
	"fmt"
	"runtime/debug"
	"strings"
)

// runStatus says whether a world can go on.
type runStatus struct {
	running bool // a step is being executed, so the world must not be driven, forked or closed
	ended   bool // a property has failed or ended the run
	closed  bool
	err     *Error
}

// canContinue reports whether the world may execute more events.
func (s *runStatus) canContinue() bool { return s.err == nil && !s.ended && !s.closed }

// The engine panics with these values, and leaveLoop turns them into the run's error.
type (
	// misuse means that a process broke the rules.
	misuse struct{ text string }

	// limitHit means that a limit was reached.
	limitHit struct {
		text  string
		cause error // the error from Config.Meanwhile, if any
	}

	// stuckInTime means that Limits.Instant was reached. It has no text, so that advanceTo is small enough to be inlined.
	stuckInTime struct{}
)

// Run runs the world until Config.Until, or until no events are left. It then closes the world and returns the result,
// which includes the error if the run failed.
func (w *World) Run() *Result {
	until := w.cfg.Until
	if until == 0 {
		until = lastInstant
	}
	w.RunUntil(until)
	w.Close()
	return w.Result()
}

// RunUntil executes all events up to and including time t, and then advances the time to t. The time does not advance
// if the run ends earlier or if t is Never-1. It returns an error if the run has failed, or if the world was closed while it
// could still go on.
func (w *World) RunUntil(t Time) error {
	if w.status.closed && !w.status.ended {
		return w.endedError()
	}
	if w.status.canContinue() && t >= w.now {
		w.loop(t, noEventLimit)
	}
	if w.status.err != nil {
		return w.status.err
	}
	if t > w.now && t < lastInstant && !w.status.ended {
		w.now = t
		w.limits.sameInstant = 0 // time has advanced, so this is no livelock
	}
	return nil
}

// Step executes the next event and reports whether there was one. It ignores Config.Until.
func (w *World) Step() bool { return w.Steps(1) == 1 }

// Steps executes up to n events and returns how many it executed. It ignores Config.Until.
func (w *World) Steps(n uint64) uint64 {
	if !w.status.canContinue() {
		return 0
	}
	return w.loop(w.faults.lastStep(), n)
}

// NextTime returns a lower bound on the time of the next event, or Never if nothing is pending.
func (w *World) NextTime() Time {
	if w.bootedNodes < len(w.nodes) { // an Init is due, and those are not in the queue
		return w.now
	}
	w.finishLazyPop()
	next := w.pending.queue.min()
	return min(Time(next.time&uint64(Never)), Never) // the mask turns the key of an empty queue into Never
}

// Act applies an action now, as a fault would. It is for tests and scripts that drive a world manually. Like a fault at time
// 0, the action comes after the first Init of every node, so Act runs those that are still due.
func (w *World) Act(a Action) error {
	// A node that has not started would ignore a crash or a pause. The actions of a planner wait in the queue anyway.
	_, onlyPlans := a.(planner)
	if unstarted := len(w.nodes) - w.bootedNodes; unstarted > 0 && !onlyPlans {
		w.Steps(uint64(unstarted))
	}
	return w.betweenEvents(Nobody, func() {
		w.totals.handlers++
		a.Apply(&Control{View{w}})
		if w.bootedNodes > 0 { // a goal of every running node would hold if none ran
			w.checkProperties(Nobody)
		}
	})
}

// Inject sends m through the network as if node from had sent it. Words are sent unboxed.
func (w *World) Inject(from, to NodeID, m Message) error {
	if m == nil || !w.hasNode(from) || !w.hasNode(to) {
		last := NodeID(len(w.nodes)) - 1
		return fmt.Errorf("sim: Inject of %v from %v to %v, want a message between n0 and n%d", m, from, to, last)
	}
	return w.betweenEvents(from, func() {
		env := &Env{w: w, id: from}
		if words, ok := m.(Words); ok {
			env.SendWords(to, words)
		} else {
			env.Send(to, m)
		}
	})
}

// betweenEvents runs f outside the event loop, as if it were an event of the given node: the triggers that f fires are
// queued, and a panic in f becomes the run's error. It returns that error, or an error without calling f if the world
// cannot continue.
func (w *World) betweenEvents(node NodeID, f func()) error {
	if !w.status.canContinue() {
		return w.endedError()
	}
	func() {
		w.enterLoop()
		defer w.leaveLoop()
		w.attributeErrorsTo(node)
		f()
		if w.faults.triggerFired {
			w.queueTriggered()
		}
	}()
	return w.Err()
}

// endedError says why a world cannot continue.
func (w *World) endedError() error {
	if w.status.err != nil {
		return w.status.err
	}
	if !w.status.closed {
		return errors.New("sim: the world has ended")
	}
	return errors.New("sim: the world is closed")
}

// Err returns the error that failed the run, or nil if the run has not failed.
func (w *World) Err() error {
	if w.status.err == nil {
		return nil
	}
	return w.status.err
}

// Digest returns the digest so far.
func (w *World) Digest() uint64 { return w.totals.digest.sum() }

// Close ends the world and releases the coroutines of its Scripts. Run calls Close; call it yourself if you only step
// the world.
func (w *World) Close() {
	if w.status.closed {
		return
	}
	if w.status.running {
		panic(misuse{"the world was closed from inside one of its own handlers"})
	}
	w.status.closed = true
	for i := range w.nodes {
		stopScript(w.nodes[i].proc)
	}
}

// enterLoop prepares the world to execute events. The caller must defer leaveLoop.
func (w *World) enterLoop() {
	if w.status.running {
		panic(misuse{"the world was driven from inside one of its own handlers"})
	}
	w.status.running = true
	w.step.env.w = w
	w.step.runtimeHooks.attach(w)
	if w.pending.queue.radix != nil {
		// The last loop may have peeked at an event after its end, which moved the heap's base time past now. A new event
		// before that time would be popped out of order (TestReference).
		w.pending.queue.radix.rewind(uint64(w.now))
	}
}

// attributeErrorsTo sets the node to which an error outside a handler is attributed.
func (w *World) attributeErrorsTo(id NodeID) {
	w.step.env.id = id
	w.step.strictEnv = nil
}

// leaveLoop undoes enterLoop, and turns a panic into the run's error. It must be deferred directly, since it calls
// recover.
func (w *World) leaveLoop() {
	w.status.running = false
	w.step.runtimeHooks.detach()
	p := recover()
	if p == nil {
		return
	}
	node := w.step.env.id
	if w.step.strictEnv != nil { // in strict mode, each handler has an Env of its own
		node = w.step.strictEnv.id
	}
	switch p := p.(type) {
	case stuckInTime:
		what := fmt.Sprintf("limit reached: %d events without time advancing", w.cfg.Limits.Instant)
		w.status.err = w.newError(LimitReached, what, Nobody)
	case limitHit:
		w.status.err = w.newError(LimitReached, "limit reached: "+p.text, Nobody)
		w.status.err.Cause = p.cause
	case misuse:
		w.status.err = w.newError(Panicked, p.text, node)
	case scriptPanic:
		w.panicked(p.value, p.stack, node)
	default:
		w.panicked(p, string(debug.Stack()), node)
	}
}

// panicked ends the run with the error for a panic in a handler, a property or a model.
func (w *World) panicked(p any, stack string, node NodeID) {
	w.status.err = w.newError(Panicked, fmt.Sprintf("panic: %v", p), node)
	w.status.err.Stack = handlerStack(stack)
	w.status.err.Cause, _ = p.(error)
}

// handlerStack returns the handler's part of a stack trace: the frames between the panic and the engine.
func handlerStack(stack string) string {
	// Skip the frames above the panic, and the two lines of the panic's own frame.
	if _, below, ok := strings.Cut(stack, "\npanic("); ok {
		_, stack, _ = strings.Cut(below, "\n\t")
		_, stack, _ = strings.Cut(stack, "\n")
	}
	// Cut off the engine's frames, which are below the handler's.
	for _, engine := range []string{"lightcone/sim.(*World).", "lightcone/sim.(*script)."} {
		if i := strings.Index(stack, engine); i > 0 {
			stack = stack[:i]
		}
	}
	return stack
}
