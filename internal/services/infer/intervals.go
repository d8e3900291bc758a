package infer

import (
	"slices"
	"time"
)

// interval is a period within a request, measured from the request's start.
type interval struct {
	start, end time.Duration
	skewed     bool // the start comes from another host's clock
}

// firm returns the time until which the interval counts as overlapping a later one. The last fifth does not, because
// start times are imprecise. On one clock, that is at most the millisecond to which some tracers round them.
func (v interval) firm() time.Duration {
	slack := (v.end - v.start) / 5
	if !v.skewed {
		slack = min(slack, time.Millisecond)
	}
	return v.end - slack
}

// union returns the time that is covered by intervals, which are sorted by start.
func union(list []interval) (sum time.Duration) {
	var until time.Duration
	for _, v := range list {
		sum += max(v.end-max(v.start, until), 0)
		until = max(until, v.end)
	}
	return sum
}

// peak returns the largest number of overlapping intervals, which are sorted by start.
func peak(list []interval) (most int) {
	ends := make([]time.Duration, len(list))
	for i, v := range list {
		ends[i] = max(v.firm(), v.start+1)
	}
	slices.Sort(ends)
	ended := 0
	for i, v := range list {
		for ends[ended] <= v.start {
			ended++
		}
		most = max(most, i+1-ended)
	}
	return most
}

// makespan returns how long the intervals take if each starts as soon as fewer than parallel are in flight. If
// parallel is 0, all start at once.
func makespan(list []interval, parallel int) time.Duration {
	if parallel == 0 || parallel > len(list) {
		parallel = len(list)
	}
	free := make([]time.Duration, max(parallel, 1)) // a min-heap
	for _, v := range list {
		free[0] += v.end - v.start
		for i, child := 0, 1; child < len(free); i, child = child, 2*child+1 {
			if child+1 < len(free) && free[child+1] < free[child] {
				child++
			}
			if free[i] <= free[child] {
				break
			}
			free[i], free[child] = free[child], free[i]
		}
	}
	return slices.Max(free)
}
