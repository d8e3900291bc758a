// Package rerun detects nondeterminism by running a seed again and comparing the runs.
//
// A harness asks [Sample] how often to repeat a run that passed and [Confirm] how often to repeat a failure, and calls
// [Check]. Packages simtest and hunt do this by default.
//
// Reruns can only find nondeterminism that changes a rerun. A branch that no sampled seed takes, or a wall clock that is read
// in whole seconds, goes unnoticed. The analyzer in lightcone/cmd/detvet finds those in the source.
package rerun

import (
	"errors"
	"fmt"
	"math/bits"

	"lightcone/sim"
)

// Run is the outcome of one run.
type Run struct {
	Result  *sim.Result
	Failure string // names the check that failed, without details; empty if the run passed
}

// Func repeats a run from a fresh configuration. It must attach the given observer to the run, unless the observer is
// nil.
type Func func(sim.Observer) (Run, error)

// Budgets for reruns, in events. Short runs are repeated more often, since each has fewer chances to differ: two iterations
// over a map with two keys agree about four times in five.
const (
	setupCost     = 100 // creating a world takes about as long as executing this many events
	sampleBudget  = 10_000
	confirmBudget = 50_000
	locateBudget  = 2_000_000
)

// Sample returns how many times to repeat a run that passed. n is the run's index in its series, counting from 0, and
// events is the number of events that it executed. Sample picks runs 0, 4, 16, 64 and every 256th. If runs are short,
// it also picks up to 20 of the first runs. The gaps grow so that a short series is checked too, and a long one pays little.
func Sample(n, events uint64) int {
	switch {
	case n < 20 && 2*(n+1)*(events+setupCost) <= sampleBudget:
		return within(sampleBudget/20, events, 2, 4)
	case n%256 == 0, n > 1 && n < 256 && bits.OnesCount64(n) == 1 && bits.TrailingZeros64(n)%2 == 0:
		return 1
	}
	return 0
}

// Confirm returns how many times to repeat a failed run, which executed the given number of events, before reporting
// the failure.
func Confirm(events uint64) int { return within(confirmBudget, events, 1, 20) }

// within returns how many runs with the given number of events fit in a budget of events, clamped to between least and
// most.
func within(budget, events uint64, least, most int) int {
	return max(least, int(min(budget/(events+setupCost), uint64(most))))
}

// Check repeats a run the given number of times by calling again, and returns a *[Mismatch] if a rerun differs from the
// first run. Any other error is one that again returned.
//
// Digests and failures are always compared. The contents of messages, notes and stored values are compared too if the
// runs are in strict mode, if log is not nil, or if times is above 1. The log, if any, must have observed the first
// run.
func Check(first Run, log *Log, times int, again Func) error {
	if stopped(first) {
		return nil
	}
	for range times {
		var observer sim.Observer
		var c *comparison
		switch {
		case log != nil:
			c = &comparison{log: log}
			observer = c
		case times > 1:
			log = NewLog()
			observer = log
		}
		next, err := again(observer)
		if err != nil || stopped(next) {
			return err
		}
		if m := compare(first, next, c); m != nil {
			return m.locate(first, again)
		}
	}
	return nil
}

// stopped reports whether Config.Meanwhile ended a run. Where such a run ends depends on the machine.
func stopped(r Run) bool {
	e, ok := errors.AsType[*sim.Error](r.Result.Err)
	return ok && e.Verdict == sim.LimitReached && e.Cause != nil
}

// compare returns how two runs differ, or nil. The comparison, if not nil, has observed the second run.
func compare(a, b Run, c *comparison) *Mismatch {
	m := &Mismatch{Seed: a.Result.Seed}
	switch x, y := a.Result, b.Result; {
	case c != nil && c.describe(m):
	case x.Digest != y.Digest:
		m.One, m.Other = fmt.Sprintf("has the digest %016x", x.Digest), fmt.Sprintf("has the digest %016x", y.Digest)
	case x.Content != y.Content:
		m.One, m.Other = fmt.Sprintf("has the content hash %016x", x.Content), fmt.Sprintf("has the content hash %016x", y.Content)
	case a.Failure != b.Failure:
		m.One, m.Other = outcome(a), outcome(b)
	default:
		return nil
	}
	return m
}

func outcome(r Run) string {
	if r.Failure == "" {
		return "passes"
	}
	return "fails: " + r.Failure
}

// locate reruns the seed to find the first differing event. It returns a mismatch that names that event, or m if the
// reruns do not reveal it.
func (m *Mismatch) locate(first Run, again Func) error {
	if m.Event > 0 {
		return m
	}
	log := &Log{limit: wholeRun}
	logged, err := again(log)
	if err != nil {
		return m
	}
	for range within(locateBudget, first.Result.Events, 2, 100) {
		c := &comparison{log: log}
		next, err := again(c)
		if err != nil || stopped(logged) || stopped(next) {
			break
		}
		if located := compare(logged, next, c); located != nil && located.Event > 0 {
			return located
		}
	}
	return m
}

// Mismatch is the error for two runs of one seed that differ.
type Mismatch struct {
	Seed       uint64
	Event      uint64 // the ID of the first event that differs; 0 if reruns did not reveal it
	One, Other string // a description of that event in each run or, if Event is 0, of how each run ended
}

// Difference describes how the runs differ, in several lines.
func (m *Mismatch) Difference() string {
	where := "; further reruns did not show at which event"
	if m.Event > 0 {
		where = fmt.Sprintf(", first at event %d", m.Event)
	}
	return fmt.Sprintf(`two runs of seed %d differ%s
    one run:   %s
    the other: %s`, m.Seed, where, m.One, m.Other)
}

// Error describes the difference and its likely causes in several lines.
func (m *Mismatch) Error() string {
	return m.Difference() + `
    Likely causes, in the protocol or in a property:
      - map order: sort the keys before iterating
      - global randomness such as math/rand: use env.Rand()
      - the wall clock, time.Now: use env.Now()
      - a goroutine: do the work in the handler
      - state that outlives a run, such as a package variable: in a property, use sim.Remembering`
}
