package hunt

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"lightcone/sim"
	"lightcone/sim/spell"
)

// Status tracks the seeds of a hunt, so that another goroutine can report them if the hunt is interrupted, even while a run
// is stuck in a handler. The zero Status is ready to use.
type Status struct {
	mu       sync.Mutex
	running  []uint64
	finished spell.Ranges
	failed   []uint64
}

// track wraps run so that s records when each seed starts and finishes. A seed counts as failed if its verdict is at
// least as severe as from.
func (s *Status) track(from sim.Verdict, run func(uint64) ran) func(uint64) ran {
	if s == nil {
		return run
	}
	return func(seed uint64) ran {
		s.mu.Lock()
		s.running = append(s.running, seed)
		s.mu.Unlock()
		r := run(seed)
		s.finish(seed, r.worst() >= from)
		return r
	}
}

func (s *Status) finish(seed uint64, failed bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.running = slices.DeleteFunc(s.running, func(other uint64) bool { return other == seed })
	if failed {
		s.failed = append(s.failed, seed)
	}
	s.finished.Add(seed)
}

// String lists the seeds that have finished, those among them that failed, and those that are running, on three lines.
func (s *Status) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return fmt.Sprintf("  finished seeds: %s\n  failed seeds:   %s\n  running seeds:  %s\n",
		listed(s.finished), listed(slices.Sorted(slices.Values(s.failed))), listed(slices.Sorted(slices.Values(s.running))))
}

func listed[T any](items []T) string {
	const most = 100
	var words []string
	for _, item := range items[:min(len(items), most)] {
		words = append(words, fmt.Sprint(item))
	}
	switch {
	case len(items) == 0:
		return "none"
	case len(items) > most:
		words = append(words, fmt.Sprintf("and %d more", len(items)-most))
	}
	return strings.Join(words, ", ")
}
