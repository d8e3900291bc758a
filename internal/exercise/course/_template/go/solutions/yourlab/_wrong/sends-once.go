// TestLoss must fail: n0 sends the value only once.

package yourlab

import "lightcone/sim"

// Process is the code of one node.
type Process struct {
	// Value is what the node has learned, or 0. At the start, only n0 has a value.
	Value int
}

// Init is called when the node starts.
func (p *Process) Init(env *sim.Env) {
	if env.ID() == 0 {
		env.Broadcast(p.Value)
	}
}

// Receive is called when a message arrives. A message is any Go value.
func (p *Process) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	p.Value = m.(int)
}

// Timeout is called when a timer of env.After expires.
func (p *Process) Timeout(env *sim.Env, tag any) {}
