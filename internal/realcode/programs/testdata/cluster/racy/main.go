// Command racy assumes that a goroutine needs less than 50 microseconds to start.
package main

import (
	"sync/atomic"
	"time"
)

func main() {
	for range time.Tick(100 * time.Millisecond) {
		var started atomic.Bool
		go func() { started.Store(true) }()
		time.Sleep(50 * time.Microsecond)
		if !started.Load() {
			panic("the worker has not started")
		}
	}
}
