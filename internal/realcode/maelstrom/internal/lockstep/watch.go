package lockstep

import (
	"errors"
	"os"
	"time"

	"lightcone/internal/host"
)

// watchedPipes reads a child's standard output and writes its standard input, and applies the limits while it waits. A
// deadline on a pipe only says when to look at the child, so a busy machine causes no failure.
type watchedPipes struct {
	child    *child
	watchdog host.Watchdog
	steps    int64
	overuse  *host.Failure // the limit that the child has exceeded, or nil
}

func watch(c *child, timeout time.Duration) *watchedPipes {
	return &watchedPipes{child: c, watchdog: host.Watchdog{Spin: timeout, BlockingSpins: true}}
}

// beginStep gives the child its whole timeout again.
func (w *watchedPipes) beginStep() {
	w.steps++
	lookLater(w.child.in)
}

// lookLater makes the calls on a pipe return when the next look at the child is due.
func lookLater(pipe *os.File) {
	_ = pipe.SetDeadline(time.Now().Add(host.WatchInterval)) // fails only for a closed file, and so does the next call
}

// look checks the limits after the deadline of a pipe has passed.
func (w *watchedPipes) look(pipe *os.File) {
	w.overuse = w.watchdog.Check(w.steps, w.child.group.Usage())
	lookLater(pipe)
}

// Read implements io.Reader.
func (w *watchedPipes) Read(b []byte) (int, error) {
	for w.overuse == nil {
		n, err := w.child.out.Read(b)
		if !errors.Is(err, os.ErrDeadlineExceeded) {
			return n, err
		}
		w.look(w.child.out)
	}
	return 0, w.overuse
}

// Write implements io.Writer.
func (w *watchedPipes) Write(b []byte) (int, error) {
	done := 0
	for w.overuse == nil {
		n, err := w.child.in.Write(b[done:])
		done += n
		if !errors.Is(err, os.ErrDeadlineExceeded) {
			return done, err
		}
		w.look(w.child.in)
	}
	return done, w.overuse
}

// failure describes the limit that the child has exceeded. timedOut words the failure for the timeout.
func (w *watchedPipes) failure(timedOut func(time.Duration) *host.Failure) *host.Failure {
	if w.overuse.Kind == host.Spinning {
		return timedOut(w.watchdog.Spin)
	}
	return w.overuse.Kind.Failure("exceeded a limit: "+w.overuse.Symptom, w.overuse.Detail)
}
