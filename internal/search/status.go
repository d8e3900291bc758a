package search

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"lightcone/internal/text/spell"
)

// Status tracks the seeds of a search, so that another goroutine can report them, even while a run is stuck. The zero
// Status is ready to use, and a nil Status tracks nothing.
type Status struct {
	mu       sync.Mutex
	running  []started // in the order in which they began
	finished spell.Ranges
	failed   []uint64
	waiting  []Tried // failures that Seeds has not delivered, because an earlier seed is still running

	// The clock decides only what is said about a slow run.
	first       time.Time     // when the first seed began
	longest     time.Duration // of the seeds that have finished
	interrupted *SlowSeed     // the one that had run for the longest time when a context ended it
}

type started struct {
	seed uint64
	at   time.Time
}

// SlowRun is the time from which a run deserves to be named. Most take milliseconds.
const SlowRun = 2 * time.Second

// SlowSeed describes a seed that did not finish.
type SlowSeed struct {
	Seed         uint64
	Took         time.Duration
	SearchTook   time.Duration // until then
	LongestOther time.Duration // of the seeds that have finished
}

func (s *Status) begin(seed uint64) {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now()
	if s.first.IsZero() {
		s.first = now
	}
	s.running = append(s.running, started{seed, now})
}

// finish records the result of a seed. isInterrupted says that the context of the search has ended the seed.
func (s *Status) finish(r Tried, isInterrupted bool) {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	i := slices.IndexFunc(s.running, func(other started) bool { return other.seed == r.Seed })
	took := time.Since(s.running[i].at)
	s.running = slices.Delete(s.running, i, i+1)
	switch {
	case r.Err == nil:
		s.longest = max(s.longest, took)
	case isInterrupted && (s.interrupted == nil || took > s.interrupted.Took):
		s.interrupted = &SlowSeed{Seed: r.Seed, Took: took, SearchTook: time.Since(s.first)}
	}
	if r.Err == nil && (r.Mismatch != nil || r.Outcome.Symptom != "") {
		s.failed = append(s.failed, r.Seed)
		s.waiting = append(s.waiting, r)
	}
	s.finished.Add(r.Seed)
}

func (s *Status) delivered(seed uint64) {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.waiting = slices.DeleteFunc(s.waiting, func(r Tried) bool { return r.Seed == seed })
}

// Waiting returns the failures that the loop over [Search.Seeds] has not finished with, in the order of their seeds.
func (s *Status) Waiting() []Tried {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.SortedFunc(slices.Values(s.waiting), func(a, b Tried) int { return cmp.Compare(a.Seed, b.Seed) })
}

// Interrupted returns the slowest of the seeds that the context of the search has ended, if there is one.
func (s *Status) Interrupted() (SlowSeed, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.interrupted == nil {
		return SlowSeed{}, false
	}
	slow := *s.interrupted
	slow.LongestOther = s.longest
	return slow, true
}

// Stuck returns the running seeds that have taken at least factor times as long as any that has finished.
func (s *Status) Stuck(factor int) (seeds []uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, r := range s.running {
		if time.Since(r.at) >= time.Duration(factor)*s.longest {
			seeds = append(seeds, r.seed)
		}
	}
	slices.Sort(seeds)
	return seeds
}

// slowText names the oldest running seed if it is slow, for the line of progress. Otherwise it returns "".
func (s *Status) slowText() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.running) == 0 {
		return ""
	}
	oldest := s.running[0]
	took := time.Since(oldest.at)
	if took < SlowRun {
		return ""
	}
	return fmt.Sprintf("seed %d has been running for %v", oldest.seed, took.Round(time.Second))
}

// String lists the seeds that have finished, those among them that failed, and those that are running, on three lines.
func (s *Status) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	failed := slices.Sorted(slices.Values(s.failed))
	var running []uint64
	for _, r := range s.running {
		running = append(running, r.seed)
	}
	slices.Sort(running)
	return fmt.Sprintf("  finished seeds: %s\n  failed seeds:   %s\n  running seeds:  %s\n",
		listed(s.finished), listed(failed), listed(running))
}

func listed[T any](items []T) string {
	const limit = 100
	var words []string
	for _, item := range items[:min(len(items), limit)] {
		words = append(words, fmt.Sprint(item))
	}
	switch {
	case len(items) == 0:
		return "none"
	case len(items) > limit:
		words = append(words, fmt.Sprintf("and %d more", len(items)-limit))
	}
	return strings.Join(words, ", ")
}
