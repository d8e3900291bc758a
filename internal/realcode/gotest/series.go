package gotest

import (
	"math"
	"slices"
	"time"

	"lightcone/internal/host/kernel"
)

// grouping says which tests share a process.
type grouping uint8

const (
	alone      grouping = iota // one top-level test, or those of Options.Order
	inParallel                 // the top-level tests that call t.Parallel
	inSequence                 // all top-level tests; see order.go
)

// series is the seeds of one test, or of a package's tests in one process.
type series struct {
	p        *pkg
	grouping grouping
	tests    []string // if they run alone
	wanted   uint64   // the number of seeds
	weight   float64  // its share of the CPU time, relative to others

	next    uint64   // the number of the next seed, from 0
	cutOff  []uint64 // the numbers of the seeds that ran out of time, and must start again
	cuts    int      // how often that has happened
	running int
	ended   uint64 // the number of seeds that have a result
	cpu     time.Duration

	busyLoop *kernel.BusyLoop // that of the first seed that had one
	longest  time.Duration    // the real time of the slowest seed that has a result

	closed    bool // it gets no more seeds
	constant  bool // it is closed because no seed can change its result
	shareable bool // its first seed has shown that it can share a process
	parallel  bool // likewise, that it calls t.Parallel

	missed [inSequence + 1]bool // by grouping; see wasLeftOut
}

// changedWeight is how many times as many seeds a new or changed test gets.
const changedWeight = 10

// plan creates the series of a package.
func (s *session) plan(p *pkg) {
	add := func(g grouping, tests []string, weight float64, factor uint64) {
		e := &series{p: p, grouping: g, tests: tests, weight: weight, wanted: math.MaxUint64}
		if s.Runs > 0 && s.Runs <= math.MaxUint64/factor {
			e.wanted = s.Runs * factor
		}
		if after := math.MaxUint64 - s.FirstSeed; e.wanted > after {
			e.wanted = after + 1
		}
		p.series = append(p.series, e)
	}
	if len(p.tests) == 0 {
		return
	}
	if len(s.Order) > 0 {
		add(alone, s.Order, 1, 1)
		return
	}
	for _, name := range p.tests {
		if p.changes.affected[name] && s.only == nil {
			add(alone, []string{name}, changedWeight, changedWeight)
		} else {
			add(alone, []string{name}, 1, 1)
		}
	}
	p.untried = len(p.tests)
	// A shared process does the work of many tests. The sequences of 20 seeds run each test six times.
	weight := max(1, float64(len(p.tests))/3)
	if len(p.tests) > 1 {
		add(inParallel, nil, weight, 1)
	}
	if !s.NoOrders && s.Runs != 1 { // a single seed should cost one run of each test
		add(inSequence, nil, weight, 1)
	}
}

// isReplay reports whether the command line is one that a report prints.
func (s *session) isReplay() bool { return s.Runs == 1 && (s.Run != "" || len(s.Order) > 0) }

func (e *series) hasSeeds() bool { return !e.closed && (e.next < e.wanted || len(e.cutOff) > 0) }

func (e *series) isDone() bool { return e.running == 0 && !e.hasSeeds() }

// lacksResult reports whether a test has yet to finish its first seed.
func (e *series) lacksResult() bool { return e.grouping == alone && e.ended == 0 }

// isReady reports whether a seed can start. The first seeds show what a test costs, and whether it can share a process.
func (e *series) isReady() bool {
	if !e.hasSeeds() || e.ended == 0 && e.running > 0 || e.isAhead() {
		return false
	}
	if e.grouping == alone || e.ended > 0 {
		return true
	}
	if e.p.untried > 0 {
		return false
	}
	// A test whose first seed was cut off is worth the wait only if the process would not be shared without it.
	tests, pending := e.members()
	return len(tests) >= 2 || len(tests)+len(pending) < 2
}

// isAhead reports whether the next sequence belongs to a seed that one of its tests has not reached. Most seeds have no
// sequence, so an equal share of the CPU time would be far too much. The fixed orders of the first seeds never wait.
func (e *series) isAhead() bool {
	if e.grouping != inSequence || e.next <= withoutKnown || len(e.cutOff) > 0 {
		return false
	}
	return slices.ContainsFunc(e.p.series, func(other *series) bool {
		return other.shareable && other.hasSeeds() && other.next <= e.next
	})
}

// members returns the tests of a shared process, and the series that cannot join it before their first seed has ended.
func (e *series) members() (tests []string, pending []*series) {
	for _, other := range e.p.series {
		switch {
		case other.lacksResult():
			pending = append(pending, other)
		case other.shareable && (other.parallel || e.grouping == inSequence):
			tests = append(tests, other.tests...)
		}
	}
	return tests, pending
}

// usage returns the weighted CPU time that the series has had, with an estimate for its runs in flight.
func (e *series) usage() float64 {
	perSeed := e.cpu.Seconds() / float64(max(e.ended, 1))
	return (e.cpu.Seconds() + perSeed*float64(e.running)) / e.weight
}

// take returns the number of the next seed, and its tests. There may be none.
func (e *series) take(firstSeed uint64) (n uint64, tests []string) {
	if len(e.cutOff) > 0 {
		n = e.cutOff[0]
		e.cutOff = e.cutOff[1:]
	} else {
		n = e.next
		e.next++
	}
	if e.grouping == alone {
		return n, e.tests
	}
	tests, pending := e.members()
	if e.grouping == inSequence {
		tests = e.p.sequence(n, firstSeed+n, tests)
	}
	if len(tests) < 2 {
		e.closed = e.grouping == inParallel || n == firstRepeat // the first repeat is the longest sequence
		return n, nil
	}
	for _, other := range pending {
		other.missed[e.grouping] = true
	}
	return n, tests
}

// wasLeftOut reports whether a test could have joined a shared process that started before its first seed had ended.
func (e *series) wasLeftOut() bool {
	return e.shareable && (e.missed[inSequence] || e.parallel && e.missed[inParallel])
}

// seriesTitle names a series, with its package if there are several.
func (s *session) seriesTitle(e *series) string {
	switch e.grouping {
	case inParallel:
		return s.qualified(e.p, "the parallel tests together")
	case inSequence:
		return s.qualified(e.p, "all tests in one process")
	}
	return s.qualified(e.p, e.tests[len(e.tests)-1])
}
