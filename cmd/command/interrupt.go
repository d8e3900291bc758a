package command

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"lightcone/experiments/hunt"
	"lightcone/internal/text/progress"
)

// interruption says what a command does if it gets INT or TERM, or if its budget runs out.
type interruption struct {
	// mu is held while results are saved, and for good once the command has been interrupted. Work that was abandoned
	// therefore stops before it saves or reports anything.
	mu sync.Mutex
	// conclude reports the best result so far. If it is nil, the work is about to end, and is left to do so.
	conclude func() error

	expire  func() // interrupts the work because of its budget
	expired bool   // that is what has happened; only conclude may read it
	stage   *progress.Line
}

// interruptible calls work, and waits until it returns or the program is interrupted. After an interrupt it calls the
// function that work last passed to [command.ifInterrupted], and abandons the work, which may be stuck in a handler. The
// program must then exit.
func (c *command) interruptible(work func() error) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	line, stopProgress := c.startProgress()
	defer stopProgress()
	c.interruption = &interruption{expire: func() { cancel(errOutOfTime) }, stage: line}
	c.ifInterrupted(c.undecided("interrupted before there was a result"))
	done := make(chan error, 1)
	go func() { done <- work() }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
	}
	c.interruption.mu.Lock()
	if c.interruption.conclude == nil {
		c.interruption.mu.Unlock()
		return <-done
	}
	stopProgress()
	if terminal(c.err) { // a single run has a line of its own
		fmt.Fprint(c.err, "\r\x1b[K")
	}
	c.interruption.expired = context.Cause(ctx) == errOutOfTime
	return c.interruption.conclude()
}

var errOutOfTime = errors.New("the budget has run out")

// within bounds the rest of an interruptible command, unless budget is 0. The context ends a little early, so that the steps
// which obey it leave time for the report. A run cannot be stopped halfway, so the command is interrupted soon after the budget.
func (c *command) within(budget time.Duration) (ctx context.Context, stop func()) {
	ctx = context.Background()
	if budget == 0 {
		return ctx, func() {}
	}
	grace := max(budget/50, leastGrace)
	timer := time.AfterFunc(budget+grace, c.interruption.expire)
	ctx, cancel := context.WithTimeout(ctx, budget-budget/20)
	return ctx, func() {
		timer.Stop()
		cancel()
	}
}

// leastGrace lets a very short budget end with a report of its own.
const leastGrace = time.Second

// bestSoFar says why a command reports an unfinished result. Only a function that concludes it may call this.
func (c *command) bestSoFar() {
	why := "interrupted"
	if c.interruption.expired {
		why = errOutOfTime.Error()
	}
	fmt.Fprintf(c.err, "%s: %s; this is the best result so far\n", c.name, why)
}

// ifInterrupted sets the function that concludes the command if it is interrupted from now on.
func (c *command) ifInterrupted(conclude func() error) {
	if i := c.interruption; i != nil {
		i.mu.Lock()
		defer i.mu.Unlock()
		i.conclude = conclude
	}
}

// undecided returns a function that concludes a command without a verdict.
func (c *command) undecided(why string) func() error {
	return func() error {
		if c.interruption != nil && c.interruption.expired {
			why = "the budget has run out before there was a result"
		}
		fmt.Fprintf(c.err, "%s: %s\n", c.name, why)
		c.code = exitUndecided
		return nil
	}
}

// saveAndThen calls save without interruption, and then sets the function that concludes the command.
func (c *command) saveAndThen(save, conclude func() error) error {
	i := c.interruption
	if i == nil {
		return uninterrupted(save)
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	i.conclude = conclude
	return save()
}

// uninterrupted calls save with interrupts caught, since an interrupt would leave temporary files behind.
func uninterrupted(save func() error) error {
	caught := make(chan os.Signal, 1)
	signal.Notify(caught, os.Interrupt, syscall.SIGTERM)
	defer signal.Stop(caught)
	return save()
}

// onBest follows a minimization, so that an interrupt can report its best result.
type onBest func(*hunt.Shrunk)

// Shrinking implements hunt.ShrinkProgress.
func (keep onBest) Shrinking(_ int, best *hunt.Shrunk) {
	if best != nil {
		keep(best)
	}
}
