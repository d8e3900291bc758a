//go:build linux

package clustertest_test

import (
	"testing"
	"time"

	"lightcone/models/fault"
)

func TestRandomCrashesSpareClients(t *testing.T) {
	passes(t, 3, func(c *cluster) {
		starts := 0
		c.SharedMemory = true
		c.Client("client", does(func() {
			starts++
			time.Sleep(time.Minute)
			if starts != 1 {
				t.Errorf("the client started %d times", starts)
			}
		}))
		c.Node("server", does(func() {}))
		c.Faults = fault.Inject(fault.RandomCrashes(10*time.Second, time.Second))
	})
}
