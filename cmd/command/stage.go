package command

import (
	"context"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"lightcone/internal/prose"
	"lightcone/internal/search"
)

// pipedEvery is the time between two lines of progress that do not go to a terminal.
const pipedEvery = 10 * time.Second

// stageLine shows which step a long command is at. It has a timer of its own, since a single run may take long.
type stageLine struct {
	out      io.Writer
	terminal bool

	mu      sync.Mutex
	text    string // "" while there is nothing to show
	runs    int    // since the step began
	onTop   bool   // the terminal's last line is this one
	stopped bool
}

// start shows the line at intervals, until stop is called. It shows nothing unless the output is a file, a pipe or a
// terminal, since another writer may not be safe for concurrent use.
func (s *stageLine) start() (stop func()) {
	if _, isFile := s.out.(*os.File); !isFile {
		return func() {}
	}
	every := pipedEvery
	if s.terminal {
		every = shownEvery
	}
	ticker := time.NewTicker(every)
	done := make(chan struct{})
	go func() {
		for {
			select {
			case <-ticker.C:
				s.show()
			case <-done:
				return
			}
		}
	}()
	return sync.OnceFunc(func() {
		ticker.Stop()
		close(done)
		s.set("")
		s.mu.Lock()
		defer s.mu.Unlock()
		s.stopped = true // abandoned work may still set a text
	})
}

// set begins a step. An empty text clears the line, to make room for other output.
func (s *stageLine) set(text string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.text = text
	s.runs = 0
	if s.onTop && text == "" {
		fmt.Fprint(s.out, "\r\x1b[K")
		s.onTop = false
	}
}

func (s *stageLine) countRun() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.runs++
}

func (s *stageLine) show() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.text == "" || s.stopped {
		return
	}
	line := s.text
	if s.runs > 0 {
		line += ": " + prose.Count(s.runs, "run")
	}
	if s.terminal {
		fmt.Fprint(s.out, "\r\x1b[K", line)
		s.onTop = true
	} else {
		fmt.Fprintln(s.out, line)
	}
}

// stage names the step that the command is at, or clears the line if format is "".
func (c *command) stage(format string, args ...any) {
	if i := c.interruption; i != nil {
		i.stage.set(fmt.Sprintf(format, args...))
	}
}

// counting returns a context whose runs appear in the line of the current stage.
func (c *command) counting(ctx context.Context) context.Context {
	if i := c.interruption; i != nil {
		return search.WithCount(ctx, i.stage.countRun)
	}
	return ctx
}

// note prints a remark on standard error, in a line of its own.
func (c *command) note(format string, args ...any) {
	c.stage("")
	fmt.Fprintf(c.err, "note: %s\n", fmt.Sprintf(format, args...))
}
