package rare

import (
	"errors"
	"testing"
	"time"

	"lightcone/sim"
	"lightcone/sim/simtest"
)

// Node has a bug that needs n0 to stay up for a while. The ticks of n1 have nothing to do with it, but they use up the
// events of each run, so that the hunt misses it.
type Node struct{ Seconds int }

func (n *Node) Init(env *sim.Env) {
	env.After(time.Second, nil)
	if env.ID() == 1 {
		env.After(time.Millisecond, "tick")
	}
}

func (n *Node) Timeout(env *sim.Env, tag any) {
	if tag == "tick" {
		env.After(time.Millisecond, tag)
		return
	}
	n.Seconds++
	env.After(time.Second, nil)
}

func (n *Node) Receive(*sim.Env, sim.NodeID, sim.Message) {}

const limit = 100

func noOverflow(v sim.View) error {
	if n, ok := v.Process(0).(*Node); ok && n.Seconds > limit {
		return errors.New("the counter overflows")
	}
	return nil
}

func TestRare(t *testing.T) {
	simtest.Hunt(t, sim.Config{
		Nodes:      2,
		New:        func(sim.NodeID) sim.Process { return &Node{} },
		Properties: []sim.Property{{Name: "no overflow", Check: noOverflow}},
	}, simtest.HuntOptions{Events: 50_000, NoCrashes: true, NoPauses: true, BoundedClocks: true})
}
