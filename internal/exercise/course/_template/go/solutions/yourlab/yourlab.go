// Package yourlab tells every node a value.
package yourlab

import (
	"time"

	"lightcone/sim"
)

// Process is the code of one node.
type Process struct {
	// Value is what the node has learned, or 0. At the start, only n0 has a value.
	Value int
}

// Init is called when the node starts.
func (p *Process) Init(env *sim.Env) {
	if env.ID() == 0 {
		env.After(0, "send")
	}
}

// Receive is called when a message arrives. A message is any Go value.
func (p *Process) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	p.Value = m.(int)
}

// Timeout is called when a timer of env.After expires.
func (p *Process) Timeout(env *sim.Env, tag any) {
	env.Broadcast(p.Value)
	env.After(100*time.Millisecond, "send")
}
