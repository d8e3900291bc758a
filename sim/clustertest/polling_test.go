//go:build linux

package clustertest_test

import (
	"fmt"
	"runtime"
	"sync/atomic"
	"testing"
	"time"

	"lightcone/sim"
)

func TestPollingForAGoroutineAtAFailpointIsNoSpinLoop(t *testing.T) {
	inBothPlaces(t, testPollingAtAFailpoint)
}

func testPollingAtAFailpoint(t *testing.T, place placer) {
	passes(t, 2, place(func(c *cluster) {
		c.SpinLimit = time.Second
		solo := c.Client("solo", does(func() {
			for range 200 {
				var done atomic.Bool
				go func() { done.Store(true) }()
				for !done.Load() {
					runtime.Gosched()
				}
				time.Sleep(100 * time.Millisecond)
			}
		}))
		// Each arming picks other sites.
		var armings sim.Schedule
		for i := range 20 {
			start := time.Duration(i) * time.Second
			armed := sim.Failpoints{Name: fmt.Sprint("a", i), Node: solo, How: sim.FailpointDelay}
			armings = append(armings, at(start, armed), at(start+900*time.Millisecond, sim.Undo(armed)))
		}
		c.Faults = []sim.Fault{armings}
	}))
}
