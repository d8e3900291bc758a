package guest

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"lightcone/internal/host"
	"lightcone/internal/host/kernel"
	"lightcone/internal/host/schedule"
	"lightcone/sim"
)

// This file runs the node, and says how it ended.

// run executes events until the process ends or its time is up.
func (d *driver) run() Result {
	m := d.machine
	d.limit = sim.Time(d.job.Timeout)
	for m.World.NextTime() <= d.limit && m.Step() {
	}
	m.Synchronize()
	if m.Failure == nil && m.World.Err() == nil {
		return d.hang()
	}
	r := d.failure()
	if r.Ending.Kind == host.Exit && r.Code == 0 && d.job.Leaks {
		return d.findLeaks(r)
	}
	return r
}

// failure describes the exit, the panic or the unsupported feature that has ended the run.
func (d *driver) failure() Result {
	r := Result{Now: d.machine.Clock(theNode)}
	f := d.machine.Failure
	if f == nil {
		r.Ending = *host.OverLimit.Failure(d.machine.World.Err().Error(), "")
		return r
	}
	r.Ending = *f
	culprit := d.machine.Culprit
	if f.Kind == host.Exit {
		r.Code = int(kernel.Patched.Args(culprit)[1])
	}
	if culprit != 0 {
		g := d.describe(culprit)
		r.Goroutines = []Goroutine{g}
		r.Tests = testsOf(r.Goroutines)
	}
	if r.Ending.Kind == host.Panic { // the panic may come from a watchdog, whose own stack says nothing
		for _, t := range d.tasks() {
			if t.Handle != culprit && len(r.Goroutines) < maxGoroutines {
				r.Goroutines = append(r.Goroutines, d.describe(t.Handle))
			}
		}
	}
	return r
}

func testsOf(all []Goroutine) (tests []string) {
	for _, g := range all {
		if g.Test != "" && !slices.Contains(tests, g.Test) {
			tests = append(tests, g.Test)
		}
	}
	return tests
}

// tasks returns the goroutines that have not exited, the one that ran last first.
func (d *driver) tasks() []*schedule.Task {
	return slices.SortedFunc(maps.Values(d.scheduler().Tasks()), func(a, b *schedule.Task) int {
		return cmp.Or(cmp.Compare(b.Ran, a.Ran), cmp.Compare(a.Task, b.Task))
	})
}

// stuck reports whether a goroutine has been blocked since a time, and has no timer that would wake it.
func stuck(t *schedule.Task, since sim.Time) bool {
	_, forTimer := kernel.Patched.Waits(t.Handle)
	return t.Ran <= since && t.Blocked && !forTimer
}

// hang describes a run whose time is up. A goroutine that was blocked for the whole second half counts as deadlocked.
func (d *driver) hang() Result {
	var r Result
	kind := host.Deadlock
	var tests, others []Goroutine
	testIsStuck := false
	for _, t := range d.tasks() {
		g := d.describe(t.Handle)
		isStuck := stuck(t, d.limit-sim.Time(d.job.Timeout/2))
		if !isStuck {
			kind = host.PartialDeadlock
		}
		_, runsTest := d.runners[t.Task]
		switch {
		case g.waitsInPackageTesting():
		case runsTest || g.IsMain():
			tests = append(tests, g)
			testIsStuck = testIsStuck || isStuck
			r.Now = max(r.Now, t.Ran)
		case isStuck && g.inProgram():
			others = append(others, g)
		}
	}
	if !testIsStuck {
		kind = host.TimedOut
	}
	r.Ending = *kind.Failure(string(kind), "")
	// A goroutine that waits for a lock is the most likely to be part of the cycle.
	waitsForLock := func(g Goroutine) bool { return strings.Contains(g.State, "Mutex") }
	slices.SortStableFunc(others, func(a, b Goroutine) int { return compareBools(waitsForLock(b), waitsForLock(a)) })
	r.Tests = testsOf(tests)
	r.Goroutines = limited(append(tests, others...))
	return r
}

func compareBools(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}

// maxGoroutines is the number of goroutines that a result describes.
const maxGoroutines = 500

func limited(all []Goroutine) []Goroutine { return all[:min(len(all), maxGoroutines)] }

// After the tests, goroutines go on in rounds of limited work. Time jumps before each round, so that a ticker cannot use up
// the work before a long timeout expires.
const lingerWork = 10_000

var lingerJumps = []time.Duration{0, time.Second, time.Minute, time.Hour, month, month, month}

const month = 30 * 24 * time.Hour

// linger lets the goroutines run for one round, and reports whether they could go on.
func (d *driver) linger(jump time.Duration) (more bool) {
	m, s := d.machine, d.scheduler()
	m.Linger(theNode, jump)
	end := s.Work() + lingerWork
	for events := uint64(0); s.Work()+events < end; events++ {
		switch {
		case m.Step():
		case m.Failure == nil:
			return false
		default: // a panic or an exit, which a real process would not have lived to see
			m.Linger(theNode, 0)
		}
	}
	return true
}

// findLeaks lets the goroutines run on after the process has passed and exited, and reports those of the tests that then
// stay blocked.
func (d *driver) findLeaks(exit Result) Result {
	m := d.machine
	since := exit.Now
	for i, jump := range lingerJumps {
		if i == len(lingerJumps)-2 {
			since = m.Clock(theNode) // any goroutine with a period runs again in the last two rounds
		}
		if !d.linger(jump) {
			since = m.Clock(theNode)
			break
		}
	}
	m.Synchronize()
	var leaked []Goroutine
	for _, t := range d.tasks() {
		if d.testOf(t.Handle) != "" && stuck(t, since) && !m.Ended(t.Handle) {
			leaked = append(leaked, d.describe(t.Handle))
		}
	}
	if leaked == nil {
		return exit
	}
	leak := host.Leaked.Failure(string(host.Leaked), "")
	return Result{Ending: *leak, Now: exit.Now, Tests: testsOf(leaked), Goroutines: limited(leaked)}
}
