package search

import (
	"context"
	"time"
)

// A context carries what applies to all steps of a piece of work, whichever Search executes them: its deadline, the hooks
// that follow it, and its limit on concurrent runs.
type (
	countKey   struct{}
	noticeKey  struct{}
	workersKey struct{}
)

// WithCount returns a context under which ran is called after each run. Calls may be concurrent.
func WithCount(ctx context.Context, ran func()) context.Context {
	return context.WithValue(ctx, countKey{}, ran)
}

// WithNotice returns a context under which minimizing and measuring pass their failing runs to notice, since such a run may
// have a failure that no seed has shown. The calls do not depend on the number of workers.
func WithNotice(ctx context.Context, notice func(Run)) context.Context {
	return context.WithValue(ctx, noticeKey{}, notice)
}

func notice(ctx context.Context, r Run) {
	if f, ok := ctx.Value(noticeKey{}).(func(Run)); ok && r.Outcome.Symptom != "" {
		f(r)
	}
}

// withWorkers limits the concurrent runs of several pools together.
func withWorkers(ctx context.Context, workers int) context.Context {
	return context.WithValue(ctx, workersKey{}, make(chan struct{}, workers))
}

// run executes a trial. All runs of this package go through it.
func (s *Search) run(ctx context.Context, t Trial) (*Outcome, error) {
	if busy, ok := ctx.Value(workersKey{}).(chan struct{}); ok {
		busy <- struct{}{}
		defer func() { <-busy }()
		if err := ctx.Err(); err != nil { // the wait may have been long
			return nil, err
		}
	}
	if ran, ok := ctx.Value(countKey{}).(func()); ok {
		defer ran()
	}
	return s.System.Run(ctx, t)
}

// Share returns a context that ends after a share of the time that ctx has left, so that later steps get the rest. Without a
// deadline, there is nothing to share.
func Share(ctx context.Context, share float64) (context.Context, context.CancelFunc) {
	deadline, ok := ctx.Deadline()
	if !ok {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, time.Duration(share*float64(time.Until(deadline))))
}
