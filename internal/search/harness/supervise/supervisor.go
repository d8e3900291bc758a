// Package supervise lets handlers and properties do what ordinary test code does: call t.Fatal, t.Error or t.Skip,
// or loop forever. The first such run ends the search, and the test reports its seed.
//
// Such a failure is not minimized. Each rerun would add its message to the test's log, or leave a goroutine spinning.
package supervise

import (
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"lightcone/internal/search/harness"
	"lightcone/internal/search/pool"
	"lightcone/sim"
)

// A Run is one simulation that calls the test's code.
type Run struct {
	Seed uint64
	// Execute makes the run, and should add the probe to the observers of its worlds. After a failure, it may be called
	// a second time.
	Execute func(probe sim.Observer)
	// Unprobed says that Execute ignores the probe, so that a long run cannot be told from an endless handler.
	Unprobed bool
	// Origin is called only for the report.
	Origin func() Origin
}

// Origin says how a run relates to its seed.
type Origin int

const (
	OfSeed  Origin = iota // the flag -sim.seed repeats the run
	Pilot                 // the run comes before the first seed, whichever that is
	Derived               // only the whole test repeats the run, which has other faults or settings than its seed
)

// A Supervisor watches the runs of one call to a harness.
type Supervisor struct {
	t            testing.TB
	mark         failureMark
	repeatLine   func() string // for a fatal error, after which no code can ask for the run's Origin
	failedBefore bool
	unwound      bool // the halt has cut the harness short, and not only runs whose results it no longer needed

	tasks    chan *task    // to idle goroutines
	finished chan struct{} // closed by Finish
	halted   atomic.Bool
	heeding  atomic.Int64 // the runs in flight that will halt the search if the test fails

	mu       sync.Mutex
	running  map[*task]bool
	suspects []*task // the runs that may have halted the search
}

// Start returns a supervisor for a test. The caller must defer Finish, and then Recover.
func Start(t testing.TB) *Supervisor {
	s := &Supervisor{
		t:        t,
		mark:     markOf(t),
		tasks:    make(chan *task),
		finished: make(chan struct{}),
		running:  map[*task]bool{},
	}
	s.repeatLine = sync.OnceValue(func() string { return harness.RepeatLine(t) })
	s.failedBefore = s.mark.swap(false)
	go s.watch(time.NewTicker(tick))
	return s
}

// Do makes a run, and is safe for concurrent use. Once a run has failed the test, Do does not return: it unwinds the
// stack, through any worker pool, up to Recover.
func (s *Supervisor) Do(r Run) {
	// If the test has failed and no run is about to notice, the harness itself has reported something, and goes on.
	ignoresMark := s.mark.isSet() && s.heeding.Load() == 0
	if !ignoresMark {
		s.heeding.Add(1)
		defer s.heeding.Add(-1)
	}
	k := s.execute(r, pollEvery, ignoresMark)
	if k.ending == returned {
		return
	}
	s.halted.Store(true)
	s.mu.Lock()
	s.suspects = append(s.suspects, k)
	s.mu.Unlock()
	panic(pool.Abort{})
}

// execute makes a run on another goroutine, which t.Fatal can end and which can be abandoned.
func (s *Supervisor) execute(r Run, poll uint64, ignoresMark bool) *task {
	k := &task{Run: r, supervisor: s, poll: poll, ignoresMark: ignoresMark, ended: make(chan struct{})}
	if s.halted.Load() {
		k.end(interrupted, "")
		return k
	}
	select {
	case s.tasks <- k:
	default:
		go s.serve(k)
	}
	<-k.ended
	s.mu.Lock()
	delete(s.running, k)
	s.mu.Unlock()
	return k
}

// serve executes a task and later ones. A new goroutine for each would have to grow its stack again.
func (s *Supervisor) serve(k *task) {
	goroutine := goroutineName()
	for {
		k.goroutine = goroutine
		s.mu.Lock()
		s.running[k] = true
		s.mu.Unlock()
		k.run()
		select {
		case k = <-s.tasks:
		case <-s.finished:
			return
		}
	}
}

// Recover ends the unwinding that Do has started. It is apart from Finish, since a message that is logged during a panic
// gets the line of the panic, and not that of the test.
func (s *Supervisor) Recover() {
	if !s.halted.Load() {
		return
	}
	p := recover()
	s.unwound = p == pool.Abort{}
	if p != nil && !s.unwound {
		panic(p)
	}
}

// Finish reports the run that has halted the search, if any. If that run called t.Fatal or t.Skip, Finish
// ends the test too.
func (s *Supervisor) Finish() {
	s.t.Helper()
	defer close(s.finished)
	if s.failedBefore {
		defer s.mark.swap(true)
	}
	if !s.halted.Load() {
		return
	}
	if s.mark.isOnlySkipped() {
		s.t.SkipNow()
	}
	culprit := s.culprit()
	if culprit == nil && !s.unwound { // the harness itself has failed the test, with runs in flight
		return
	}
	s.t.Errorf("%s", s.report(culprit))
	if culprit != nil && culprit.ending == panicked {
		panic(culprit.panicValue)
	}
	for _, k := range s.suspects {
		if k.ending == exited {
			s.t.FailNow()
		}
	}
}
