package correct

import (
	"context"
	"sync"
)

// Group runs tasks in parallel, and cancels the others when one fails.
type Group struct {
	cancel context.CancelFunc
	tasks  sync.WaitGroup
	failed sync.Once
	err    error
}

// NewGroup returns a group and the context for its tasks.
func NewGroup(ctx context.Context) (*Group, context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	return &Group{cancel: cancel}, ctx
}

// Go starts a task.
func (g *Group) Go(task func() error) {
	g.tasks.Go(func() {
		if err := task(); err != nil {
			g.failed.Do(func() {
				g.err = err
				g.cancel()
			})
		}
	})
}

// Wait waits for all tasks and returns the first error.
func (g *Group) Wait() error {
	g.tasks.Wait()
	g.cancel()
	return g.err
}
