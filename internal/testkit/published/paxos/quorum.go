package paxos

import (
	"math/bits"

	"lightcone/sim"
)

// nodeSet is a set of nodes, with one bit per node.
type nodeSet uint

func (s *nodeSet) add(id sim.NodeID) { *s |= 1 << id }

// majorityOf reports whether s holds more than half of n nodes.
func (s nodeSet) majorityOf(n int) bool { return 2*bits.OnesCount(uint(s)) > n }
