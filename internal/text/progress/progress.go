// Package progress shows which step a long piece of work is at, in a command or under go test.
package progress

import (
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"lightcone/internal/text/prose"
	"lightcone/internal/text/spell"
)

// The time between two updates.
const (
	terminalEvery = 200 * time.Millisecond
	pipedEvery    = 10 * time.Second
)

// Line is a line of progress. It has a timer of its own, since a single run may take long. It is safe for concurrent use,
// and a nil Line shows nothing.
type Line struct {
	Out      io.Writer
	Terminal bool // each update replaces the last

	mu      sync.Mutex
	text    string        // "" while there is nothing to show
	runs    int           // since the text was set
	onTop   bool          // the terminal's last line is this one
	remark  func() string // may be nil
	topics  []string
	timers  []*time.Timer // of PrintLater
	stopped bool
}

// Start shows the line at intervals, until stop is called. It writes from another goroutine.
func (l *Line) Start() (stop func()) {
	if l == nil {
		return func() {}
	}
	every := pipedEvery
	if l.Terminal {
		every = terminalEvery
	}
	ticker := time.NewTicker(every)
	done := make(chan struct{})
	go func() {
		for {
			select {
			case <-ticker.C:
				l.locked(l.show)
			case <-done:
				return
			}
		}
	}()
	return sync.OnceFunc(func() {
		ticker.Stop()
		close(done)
		l.locked(func() {
			l.erase()
			l.stopped = true
			l.stopTimers()
		})
	})
}

// Set begins a step. An empty format clears the line, to make room for other output.
func (l *Line) Set(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	l.locked(func() {
		l.text = text
		l.runs = 0
		if text == "" {
			l.erase()
		}
	})
}

// SetRemark sets a function whose text, unless it is empty, ends each update. The function must not call the Line.
func (l *Line) SetRemark(remark func() string) { l.locked(func() { l.remark = remark }) }

// CountRun adds a run to the count of the current step.
func (l *Line) CountRun() { l.locked(func() { l.runs++ }) }

// Print writes text to w, which may share a terminal with the line.
func (l *Line) Print(w io.Writer, text string) {
	l.locked(func() {
		l.erase()
		io.WriteString(w, text)
	})
}

// PrintOnce prints a line at once, which updates leave in place. It prints only the first line about each topic, and reports
// whether it has printed this one.
func (l *Line) PrintOnce(topic, text string) (hasPrinted bool) {
	const maxTopics = 20
	l.locked(func() {
		if len(l.topics) < maxTopics && !slices.Contains(l.topics, topic) {
			l.topics = append(l.topics, topic)
			l.erase()
			fmt.Fprintln(l.Out, text)
			hasPrinted = true
		}
	})
	return hasPrinted
}

// PrintLater prints a line after some time, unless the Line has stopped by then.
func (l *Line) PrintLater(after time.Duration, text string) {
	l.locked(func() {
		l.timers = append(l.timers, time.AfterFunc(after, func() { l.Print(l.Out, text+"\n") }))
	})
}

// Withdraw cancels the lines of PrintLater that are still waiting.
func (l *Line) Withdraw() { l.locked(l.stopTimers) }

func (l *Line) stopTimers() {
	for _, timer := range l.timers {
		timer.Stop()
	}
}

// HasPrinted reports whether PrintOnce has printed a line about a topic.
func (l *Line) HasPrinted(topic string) (hasPrinted bool) {
	l.locked(func() { hasPrinted = slices.Contains(l.topics, topic) })
	return hasPrinted
}

// locked calls f with the lock held. Work that was abandoned may still use a Line that has stopped, which has no effect.
func (l *Line) locked(f func()) {
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.stopped {
		f()
	}
}

func (l *Line) erase() {
	if l.onTop {
		fmt.Fprint(l.Out, "\r\x1b[K")
		l.onTop = false
	}
}

func (l *Line) show() {
	if l.text == "" {
		return
	}
	line := l.text
	if l.runs > 1 { // a text that is set before every run has a count of its own
		line += ": " + prose.Count(l.runs, "run")
	}
	if l.remark != nil {
		if remark := l.remark(); remark != "" {
			line += "; " + remark
		}
	}
	if l.Terminal {
		fmt.Fprint(l.Out, "\r\x1b[K", spell.Shorten(line, 79, "...")) // a longer line would wrap, and could not be erased
		l.onTop = true
	} else {
		fmt.Fprintln(l.Out, line)
	}
}
