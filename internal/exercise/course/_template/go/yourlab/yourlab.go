// Package yourlab tells every node a value.
package yourlab

import "lightcone/sim"

// Process is the code of one node.
type Process struct {
	// Value is what the node has learned, or 0. At the start, only n0 has a value.
	Value int
}

// Init is called when the node starts.
func (p *Process) Init(env *sim.Env) {
	// Your code goes here.
}

// Receive is called when a message arrives. A message is any Go value.
func (p *Process) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	// Your code goes here.
}

// Timeout is called when a timer of env.After expires.
func (p *Process) Timeout(env *sim.Env, tag any) {
	// Your code goes here.
}
