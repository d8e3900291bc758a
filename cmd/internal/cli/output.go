package cli

import (
	"errors"
	"fmt"
	"io"
	"sync/atomic"
	"syscall"
)

// WatchOutput returns a function that reports whether any output has been lost since, as on a full disk. Text is printed in
// many places, which ignore errors. A terminal is not watched, since colors depend on the type of Out.
func (c *Env) WatchOutput() (lost func() error) {
	w := &watchedOutput{out: c.Out}
	if !IsTerminal(c.Out) {
		c.Out = w
	}
	return func() error {
		if err := w.err.Load(); err != nil {
			return fmt.Errorf("lightcone: the output cannot be written: %w", *err)
		}
		return nil
	}
}

type watchedOutput struct {
	out io.Writer
	err atomic.Pointer[error]
}

func (w *watchedOutput) Write(p []byte) (int, error) {
	n, err := w.out.Write(p)
	if err != nil && !errors.Is(err, syscall.EPIPE) { // a reader such as head has all that it wants
		w.err.Store(&err)
	}
	return n, err
}
