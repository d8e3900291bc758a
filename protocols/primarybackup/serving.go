package primarybackup

import "lightcone/sim"

// Serving reports whether a write sent to the right server now would be acknowledged if nothing changed. That requires
// a primary that is not paused and would accept the write, holding a lease if leases are used. It must also be
// connected in both directions to enough of its backups that have not promised a later view.
func (c Config) Serving(v sim.View) bool {
	for id := range sim.NodeID(c.Servers) {
		if servesAt(v, id) {
			return true
		}
	}
	return false
}

// servesAt is like [Config.Serving], for a write that is sent to the given server.
func servesAt(v sim.View, id sim.NodeID) bool {
	p, ok := v.Process(id).(*Replica)
	return ok && v.CanWrite(id) && p.Serving(v.Local(id)) && p.cfg.backed(v, p)
}

// backed reports whether a primary can get the acknowledgments that it needs.
func (c Config) backed(v sim.View, p *Replica) bool {
	n := 0
	for _, id := range p.view.Backups {
		q, ok := v.Process(id).(*Replica)
		if ok && v.Reaches(p.id, id) && v.CanWrite(id) && (c.Unfenced || q.promised <= p.view.Number) {
			n++
		}
	}
	return n >= c.acks(len(p.view.Backups))
}
