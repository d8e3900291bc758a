package declare

import "lightcone/sim"

// Available reports whether clients can use the service now: it can serve at a server that some client can reach.
// Availability by time is based on it. The instance must have Serving or ServesAt.
func (in *Instance) Available(v sim.View, servers int) bool {
	for id := range sim.NodeID(servers) {
		if in.ServesAt != nil && !in.ServesAt(v, id) {
			continue
		}
		if v.Accessible(id, servers) {
			return in.ServesAt != nil || in.Serving(v)
		}
	}
	return false
}
