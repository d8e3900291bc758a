package harness

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"lightcone/internal/search"
	"lightcone/internal/search/driver"
	"lightcone/internal/search/known"
	"lightcone/internal/search/triage"
	"lightcone/internal/text/progress"
)

// NewDriver returns the driver of a Go test, without its steps. It connects the search to the driver's triage and progress.
func NewDriver(t testing.TB, s *search.Search, r Request) *driver.Driver {
	limits := triage.Limits{Passes: 300, Failures: 100} // triage.Triage.Rerun must repeat these runs
	if r.WriteKnown != "" {
		limits.Failures = math.MaxInt // the entries must cover every failure
	}
	d := &driver.Driver{Name: t.Name(), Progress: NewProgress(t)}
	d.Triage = triage.New(s, r.Known.For(t.Name()), &known.Matches{}, limits)
	s.Notice = d.Triage.Notice
	s.Progress = d.Progress
	return d
}

// NewProgress returns the line of progress of a test. It goes to standard output, since a test's log appears only at its end.
// A wrapper of the test gets none: it may expect the failure, or use standard output for its own results.
func NewProgress(t testing.TB) *progress.Line {
	if _, isTest := t.(*testing.T); !isTest {
		return nil
	}
	return &progress.Line{Out: outputOf(t, os.Stdout)}
}

// outputOf returns where a test prints what cannot wait for its end. Under go test -json, the test's own output appears at once,
// and any other line would be attributed to whichever parallel test has printed last.
func outputOf(t testing.TB, usual io.Writer) io.Writer {
	if test, isTest := t.(*testing.T); isTest && testFlag("test.v") == "test2json" {
		return test.Output()
	}
	return usual
}

// ErrCutShort follows the report of a failure that could have been smaller.
var ErrCutShort = errors.New("minimizing stopped early, to report before the test times out or is interrupted; add -timeout 0 to let it finish")

// Failure returns the result of driver.Driver.Explain as the failure of a test.
func Failure(e *driver.Explained, err error) error {
	switch {
	case err != nil:
		return err
	case e.CutShort:
		return fmt.Errorf("%v\n%w", e, ErrCutShort)
	}
	return errors.New(e.String())
}

// WithinTimeout returns a context that ends after some tenths of the time until go test -timeout.
func WithinTimeout(ctx context.Context, t testing.TB, tenths time.Duration) (context.Context, func()) {
	return context.WithTimeout(ctx, TimeLeft(t)/10*tenths)
}

// The tenths of the time until go test -timeout by which a search and its report must have ended.
const (
	SearchShare = 8
	ReportShare = 9
)

// Interrupted is set once a hunt has been interrupted, so that the hunts of later tests do not start.
var Interrupted atomic.Bool

// Interruptible returns a context that INT and TERM cancel.
func Interruptible() (ctx context.Context, stop func(), err error) {
	if Interrupted.Load() {
		return nil, nil, errors.New("not hunted, since an earlier hunt was interrupted")
	}
	ctx, release := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	return ctx, func() {
		if ctx.Err() != nil {
			Interrupted.Store(true)
		}
		release()
	}, nil
}

// Stem returns the name of a repro or a kept case, without its folder and extension.
func Stem(file string) string { return strings.TrimSuffix(filepath.Base(file), ".json") }
