package search

import (
	"context"
	"time"
)

// workersKey is the context key for a limit on concurrent runs. Like a deadline, the limit applies to all steps of a piece of
// work, whichever Search executes them.
type workersKey struct{}

func (s *Search) notice(r Run) {
	if s.Notice != nil && r.Outcome.Symptom != "" {
		s.Notice(r)
	}
}

// withWorkers limits the concurrent runs of several pools together.
func withWorkers(ctx context.Context, workers int) context.Context {
	return context.WithValue(ctx, workersKey{}, make(chan struct{}, workers))
}

// run executes a trial.
func (s *Search) run(ctx context.Context, t Trial) (*Outcome, error) {
	return s.runWith(ctx, t, s.System.Run)
}

// runWith executes a trial with a method of the system. All runs of this package go through it.
func (s *Search) runWith(ctx context.Context, t Trial, run func(context.Context, Trial) (*Outcome, error)) (*Outcome, error) {
	if busy, ok := ctx.Value(workersKey{}).(chan struct{}); ok {
		busy <- struct{}{}
		defer func() { <-busy }()
		if err := ctx.Err(); err != nil { // the wait may have been long
			return nil, err
		}
	}
	defer s.Progress.CountRun()
	return run(ctx, t)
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
