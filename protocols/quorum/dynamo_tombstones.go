package quorum

import "lightcone/sim"

// collectTombstones deletes tombstones older than Grace. By then the values that they hid must be gone from all
// replicas, hints and messages, or they will reappear.
func (p *Dynamo) collectTombstones(env *sim.Env) {
	for i := range p.dataPages() {
		for _, e := range p.pages[i].entries {
			isTombstone := len(e.Versions) == 1 && e.Versions[0].Deleted
			if isTombstone && env.Wall()-e.Versions[0].Stamp.Time > sim.Local(p.cfg.Grace) {
				p.setVersions(i, e.Key, nil) // no versions: the key is forgotten
				p.Collected++
			}
		}
	}
	env.After(p.cfg.CollectTick, collect{}) // the next round
}
