package supervise

import (
	"runtime"
	"runtime/debug"
	"sync"
	"sync/atomic"

	"lightcone/sim"
)

// An ending is the way in which a task has ended.
type ending int

const (
	returned    ending = iota
	interrupted        // the test failed meanwhile, in this run or in another
	exited             // the run called runtime.Goexit, as t.Fatal and t.Skip do
	panicked           // outside the engine, which recovers from the panics of handlers and properties
	stalled
)

// pollEvery is the number of steps between two looks at the test's failure mark, whose lock all cores share. A property
// that calls t.Error at every step repeats its message at most that often in a run.
const pollEvery = 16

// A task is one execution of a run. It is also that run's probe.
type task struct {
	Run
	supervisor  *Supervisor
	poll        uint64 // see pollEvery
	ignoresMark bool   // the test had failed before the run
	goroutine   string
	label       label
	isStopping  bool // the probe has ended the goroutine

	unpolled   uint64      // the steps since the last poll; only the goroutine of the run uses it
	hasStepped atomic.Bool // since the watchdog last looked
	pace       pace        // belongs to the watchdog

	// These may be read once ended is closed.
	ending     ending
	stack      string
	panicValue any
	ended      chan struct{}
	endOnce    sync.Once
}

func (k *task) run() {
	k.label.attach(k.Seed, k.supervisor.repeatLine)
	defer k.label.detach()
	hasReturned := false
	defer func() {
		k.panicValue = recover()
		switch {
		case k.panicValue != nil:
			k.end(panicked, string(debug.Stack()))
		case k.isStopping:
			k.end(interrupted, "")
		case !hasReturned:
			k.end(exited, string(debug.Stack()))
		case k.shouldStop():
			k.end(interrupted, "")
		default:
			k.end(returned, "")
		}
	}()
	k.Execute(k)
	hasReturned = true
}

func (k *task) end(how ending, stack string) {
	k.endOnce.Do(func() {
		k.ending = how
		k.stack = stack
		close(k.ended)
	})
}

func (k *task) shouldStop() bool {
	return k.supervisor.halted.Load() || k.label.hasFailed() || !k.ignoresMark && k.supervisor.mark.isSet()
}

// Wants declines all events, which keeps the engine on its fast paths.
func (*task) Wants(sim.Kind) bool { return false }
func (*task) Observe(*sim.Event)  {}

// Stepped counts a step, and ends the task if the test has failed. A panic would end only one of the task's worlds.
func (k *task) Stepped(sim.View) {
	if !k.hasStepped.Load() { // a load is much cheaper than a store
		k.hasStepped.Store(true)
	}
	k.unpolled++
	if k.unpolled < k.poll {
		return
	}
	k.unpolled = 0
	if k.shouldStop() {
		k.isStopping = true
		runtime.Goexit()
	}
}
