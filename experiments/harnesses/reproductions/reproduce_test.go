//go:build linux

package reproductions

import (
	"testing"
	"time"
)

const (
	// maxAttempts allows for signals that miss a window of a few milliseconds.
	maxAttempts = 30

	// patience limits every wait. Elections and restarts are slow on a loaded machine.
	patience = 90 * time.Second

	pollInterval = 50 * time.Millisecond
)

// A trial starts fresh servers, logs its counts, and reports whether the bug showed.
// It skips the test if a signal has missed its window, since such a trial shows nothing either way.
type trial func(t *testing.T) bool

// reproduce repeats a trial and its control until the trial has shown the bug and the control has run to its end.
// The control must never show the bug.
func reproduce(t *testing.T, bug, control trial) {
	t.Helper()
	shown := 0
	completedControls := 0
	for attempt := 1; attempt <= maxAttempts; attempt++ {
		t.Run("bug", func(t *testing.T) {
			if bug(t) {
				shown++
			}
		})
		t.Run("control", func(t *testing.T) {
			if control(t) {
				t.Error("the control shows the bug")
			}
			completedControls++
		})
		if t.Failed() {
			return
		}
		if shown > 0 && completedControls > 0 {
			t.Logf("the bug showed in %d of %d attempts", shown, attempt)
			return
		}
	}
	t.Errorf("in %d attempts, the bug showed %d times and %d controls completed, want at least 1 of each",
		maxAttempts, shown, completedControls)
}

// retry calls try until it succeeds.
func retry(t *testing.T, action string, try func() error) {
	t.Helper()
	deadline := time.Now().Add(patience)
	for err := try(); err != nil; err = try() {
		if time.Now().After(deadline) {
			t.Fatalf("cannot %s within %v: %v", action, patience, err)
		}
		time.Sleep(pollInterval)
	}
}

// await waits until a condition holds.
func await(t *testing.T, event string, happened func() bool) {
	t.Helper()
	poll(t, pollInterval, event, happened)
}

// catch is like await, but never sleeps, so that the caller can act within a short window.
func catch(t *testing.T, event string, happened func() bool) {
	t.Helper()
	poll(t, 0, event, happened)
}

func poll(t *testing.T, interval time.Duration, event string, happened func() bool) {
	t.Helper()
	deadline := time.Now().Add(patience)
	for !happened() {
		if time.Now().After(deadline) {
			t.Fatalf("timed out after %v waiting for %s", patience, event)
		}
		time.Sleep(interval)
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
