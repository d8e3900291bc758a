package quorum

import "lightcone/sim"

// lacks implements declare.Instance.Lacks. The store has no failover, so only missing replicas can keep it from serving.
func lacks(sim.View) (cause, detail string) {
	return "no quorum", "for some keys, no server reaches enough replicas to both read and write"
}
