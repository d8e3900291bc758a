package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"lightcone/internal/hunt"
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
	Expired bool   // that is what has happened; only conclude may read it
	stage   *progress.Line
}

// Interruptible calls work, and waits until it returns or the program is interrupted. After an interrupt it calls the
// function that work last passed to [Env.IfInterrupted], and abandons the work, which may be stuck in a handler. The
// program must then exit.
func (c *Env) Interruptible(work func() error) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	line, stopProgress := c.StartProgress()
	defer stopProgress()
	c.Interruption = &interruption{expire: func() { cancel(errOutOfTime) }, stage: line}
	c.IfInterrupted(c.Undecided("interrupted before there was a result"))
	done := make(chan error, 1)
	go func() { done <- work() }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
	}
	c.Interruption.mu.Lock()
	if c.Interruption.conclude == nil {
		c.Interruption.mu.Unlock()
		return <-done
	}
	stopProgress()
	if IsTerminal(c.Err) { // a single run has a line of its own
		fmt.Fprint(c.Err, "\r\x1b[K")
	}
	c.Interruption.Expired = context.Cause(ctx) == errOutOfTime
	return c.Interruption.conclude()
}

var errOutOfTime = errors.New("the budget has run out")

// Within bounds the rest of an interruptible command, unless budget is 0. The context ends a little early, so that the steps
// which obey it leave time for the report. A run cannot be stopped halfway, so the command is interrupted soon after the budget.
func (c *Env) Within(budget time.Duration) (ctx context.Context, stop func()) {
	ctx = context.Background()
	if budget == 0 {
		return ctx, func() {}
	}
	grace := max(budget/50, LeastGrace)
	timer := time.AfterFunc(budget+grace, c.Interruption.expire)
	ctx, cancel := context.WithTimeout(ctx, budget-budget/20)
	return ctx, func() {
		timer.Stop()
		cancel()
	}
}

// LeastGrace lets a very short budget end with a report of its own.
const LeastGrace = time.Second

// BestSoFar says why a command reports an unfinished result. Only a function that concludes it may call this.
func (c *Env) BestSoFar() {
	why := "interrupted"
	if c.Interruption.Expired {
		why = errOutOfTime.Error()
	}
	fmt.Fprintf(c.Err, "%s: %s; this is the best result so far\n", c.Name, why)
}

// IfInterrupted sets the function that concludes the command if it is interrupted from now on.
func (c *Env) IfInterrupted(conclude func() error) {
	if i := c.Interruption; i != nil {
		i.mu.Lock()
		defer i.mu.Unlock()
		i.conclude = conclude
	}
}

// Undecided returns a function that concludes a command without a verdict.
func (c *Env) Undecided(why string) func() error {
	return func() error {
		if c.Interruption != nil && c.Interruption.Expired {
			why = "the budget has run out before there was a result"
		}
		fmt.Fprintf(c.Err, "%s: %s\n", c.Name, why)
		c.Code = ExitUndecided
		return nil
	}
}

// SaveAndThen calls save without interruption, and then sets the function that concludes the command.
func (c *Env) SaveAndThen(save, conclude func() error) error {
	i := c.Interruption
	if i == nil {
		return Uninterrupted(save)
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	i.conclude = conclude
	return save()
}

// Uninterrupted calls save with interrupts caught, since an interrupt would leave temporary files behind.
func Uninterrupted(save func() error) error {
	caught := make(chan os.Signal, 1)
	signal.Notify(caught, os.Interrupt, syscall.SIGTERM)
	defer signal.Stop(caught)
	return save()
}

// OnBest follows a minimization, so that an interrupt can report its best result.
type OnBest func(*hunt.Shrunk)

// Shrinking implements hunt.ShrinkProgress.
func (keep OnBest) Shrinking(_ int, best *hunt.Shrunk) {
	if best != nil {
		keep(best)
	}
}
