package hunt

import (
	"errors"
	"fmt"
	"sync"

	"lightcone/experiments/result"
	"lightcone/internal/search"
)

// Status tracks the seeds of a hunt, so that another goroutine can report them if the hunt is interrupted, even while a run
// is stuck in a handler. The zero Status is ready to use.
type Status struct {
	seeds search.Status

	mu      sync.Mutex // held while the results change
	found   *Hunted    // nil before the hunt has begun
	ended   bool       // Run no longer changes found
	stopped bool
}

// String lists the seeds that have finished, those among them that failed, and those that are running, on three lines.
func (s *Status) String() string { return s.seeds.String() }

var errStopped = errors.New("experiments: the hunt was stopped")

// A seed is stuck once it has run this many times as long as any that has finished.
const stuckFactor = 10

// Stop returns the results so far, or nil if the hunt has not begun. They include every failure that has been found, even
// if an earlier seed is still running. Stop does not wait for the runs in flight, and counts those that are stuck as
// undecided. If the hunt has not ended, [Hunt.Run] then returns an error. Hunt.Progress must not call Stop.
func (s *Status) Stop() *Hunted {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.found != nil && !s.ended && !s.stopped {
		for _, tried := range s.seeds.Waiting() {
			isMissing := s.found.Total() == 0 || tried.Seed > s.found.Last
			r := ranOf(tried)
			described := s.found.failures.describe(r)
			if isMissing && !s.found.failures.MayBeKnown(described) { // it would take reruns to tell
				s.found.add(r, described)
			}
		}
		for _, seed := range s.seeds.Stuck(stuckFactor) {
			why := fmt.Sprintf("it had run at least %d times as long as any seed that finished, and may loop forever", stuckFactor)
			s.found.addUnfinished(seed, why)
		}
	}
	s.stopped = true
	return s.found
}

// update calls change, which may change the results, unless the hunt has been stopped.
func (s *Status) update(change func()) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stopped {
		return errStopped
	}
	change()
	return nil
}

// ranOf returns the record of a seed's run.
func ranOf(tried search.Tried) ran {
	var r ran
	if tried.Err == nil {
		r = *detailOf(tried.Outcome).ran
	}
	r.seed = tried.Seed
	r.tried = tried
	if tried.Mismatch != nil {
		v, _ := determinism(tried.Mismatch)
		r.verdicts = []result.Verdict{v} // the other verdicts may not hold in the next run
	}
	return r
}
