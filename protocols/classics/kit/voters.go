package kit

import (
	"fmt"
	"math/bits"
	"strings"

	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Voters is a set of nodes 0 to 63, so a node that votes twice counts once.
type Voters uint64

// String lists the nodes, as in {n0 n2}.
func (s Voters) String() string {
	var names []string
	for id := range sim.NodeID(64) {
		if s.Has(id) {
			names = append(names, id.String())
		}
	}
	return "{" + strings.Join(names, " ") + "}"
}

// With returns the set with one more node.
func (s Voters) With(id sim.NodeID) Voters { return s | 1<<id }

// Has reports whether a node is in the set.
func (s Voters) Has(id sim.NodeID) bool { return s.With(id) == s }

// Len returns the number of nodes in the set.
func (s Voters) Len() int { return bits.OnesCount64(uint64(s)) }

// Seats returns an error if there are too few nodes, or more than Voters can hold.
func Seats(protocol string, least, nodes int) error {
	if nodes > 64 {
		return fmt.Errorf("protocols: %s has %d nodes, want at most 64", protocol, nodes)
	}
	return declare.AtLeast(protocol, least, nodes)
}

// Tell is Send for a process with several roles: a message from p to itself is handled immediately.
func Tell(env *sim.Env, p sim.Process, to sim.NodeID, m sim.Message) {
	if to == env.ID() {
		p.Receive(env, to, m)
	} else {
		env.Send(to, m)
	}
}

// TellAll has p handle a message and then broadcasts it, so that the message leaves only after p's resulting writes are
// durable.
func TellAll(env *sim.Env, p sim.Process, m sim.Message) {
	p.Receive(env, env.ID(), m)
	env.Broadcast(m)
}
