package clustertest

import (
	"context"
	"testing"
	"time"

	"lightcone/internal/search/harness"
)

// This file ends a hunt in time to report before go test -timeout kills the process.

const (
	minReserve    = 3 * time.Second // for the reports
	runsPerReport = 4               // a report takes two runs, and the second one also draws diagrams
)

// timeLimit divides the time until a test's deadline among searching, minimizing and reporting.
type timeLimit struct {
	start time.Time
	total time.Duration
}

func newTimeLimit(t testing.TB) timeLimit {
	return timeLimit{start: time.Now(), total: harness.TimeLeft(t)}
}

// usable returns the time that is not reserved for reporting some failures, if one run may take as long as slowest.
func (l timeLimit) usable(failures int, slowest time.Duration) time.Duration {
	return l.total - max(minReserve, l.total/10, time.Duration(failures*runsPerReport)*slowest)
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
