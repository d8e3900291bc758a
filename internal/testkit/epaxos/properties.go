package epaxos

import (
	"lightcone/sim"
	"lightcone/sim/property"
)

// Properties returns the invariants that the replicas commit one value in each instance, and execute each key in one order.
func Properties() []sim.Property {
	commits := property.KeysAgree("commits agree", func(r *Replica) ([]ID, func(ID) Value) {
		return r.commits, func(id ID) Value { return r.records[id].Value }
	})
	orders := property.KeysAgree("orders agree", func(r *Replica) ([]place, func(place) ID) {
		return r.places, func(p place) ID { return r.atPlace[p] }
	})
	return []sim.Property{commits, orders}
}
