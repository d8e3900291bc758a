package elsewhere

import (
	"errors"
	"testing"
	"time"

	"lightcone/sim"
	"lightcone/sim/simtest"
)

// Node has code that only a kept case reaches, and code that only a subtest reaches.
type Node struct {
	Drawn, Paid int
	received    int
}

const jackpot = 11

func (n *Node) Init(env *sim.Env) {
	n.Drawn = env.Rand().IntN(3000)
	if n.Drawn == jackpot {
		n.Paid++
	}
	env.After(time.Second, nil)
}

func (n *Node) Timeout(env *sim.Env, _ any) { env.After(time.Second, nil) }

func (n *Node) Receive(*sim.Env, sim.NodeID, sim.Message) { n.received++ }

func isPaid(v sim.View) error {
	if n, ok := v.Process(0).(*Node); ok && n.Drawn == jackpot && n.Paid != 1 {
		return errors.New("the jackpot is not paid")
	}
	return nil
}

func TestNode(t *testing.T) {
	t.Run("hunt", func(t *testing.T) {
		simtest.Hunt(t, sim.Config{
			Nodes:      3,
			New:        func(sim.NodeID) sim.Process { return &Node{} },
			Properties: []sim.Property{{Name: "paid", Check: isPaid}},
		}, simtest.HuntOptions{Events: 20_000})
	})
	t.Run("unit", func(t *testing.T) {
		var n Node
		if n.Receive(nil, 0, nil); n.received != 1 {
			t.Fail()
		}
	})
}
