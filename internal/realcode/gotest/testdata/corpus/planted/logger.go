package planted

import "sync/atomic"

// Logger collects lines in a background goroutine.
type Logger struct {
	closed  atomic.Bool
	lines   chan string
	written chan []string
}

// NewLogger starts a logger. The caller must close it.
func NewLogger() *Logger {
	l := &Logger{
		lines:   make(chan string, 16),
		written: make(chan []string),
	}
	go func() {
		var written []string
		for line := range l.lines {
			written = append(written, line)
		}
		l.written <- written
	}()
	return l
}

// Log queues a line. After Close, it drops the line.
func (l *Logger) Log(line string) {
	if l.closed.Load() {
		return
	}
	// Bug: send on a closed channel. If Close runs while this goroutine is here, the send panics.
	l.lines <- line
}

// Close stops the logger and returns the lines that it wrote.
func (l *Logger) Close() []string {
	l.closed.Store(true)
	close(l.lines)
	return <-l.written
}
