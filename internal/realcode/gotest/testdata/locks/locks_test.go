// Package locks has tests that always deadlock. Sleeps put their steps in order.
package locks

import (
	"sync"
	"testing"
	"time"
)

func lockBoth(first, second *sync.Mutex) {
	first.Lock()
	time.Sleep(time.Minute)
	second.Lock()
}

// The test's own goroutine only queues behind the cycle.
func TestCycle(t *testing.T) {
	var a, b sync.Mutex
	a.Lock()
	a.Unlock()
	go lockBoth(&a, &b)
	go lockBoth(&b, &a)
	time.Sleep(time.Minute / 2)
	a.Lock()
}

func TestReadTwice(t *testing.T) {
	var mu sync.RWMutex
	mu.RLock()
	go func() { mu.Lock() }()
	time.Sleep(time.Minute)
	mu.RLock()
}

// The test's first hold ends when another goroutine unlocks for it.
func TestForgottenUnlock(t *testing.T) {
	var mu sync.Mutex
	mu.Lock()
	go func() {
		mu.Unlock()
		mu.Lock() // forgotten
	}()
	time.Sleep(time.Minute)
	mu.Lock()
}

// The test's first hold ends without an unlock.
func TestOverwrittenMutex(t *testing.T) {
	var mu sync.Mutex
	mu.Lock()
	mu = sync.Mutex{}
	go func() {
		mu.Lock() // the real holder
	}()
	time.Sleep(time.Minute)
	mu.Lock()
}

// The test seems to wait for itself, but the cause is a channel.
func TestMutexAsSignal(t *testing.T) {
	var mu sync.Mutex
	mu.Lock()
	go func() {
		<-make(chan int) // stuck
		mu.Unlock()
	}()
	mu.Lock()
}
