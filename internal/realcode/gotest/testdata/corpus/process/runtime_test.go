package process

import (
	"runtime"
	"strings"
	"testing"
	"time"
)

// idleWorker blocks until stop is closed.
func idleWorker(stop <-chan struct{}) {
	<-stop
}

func TestGoroutineCountReturnsToBaseline(t *testing.T) {
	const workers = 5
	baseline := runtime.NumGoroutine()
	stop := make(chan struct{})
	for range workers {
		go idleWorker(stop)
	}
	// The baseline may include goroutines of earlier tests that are about to exit, so it is no lower bound.
	if got := runtime.NumGoroutine(); got <= workers {
		t.Errorf("%d goroutines exist, want the test and at least %d workers", got, workers)
	}

	close(stop)
	eventually(t, "the workers to exit", func() bool { return runtime.NumGoroutine() <= baseline })
}

// goroutineStacks returns the stack of each goroutine.
func goroutineStacks() []string {
	buffer := make([]byte, 1<<20)
	n := runtime.Stack(buffer, true)
	return strings.Split(strings.TrimSpace(string(buffer[:n])), "\n\n")
}

// unexpectedStacks returns the stacks of the goroutines that neither package testing nor this package's
// initialization and setup have started. Leak checkers work from such a list of known goroutines.
func unexpectedStacks() []string {
	var unexpected []string
	for _, stack := range goroutineStacks() {
		switch {
		case strings.Contains(stack, "testing.(*M).Run("):
		case strings.Contains(stack, "created by testing."):
		case strings.Contains(stack, "created by example.org/corpus/process.init"):
		case strings.Contains(stack, "created by example.org/corpus/process.setup"):
		default:
			unexpected = append(unexpected, stack)
		}
	}
	return unexpected
}

func TestStackDumpShowsLeakedGoroutine(t *testing.T) {
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(strings.Join(unexpectedStacks(), "\n\n"))
		}
	})
	stop := make(chan struct{})
	go idleWorker(stop)

	eventually(t, "the blocked worker to be the only unexpected goroutine", func() bool {
		stacks := unexpectedStacks()
		if len(stacks) != 1 {
			return false
		}
		header, frames, _ := strings.Cut(stacks[0], "\n")
		return strings.Contains(header, "[chan receive") && strings.Contains(frames, "process.idleWorker(")
	})

	close(stop)
	eventually(t, "the worker to exit", func() bool { return len(unexpectedStacks()) == 0 })
}

// This test hangs if time passes only while all goroutines are blocked.
func TestBusyWaitEnds(t *testing.T) {
	const wait = 3 * time.Millisecond
	before := Uptime()
	start := time.Now()
	for time.Since(start) < wait {
	}
	if got := Uptime() - before; got < wait {
		t.Errorf("the uptime grew by %v, want at least %v", got, wait)
	}
}

func TestClockDoesNotGoBackward(t *testing.T) {
	first := time.Now()
	second := time.Now()
	if second.Before(first) {
		t.Errorf("the clock went from %v back to %v", first, second)
	}

	elsewhere := make(chan time.Time)
	go func() { elsewhere <- time.Now() }()
	if third := <-elsewhere; third.Before(second) {
		t.Errorf("the clock went from %v back to %v in another goroutine", second, third)
	}
}

func TestGODEBUGTakesEffectAtOnce(t *testing.T) {
	t.Setenv("GODEBUG", "panicnil=1")
	defer func() {
		if got := recover(); got != nil {
			t.Errorf("recovered %v, want nil", got)
		}
	}()
	panic(nil)
}
