package planted

import (
	"context"
	"sync"
)

// Service runs a task until it is shut down.
type Service struct {
	mu       sync.Mutex
	shutDown bool
	cancel   context.CancelFunc
}

// Run calls the task with a context that Shutdown cancels. After Shutdown, Run returns at once.
func (s *Service) Run(task func(context.Context)) {
	if s.isShutDown() {
		return
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	// Bug: shutdown races with start. If Shutdown runs after the check above and before cancel is stored, it
	// finds nothing to cancel, and the task runs forever.
	s.mu.Lock()
	s.cancel = cancel
	s.mu.Unlock()
	task(ctx)
}

// Shutdown stops the task, or keeps it from starting.
func (s *Service) Shutdown() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.shutDown = true
	if s.cancel != nil {
		s.cancel()
	}
}

func (s *Service) isShutDown() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.shutDown
}
