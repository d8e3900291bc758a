package supervise

import (
	"flag"
	"time"

	"lightcone/internal/search/harness"
	"lightcone/internal/search/slow"
)

var stallFlag = flag.Duration("sim.stall", defaultStall,
	"fail if one call of a handler or a property takes this long, and abandon a hunt's slow run after three times as long; 0 means no limit")

const defaultStall = 10 * time.Second

// SlowRunLimit returns the value of slow.Watch.Limit for a test. It grows with -sim.stall, so that one flag allows for slow code.
func SlowRunLimit() time.Duration { return *stallFlag * (slow.DefaultLimit / defaultStall) }

const (
	tick = 100 * time.Millisecond
	// A longer gap between two ticks means that a debugger or the system had stopped the process.
	longestGap = time.Second
	// So close to go test -timeout, a run that has made no step for as long is reported, since the timeout names no seed.
	lastMoment = time.Second
)

// pace is what the watchdog knows about a task.
type pace struct {
	idle      time.Duration // since the last step
	inspected time.Duration // the value of idle when the stack was last read, which stops all goroutines
}

// watch ends the tasks that have stalled, until the supervisor finishes.
func (s *Supervisor) watch(ticker *time.Ticker) {
	defer ticker.Stop()
	for {
		start := time.Now()
		select {
		case <-s.finished:
			return
		case <-ticker.C:
		}
		if time.Since(start) > longestGap {
			continue
		}
		isLate := harness.TimeLeft(s.t) < lastMoment
		s.mu.Lock()
		for k := range s.running {
			k.checkPace(*stallFlag, isLate)
		}
		s.mu.Unlock()
	}
}

// checkPace is called at each tick, and ends the task if it has stalled.
func (k *task) checkPace(limit time.Duration, isLate bool) {
	if k.hasStepped.Swap(false) {
		k.pace = pace{}
		return
	}
	k.pace.idle += tick
	switch {
	case isLate && k.pace.idle >= lastMoment:
		k.end(stalled, stackOf(k.goroutine))
	case limit > 0 && !k.Unprobed && k.pace.idle >= k.pace.inspected+limit:
		k.pace.inspected = k.pace.idle
		// The check of a finished run, such as one for linearizability, may take any time.
		if stack := stackOf(k.goroutine); isInWorld(stack) {
			k.end(stalled, stack)
		}
	}
}
