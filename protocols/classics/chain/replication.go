package chain

import (
	"slices"

	"lightcone/protocols/declare"
	"lightcone/sim"
)

// replication describes the replicas to the check convergence. A server that has restarted, or that the master has
// removed, is no longer a replica.
func replication(p Params, master sim.NodeID) *declare.Replication {
	sets := func(v sim.View) []declare.ReplicaSet {
		var set declare.ReplicaSet
		m, masterUp := v.Process(master).(*Master)
		for id := range master {
			removed := masterUp && !slices.Contains(m.Chain, id)
			if !removed && v.Incarnation(id) == 0 {
				set.Nodes = append(set.Nodes, id)
			}
		}
		set.State = func(id sim.NodeID) map[string]string {
			state := map[string]string{}
			for _, pair := range v.Process(id).(*Server).store.Dump() {
				state[pair.Key] = pair.Value
			}
			return state
		}
		return []declare.ReplicaSet{set}
	}
	// The master notices a failure after one and a half heartbeats, on a clock that may run at half speed.
	return &declare.Replication{Sets: sets, Repair: 3 * p.Beat}
}
