// The tests are in a package of their own, so that a student's code cannot reach into them.
package yourlab_test

import (
	"fmt"
	"testing"
	"time"

	"lightcone/models/network"
	"lightcone/notebooks/checks/judge"
	"lightcone/sim"
	"lightcone/sim/simtest"

	lab "example.org/yourlab"
)

// TestReliable is worth 40 points: every node learns the value on a reliable network.
func TestReliable(t *testing.T) {
	run(t, sim.ConstantDelay(10*time.Millisecond))
}

// TestLoss is worth 60 points: every node learns the value although messages are lost.
func TestLoss(t *testing.T) {
	run(t, network.Loss{Inner: sim.ConstantDelay(10 * time.Millisecond), P: 0.5})
	if !t.Failed() {
		// A hunt finds the mistakes that you have not foreseen. Its options must match the failure model in the README.
		simtest.Hunt(t, config(42), simtest.HuntOptions{
			NoCrashes:     true,
			NoPauses:      true,
			NoSlowWrites:  true,
			NoDuplicates:  true,
			BoundedClocks: true,
			NoWallSteps:   true,
			Events:        200_000,
		})
	}
}

// run runs three nodes on a network, with many seeds.
func run(t *testing.T, net sim.Network) {
	t.Helper()
	judge.RefuseSharedVariables(t, "yourlab.go")
	cfg := config(1)
	cfg.Network = net
	// The value differs between seeds, so that a constant is no solution.
	simtest.Run(t, cfg, simtest.Options{Vary: func(seed uint64, cfg *sim.Config) {
		varied := config(1000 + int(seed))
		cfg.New = varied.New
		cfg.Properties = varied.Properties
	}})
}

// config returns three nodes, of which the first knows a value.
func config(value int) sim.Config {
	newNode := func(id sim.NodeID) sim.Process {
		if id == 0 {
			return &lab.Process{Value: value}
		}
		return &lab.Process{}
	}
	check := func(v sim.View) error { return allKnow(v, value) }
	return sim.Config{
		Nodes:      3,
		New:        newNode,
		Until:      sim.Time(time.Minute),
		Limits:     sim.Limits{Events: 100_000}, // stops a solution that floods the network
		Properties: []sim.Property{{Name: "every node learns the value", Mode: sim.Eventually, Check: check, Ends: true}},
	}
}

func allKnow(v sim.View, value int) error {
	for id := range sim.NodeID(v.Nodes()) {
		p, hasStarted := v.Process(id).(*lab.Process)
		if !hasStarted || p.Value != value {
			return fmt.Errorf("%v does not know the value %d", id, value)
		}
	}
	return nil
}
