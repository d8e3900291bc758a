package simtest_test

import (
	"fmt"
	"testing"
	"time"

	"lightcone/models/network"
	"lightcone/sim"
	"lightcone/sim/simtest"
)

// numberer sends rising numbers from n0 to n1. Each even number waits for a write.
type numberer struct {
	latest       int
	wasOvertaken bool
}

func (n *numberer) Init(env *sim.Env) {
	if env.ID() == 0 {
		env.After(time.Millisecond, nil)
	}
}

func (n *numberer) Timeout(env *sim.Env, _ any) {
	n.latest++
	if n.latest%2 == 0 {
		env.Persist("latest", n.latest)
	}
	env.Send(1, n.latest)
	if n.latest < 10 {
		env.After(time.Millisecond, nil)
	}
}

func (n *numberer) Receive(_ *sim.Env, _ sim.NodeID, m sim.Message) {
	n.wasOvertaken = n.wasOvertaken || m.(int) < n.latest
	n.latest = m.(int)
}

func TestRunAndHuntKeepTheOrderOfAFIFOLayer(t *testing.T) {
	inOrder := func(v sim.View) error {
		if n, ok := v.Process(1).(*numberer); ok && n.wasOvertaken {
			return fmt.Errorf("message %d was overtaken", n.latest)
		}
		return nil
	}
	cfg := sim.Config{
		Nodes:      2,
		New:        func(sim.NodeID) sim.Process { return &numberer{} },
		Network:    network.Loss{Inner: &network.FIFO{Inner: network.LAN()}, P: 0.1},
		Disk:       sim.LatentDisk{Min: 5 * time.Millisecond, Max: 5 * time.Millisecond},
		Properties: []sim.Property{{Name: "in order", Check: inOrder}},
	}
	simtest.Run(t, cfg, simtest.Options{})
	simtest.Hunt(t, cfg, simtest.HuntOptions{NoCrashes: true, Events: 50_000})
}
