package clustertest

import (
	"context"
	"errors"
	"flag"
	"testing"
	"time"
)

// This file ends a hunt in time to report before go test -timeout kills the process.

// processStart is a little earlier than the time from which go test measures its timeout.
var processStart = time.Now()

// testTimeout returns the value of go test -timeout, or 0 if there is no limit.
func testTimeout() time.Duration {
	f := flag.Lookup("test.timeout")
	if f == nil {
		return 0
	}
	timeout, _ := time.ParseDuration(f.Value.String())
	return max(timeout, 0)
}

const (
	leastReserve  = 3 * time.Second // for the reports
	runsPerReport = 4               // a report takes two runs, and the second one also draws diagrams
	noDeadline    = 100 * 365 * 24 * time.Hour
)

// errMinimizingCut follows the report of a failure that could have been smaller.
var errMinimizingCut = errors.New("minimizing stopped early, to report before the test times out; add -timeout 0 to let it finish")

// timeLimit divides the time until a test's deadline among searching, minimizing and reporting.
type timeLimit struct {
	start time.Time
	total time.Duration
}

func newTimeLimit(t testing.TB) timeLimit {
	l := timeLimit{start: time.Now(), total: noDeadline}
	if own, ok := t.(interface{ Deadline() (time.Time, bool) }); ok {
		if deadline, ok := own.Deadline(); ok {
			l.total = deadline.Sub(l.start)
		}
	} else if timeout := testTimeout(); timeout > 0 { // a wrapper that embeds testing.TB hides the method
		l.total = timeout - l.start.Sub(processStart)
	}
	return l
}

// usable returns the time that is not reserved for reporting some failures, if one run may take as long as slowest.
func (l timeLimit) usable(failures int, slowest time.Duration) time.Duration {
	return l.total - max(leastReserve, l.total/10, time.Duration(failures*runsPerReport)*slowest)
}

// searchLeft returns how much longer a hunt may search. Once it has a failure, a quarter of its time is for minimizing.
func (l timeLimit) searchLeft(failures int, slowest time.Duration) time.Duration {
	usable := l.usable(failures, slowest)
	if failures > 0 {
		usable -= usable / 4
	}
	return usable - time.Since(l.start)
}

// minimizing returns a context that ends when only the time for the reports is left.
func (l timeLimit) minimizing(ctx context.Context, failures int, slowest time.Duration) (context.Context, func()) {
	return context.WithDeadline(ctx, l.start.Add(l.usable(failures, slowest)))
}
