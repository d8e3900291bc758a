package quorum

import "lightcone/sim"

// SetGoneServers sets the function that lists the servers that never return. A scenario calls it before the run.
func (d *discards) SetGoneServers(gone func(end sim.View) []sim.NodeID) { d.goneServers = gone }

// recordHolders learns from a journal event of server id which replicas have a version. Hints do not count here, since a
// server drops a hint when it has delivered it.
func (d *discards) recordHolders(v sim.View, id sim.NodeID, r *replica, e *event) {
	if len(e.versions) == 0 {
		return
	}
	version := stampedOf(e.key, e.versions[0]) // with last write wins, a key has only one version
	switch {
	case e.what == pageChanged && !r.isHintPage(e.page):
		d.holders[version] = d.holders[version].With(int(id))
	case e.what == acknowledged:
		// A replica that has a later version confirms the write without storing it.
		holders := d.holders[version]
		for server := range r.servers {
			other := replicaOn(v, sim.NodeID(server))
			if other != nil && !holders.Has(server) && other.subsumes(other.versions(e.key), e.versions) {
				holders = holders.With(server)
			}
		}
		d.holders[version] = holders
	}
}

// heldKey is a key on one server.
type heldKey struct {
	key    string
	server int
}

// strandedWrites returns the writes that only servers which never return have stored. It leaves out a write that one of those
// servers had replaced by a version that survives, since nothing of that write was left to lose.
func (d *discards) strandedWrites(end sim.View) map[*clientWrite]bool {
	var gone Set
	if d.goneServers != nil {
		for _, id := range d.goneServers(end) {
			gone = gone.With(int(id))
		}
	}
	if gone == 0 {
		return nil
	}
	survivors := d.latestSurvivors(end, gone)
	stranded := map[*clientWrite]bool{}
	kept := map[*clientWrite]bool{}      // one attempt that survives is enough
	for version, a := range d.attempts { //det:ok the sets do not depend on the order
		holders := d.holders[version]
		if holders == 0 { // it is nowhere, or only in hints
			continue
		}
		stranded[a.write] = true
		for server := range maxReplicas {
			if !holders.Has(server) {
				continue
			}
			survivor, ok := survivors[heldKey{version.key, server}]
			if ok && survivor.compare(a.version) >= 0 {
				kept[a.write] = true
			}
		}
	}
	for w := range kept { //det:ok it only deletes
		delete(stranded, w)
	}
	return stranded
}

// latestSurvivors returns, for each key on each server, the greatest version that the server has held and that survives the
// loss of the servers in gone: another replica has stored it, or a running server has it as a hint.
func (d *discards) latestSurvivors(end sim.View, gone Set) map[heldKey]Version {
	hinted := hintedVersions(end)
	latest := map[heldKey]Version{}
	for version, a := range d.attempts { //det:ok a maximum does not depend on the order
		holders := d.holders[version]
		if holders&^gone == 0 && !hinted[version] {
			continue
		}
		for server := range maxReplicas {
			if !holders.Has(server) {
				continue
			}
			at := heldKey{version.key, server}
			if known, ok := latest[at]; !ok || a.version.compare(known) > 0 {
				latest[at] = a.version
			}
		}
	}
	return latest
}

// hintedVersions returns the versions that the running servers keep as hints.
func hintedVersions(v sim.View) map[stamped]bool {
	hinted := map[stamped]bool{}
	for id := range sim.NodeID(v.Nodes()) {
		r := replicaOn(v, id)
		if r == nil {
			continue
		}
		for owner := range sim.NodeID(r.servers) {
			for _, e := range r.pages[r.hintPage(owner)].entries {
				for _, version := range e.Versions {
					hinted[stampedOf(e.Key, version)] = true
				}
			}
		}
	}
	return hinted
}
