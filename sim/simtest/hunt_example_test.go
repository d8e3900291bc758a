package simtest_test

import (
	"fmt"
	"log"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/pingpong"
	"lightcone/sim"
	"lightcone/sim/simtest"
)

// These examples need a test, so they are compiled but not run.

func pingPongConfig() sim.Config {
	return sim.Config{
		Nodes:      2,
		New:        func(sim.NodeID) sim.Process { return &pingpong.Process{Rounds: 10, Retry: 50 * time.Millisecond} },
		Properties: pingpong.Properties(),
	}
}

// A failed assertion is a violation, so the hunt minimizes its run.
func ExampleAssertions() {
	var t *testing.T // that of the test

	check := simtest.Assertions(func(t simtest.T, v sim.View) {
		require.Less(t, v.Stats().InFlight, uint64(1000), "messages pile up")
	})
	cfg := pingPongConfig()
	cfg.Properties = append(cfg.Properties, sim.Property{Name: "few messages", Check: check})
	simtest.Hunt(t, cfg, simtest.HuntOptions{})
}

// A hunt with the everyday faults, and with crashes that tear writes.
func ExampleFaultSet() {
	var t *testing.T // that of the test

	simtest.Hunt(t, pingPongConfig(), simtest.HuntOptions{Also: simtest.TornWrites})
}

// In a partially synchronous network, a property can require something of the time after stabilization.
func ExampleStabilizationTime() {
	var t *testing.T // that of the test

	cfg := pingPongConfig()
	cfg.Properties = append(cfg.Properties, sim.Property{Name: "quiet once stable", Check: func(v sim.View) error {
		isStable := v.Now() > simtest.StabilizationTime(v).Add(time.Second)
		if inFlight := v.Stats().InFlight; isStable && inFlight > 100 {
			return fmt.Errorf("%d messages are in flight", inFlight)
		}
		return nil
	}})
	simtest.Hunt(t, cfg, simtest.HuntOptions{MaxDelay: 10 * time.Millisecond, Stabilizes: true})
}

// This is the body of TestMain, for a library that ranges over maps, reads the clock and logs.
func ExampleMain() {
	var m *testing.M // that of TestMain

	log.SetOutput(simtest.Log)
	simtest.Main(m)
}
