package process

import (
	"sync/atomic"
	"time"
)

// TickInterval is the time between two ticks of the coarse clock.
const TickInterval = 10 * time.Millisecond

var (
	startTime = time.Now()
	ids       = make(chan int)
	ticks     atomic.Int64
)

// The two goroutines run for as long as the process does, like those that metrics and logging libraries start.
func init() {
	go func() {
		for id := 1; ; id++ {
			ids <- id
		}
	}()

	ticker := time.NewTicker(TickInterval)
	go func() {
		for range ticker.C {
			ticks.Add(1)
		}
	}()
}

// NextID returns a number that is greater than all that it has returned before.
func NextID() int {
	return <-ids
}

// Ticks returns the number of ticks of the coarse clock since package initialization.
func Ticks() int64 {
	return ticks.Load()
}

// Uptime returns the time since package initialization.
func Uptime() time.Duration {
	return time.Since(startTime)
}
