package gotest

import (
	"context"
	"time"
)

// longestExtension is the multiple of a time limit after which it ends however busy the machine is.
const longestExtension = 20

// withTimeLimit returns a context that ends after limit. On a busy machine it lasts until the test processes have had
// half as much CPU time, so that a report depends little on what else the machine runs.
func (s *session) withTimeLimit(parent context.Context, limit time.Duration) (context.Context, func()) {
	ctx, cancel := context.WithTimeout(parent, longestExtension*limit)
	enough := s.cpuTime.Load() + int64(limit/2)
	go func() {
		for wait := limit; ; wait = limit / 20 {
			select {
			case <-ctx.Done():
				return
			case <-time.After(wait):
			}
			if s.cpuTime.Load() >= enough {
				cancel()
			}
		}
	}()
	return ctx, cancel
}

// share returns a context that gets a part of the time that its parent has left, if that is limited.
func share(parent context.Context, part float64) (context.Context, func()) {
	deadline, ok := parent.Deadline()
	if !ok {
		return context.WithCancel(parent)
	}
	return context.WithTimeout(parent, time.Duration(part*float64(time.Until(deadline))))
}
