package gotest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/internal/host/kernel"
	"lightcone/internal/text/prose"
)

// This file says where the seeds and the CPU time went.

// notableCPU is the CPU time from which the summary may name a test as costly.
const notableCPU = 3 * time.Second

// busyLoopCPU is the CPU time from which the summary names a test's busy loop without -v.
const busyLoopCPU = time.Second

// costs returns the lines of the summary about the tests that were costly, or got fewer seeds.
func (s *session) costs(packages []*pkg) string {
	var all []*series
	for _, p := range packages {
		all = append(all, p.series...)
	}
	slices.SortStableFunc(all, func(a, b *series) int { return cmp.Compare(b.cpu, a.cpu) })
	const mostCostly = 3
	var costly, busy, short, leftOut []string
	constant := 0
	for _, e := range all {
		if e.grouping == alone && e.cpu >= notableCPU && len(costly) < mostCostly {
			costly = append(costly, fmt.Sprintf("%s (%v)", s.seriesTitle(e), e.cpu.Round(time.Second)))
		}
		if loop := e.busyLoop; loop != nil && e.grouping == alone && (e.cpu >= busyLoopCPU || s.Verbose) && len(busy) < mostCostly {
			busy = append(busy, fmt.Sprintf("Busy loop in %s: %s does %d %% of the work\n", s.seriesTitle(e), loop.Goroutine(), loop.Percent))
		}
		if e.wasLeftOut() {
			leftOut = append(leftOut, s.seriesTitle(e))
		}
		switch {
		case e.constant:
			constant++
		case s.Runs == 0 || s.FailFast || !e.isShort():
		case e.grouping == inSequence:
			short = append(short, fmt.Sprintf("%s (%s)", s.seriesTitle(e), prose.Count(e.ended, "run")))
		default:
			short = append(short, fmt.Sprintf("%s (%d of %d)", s.seriesTitle(e), e.ended, e.wanted))
		}
	}
	var b strings.Builder
	if constant > 0 {
		fmt.Fprintf(&b, "One seed was enough for %s that no seed can affect\n", prose.Count(constant, "top-level test"))
	}
	if costly != nil {
		fmt.Fprintf(&b, "Most CPU time: %s\n", strings.Join(costly, ", "))
	}
	for _, line := range busy {
		b.WriteString(line)
	}
	if short != nil {
		fmt.Fprintf(&b, "Fewer seeds than asked for: %s\n", s.some(short))
	}
	if leftOut != nil {
		fmt.Fprintf(&b, "Too slow for some runs with other tests: %s\n", s.some(leftOut))
	}
	return b.String()
}

// busyLoop returns the goroutines that do much of a run's work, unless they mostly wait.
func (e *execution) busyLoop() *kernel.BusyLoop {
	const minPerSecond = 4000 // switch points and wake-ups; a loop that never waits has more even in a probe
	if e.BusyLoop == nil {
		return nil
	}
	work := float64(e.Work) * float64(e.BusyLoop.Percent) / 100
	if work < minPerSecond*e.Now.Sub(0).Seconds() {
		return nil
	}
	return e.BusyLoop
}

// isShort reports whether a series lacks seeds, and the summary does not say so elsewhere.
func (e *series) isShort() bool {
	if e.grouping != alone {
		return e.hasSeeds() || e.closed && e.ended > 0
	}
	return e.ended > 0 && e.ended < e.wanted && e.p.record(e.p, e.tests[0]).unsimulated == ""
}

// some lists the first few items, or all of them under -v.
func (s *session) some(items []string) string {
	const limit = 8
	if s.Verbose || len(items) <= limit+1 {
		return strings.Join(items, ", ")
	}
	return prose.First(items, limit) + " (-v lists them)"
}

// seeds returns the most seeds that any test of some packages has a result for.
func (s *session) seeds(packages []*pkg) (most uint64) {
	for _, p := range packages {
		for _, e := range p.series {
			most = max(most, e.ended)
			if e.constant {
				most = max(most, s.Runs)
			}
		}
	}
	return min(most, cmp.Or(s.Runs, most)) // a changed test gets more
}
