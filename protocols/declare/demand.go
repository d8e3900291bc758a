package declare

import "lightcone/sim"

// Demand is a part of the clients' operations. The shares of all parts add up to 1.
type Demand struct {
	Operation string // get, put, append, cas or delete
	Key       string // "" stands for so many keys that they are spread evenly over the servers
	Share     float64
}

// Coverage says how much of the clients' demand a store can serve.
type Coverage struct {
	// Unserved returns the share of the operations that would not succeed if they arrived at a server now.
	Unserved func(v sim.View, server sim.NodeID) float64
	// Note says which keys were assumed, if there are no clients and the choice matters. It has no final period.
	Note string
	// Passive says that Unserved depends only on faults and not on the processes, so it need not be called after each step.
	// It still is while a server's disk is full, since a server then blocks only once it has something to write.
	Passive bool
}

// Share returns the largest share of the operations that a server which some client can reach would serve now. The
// service is up while the share is 1.
func (c Coverage) Share(v sim.View, servers int) float64 {
	best := 0.0
	for id := range sim.NodeID(servers) {
		if best < 1 && v.Accessible(id, servers) {
			best = max(best, 1-c.Unserved(v, id))
		}
	}
	return best
}
