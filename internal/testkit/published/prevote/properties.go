package prevote

import (
	"errors"

	"lightcone/sim"
)

// Properties returns the liveness property that a majority acknowledges a leader's latest heartbeat.
func Properties() []sim.Property {
	return []sim.Property{{Name: "commits", Mode: sim.Eventually, Check: commits}}
}

var errNoCommit = errors.New("no leader is acknowledged by a majority")

func commits(v sim.View) error {
	for id := range sim.NodeID(Nodes) {
		if n, up := v.Process(id).(*node); up && n.role == leader && n.acks.isMajority() {
			return nil
		}
	}
	return errNoCommit
}
