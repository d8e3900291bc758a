package wild_test

import (
	"testing"
	"time"

	"lightcone/sim"
	"lightcone/sim/property"
	"lightcone/sim/simtest"
)

type Ping struct{ Hops int }

// Node has mutants that loop, recurse and multiply messages.
type Node struct{ Depth int }

func (n *Node) Init(env *sim.Env) {
	env.Broadcast(Ping{2})
	env.After(time.Second, nil)
}

func (n *Node) Timeout(*sim.Env, any) {
	for left := 3; left != 0; {
		left--
	}
	n.Depth = depth(3)
}

func depth(n int) int {
	if n == 0 {
		return 0
	}
	return depth(n-1) + 1
}

func (n *Node) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) {
	if hops := m.(Ping).Hops; hops != 0 {
		hops--
		env.Broadcast(Ping{hops})
	}
	if n.Depth < 0 {
		n.Depth++
	}
}

func TestWild(t *testing.T) {
	cfg := sim.Config{Nodes: 3, New: func(sim.NodeID) sim.Process { return &Node{} }}
	cfg.Properties = []sim.Property{property.NoPanics()}
	simtest.Hunt(t, cfg, simtest.HuntOptions{Events: 20_000})
}
