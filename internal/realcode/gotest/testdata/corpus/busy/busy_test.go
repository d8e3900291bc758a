// Package busy has tests whose work, or whose result, depends on the speed of the machine.
package busy

import (
	"context"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// serve returns a function that makes one request to a new goroutine.
func serve(t *testing.T) (request func()) {
	requests := make(chan int)
	responses := make(chan bool)
	go func() {
		for range requests {
			responses <- true
		}
	}()
	t.Cleanup(func() { close(requests) })
	return func() {
		requests <- 1
		<-responses
	}
}

func TestLoopUntilClock(t *testing.T) {
	request := serve(t)
	n := 0
	for start := time.Now(); time.Since(start) < 25*time.Millisecond; n++ {
		request()
	}
	t.Log(n, "requests")
}

func TestLoopUntilContext(t *testing.T) {
	request := serve(t)
	ctx, cancel := context.WithTimeout(t.Context(), 25*time.Millisecond)
	defer cancel()
	n := 0
	for ; ctx.Err() == nil; n++ {
		request()
	}
	t.Log(n, "requests")
}

// A real machine needs about 10 ms.
func TestSoundGuard(t *testing.T) {
	request := serve(t)
	done := make(chan bool)
	go func() {
		for range 20_000 {
			request()
		}
		close(done)
	}()
	select {
	case <-done:
	case <-time.After(2 * time.Second):
		t.Fatal("timed out")
	}
}

// A real machine makes tens of thousands of requests.
func TestSoundRate(t *testing.T) {
	request := serve(t)
	n := 0
	for start := time.Now(); time.Since(start) < time.Second; n++ {
		request()
	}
	if n < 10_000 {
		t.Fatal(n, "requests")
	}
}

// A goroutine that spins must not hold up the timers of others.
func TestSoundSleepBesideSpinner(t *testing.T) {
	var stop atomic.Bool
	defer stop.Store(true)
	go func() {
		for !stop.Load() {
		}
	}()
	start := time.Now()
	for range 100 {
		time.Sleep(10 * time.Millisecond)
	}
	t.Log(time.Since(start).Milliseconds(), "ms")
}

func TestSpinner(t *testing.T) {
	var mu sync.Mutex
	stopped := false
	go func() {
		for {
			mu.Lock()
			if stopped {
				mu.Unlock()
				return
			}
			mu.Unlock()
		}
	}()
	time.Sleep(3 * time.Second)
	mu.Lock()
	stopped = true
	mu.Unlock()
}

// Each of the next tests fails only if one of its few steps is late by a millisecond or two.

func TestLateAfterGo(t *testing.T) {
	result := make(chan int, 1)
	go func() {
		time.Sleep(2 * time.Millisecond)
		result <- 1
	}()
	select {
	case <-result:
		t.Fatal("returned too early")
	case <-time.After(time.Millisecond):
	}
}

func TestLateAfterLocks(t *testing.T) {
	var mu sync.Mutex
	for range 3 {
		mu.Lock()
		mu.Unlock()
	}
	var fired atomic.Bool
	timer := time.AfterFunc(time.Millisecond, func() { fired.Store(true) })
	timer.Stop()
	if fired.Load() {
		t.Fatal("the timer has fired")
	}
}

// The next two tests share nothing, so the first must not make the second slow.

func TestSoundBulk(t *testing.T) { lockOften(3000) }

func TestSoundQuick(t *testing.T) {
	start := time.Now()
	lockOften(300)
	if time.Since(start) > 8*time.Millisecond {
		t.Fatal("too slow")
	}
}

// A real machine needs a millisecond at most.
func TestSoundRandomWork(t *testing.T) {
	start := time.Now()
	lockOften([]int{10, 1000, 50_000}[rand.IntN(3)])
	if time.Since(start) > time.Second {
		t.Fatal("too slow")
	}
}

// The probes see only one of the sizes. A real machine needs a millisecond at most.
func TestSoundBatchAfterLoop(t *testing.T) {
	loopFor(100 * time.Millisecond)
	start := time.Now()
	lockOften([]int{10, 100, 1000, 50_000}[rand.IntN(4)])
	if time.Since(start) > time.Second {
		t.Fatal("too slow")
	}
}

func loopFor(d time.Duration) {
	for start := time.Now(); time.Since(start) < d; {
		lockOften(1)
	}
}

// The next three tests are slowed, and have failures that do not depend on the speed.

func TestRandomChoiceAfterLoopFails(t *testing.T) {
	loopFor(20 * time.Millisecond)
	if rand.IntN(4) == 3 {
		t.Fatal("bad luck")
	}
}

func TestLostUpdateAfterLoopFails(t *testing.T) {
	loopFor(20 * time.Millisecond)
	loseUpdates(t)
}

func loseUpdates(t *testing.T) {
	var total atomic.Int64
	var adders sync.WaitGroup
	for range 4 {
		adders.Go(func() {
			for range 20 {
				total.Store(total.Load() + 1)
			}
		})
	}
	adders.Wait()
	if total.Load() < 60 {
		t.Fatal("lost many updates")
	}
}

// The guard holds at the usual pace, and fails at half of it. That is another failure than the lost update.
func TestLostUpdateAfterGuardAfterLoopFails(t *testing.T) {
	loopFor(300 * time.Millisecond)
	start := time.Now()
	lockOften(2000)
	if time.Since(start) > 400*time.Millisecond {
		t.Fatal("too slow")
	}
	loseUpdates(t)
}

// This fails on any real machine.
func TestTimestampsDiffer(t *testing.T) {
	lockOften(2000)
	first := time.Now()
	lockOften(50)
	if time.Since(first) < 100*time.Microsecond {
		t.Fatal("the timestamps are too close")
	}
}

func lockOften(n int) {
	var mu sync.Mutex
	for range n {
		mu.Lock()
		mu.Unlock()
	}
}
