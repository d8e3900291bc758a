package simtest

import (
	"context"
	"slices"
	"sync/atomic"

	"lightcone/internal/search"
	"lightcone/sim"
)

// canceler is an observer that ends a run once a context has ended. The run then looks as if a handler had panicked, so
// its result must be dropped. Config.Meanwhile is called too seldom for slow handlers, and belongs to the test.
type canceler struct {
	ctx      context.Context
	next     sim.StepObserver // gets each step first; may be nil
	canceled bool
	isOff    atomic.Bool
}

func (*canceler) Wants(sim.Kind) bool { return false }
func (*canceler) Observe(*sim.Event)  {}

func (c *canceler) Stepped(v sim.View) {
	if c.next != nil {
		c.next.Stepped(v)
	}
	if err := c.ctx.Err(); err != nil && !c.isOff.Load() {
		c.canceled = true
		panic(err)
	}
}

// execute runs a trial, and returns the error of the watch's context if that has ended the run.
func (s *swarm) execute(t search.Trial, w watch) (*attempt, error) {
	if w.ctx == nil || w.ctx.Done() == nil {
		return s.executor.execute(t, w)
	}
	c := &canceler{ctx: w.ctx}
	defer c.isOff.Store(true) // after the search has ended, a supervisor may repeat the run to see whether it calls t.Error
	a, err := s.executor.execute(t, w.probedBy(c))
	if c.canceled {
		return nil, w.ctx.Err()
	}
	return a, err
}

// probedBy returns the watch with another observer, which also sees any control run.
func (w watch) probedBy(probe sim.Observer) watch {
	w.observers = append(slices.Clip(w.observers), probe)
	w.probes = append(slices.Clip(w.probes), probe)
	return w
}
