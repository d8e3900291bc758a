package riak

import (
	"errors"
	"fmt"

	"lightcone/sim"
)

// Properties returns the liveness property that every replica gets every acknowledged write.
func Properties() []sim.Property {
	return []sim.Property{{Name: "converged", Mode: sim.Eventually, Check: converged}}
}

func converged(v sim.View) error {
	c, up := v.Process(clientID).(*client)
	if !up || !c.finished() {
		return errors.New("the client has not finished")
	}
	for id := range sim.NodeID(Servers) {
		r, up := v.Process(id).(*replica)
		if !up || c.acked&^r.Object.Siblings != 0 {
			return fmt.Errorf("%v lacks an acknowledged write", id)
		}
	}
	return nil
}
