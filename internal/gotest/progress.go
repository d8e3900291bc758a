package gotest

import (
	"fmt"
	"io"
	"sync"
	"time"

	"lightcone/sim/spell"
)

// progress shows what the command is doing: in a status line on a terminal, and otherwise in an occasional line.
type progress struct {
	w        io.Writer
	terminal bool
	done     chan struct{}

	mu     sync.Mutex
	status string
	shown  bool // the status line is on the screen
}

func startProgress(o Options) *progress {
	p := &progress{w: o.Stderr, terminal: o.Terminal, done: make(chan struct{})}
	every := 200 * time.Millisecond
	if !o.Terminal {
		every = 10 * time.Second
		if o.JSON { // gotestsum takes anything on standard error for a failure
			p.w = io.Discard
		}
	}
	go func() {
		tick := time.NewTicker(every)
		defer tick.Stop()
		for {
			select {
			case <-tick.C:
				p.show()
			case <-p.done:
				return
			}
		}
	}()
	return p
}

func (p *progress) show() {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case p.status == "":
	case p.terminal:
		fmt.Fprint(p.w, "\r\x1b[K", spell.Shorten(p.status, 79, "...")) // a longer line would wrap, and could not be erased
		p.shown = true
	default:
		fmt.Fprintln(p.w, p.status)
	}
}

func (p *progress) set(format string, args ...any) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.status = fmt.Sprintf(format, args...)
}

// note prints a line that stays.
func (p *progress) note(text string) { p.print(p.w, text+"\n") }

// print writes text in place of the status line.
func (p *progress) print(w io.Writer, text string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.shown {
		fmt.Fprint(p.w, "\r\x1b[K")
		p.shown = false
	}
	io.WriteString(w, text)
}

func (p *progress) stop() {
	close(p.done)
	p.set("")
	p.print(p.w, "")
}
