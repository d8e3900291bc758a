package quorum

import (
	"slices"

	"lightcone/sim"
)

// SetGoneServers sets the function that lists the servers that never return. A scenario calls it before the run.
func (d *discards) SetGoneServers(gone func(end sim.View) []sim.NodeID) { d.goneServers = gone }

// recordHolders learns from a journal event of server id which replicas have a version. Hints are kept apart, since a
// server drops a hint when it has delivered it.
func (d *discards) recordHolders(v sim.View, id sim.NodeID, r *replica, e *event) {
	d.latest[int(id)] = r
	if len(e.versions) == 0 {
		return
	}
	version := stampedOf(e.key, e.versions[0]) // with last write wins, a key has only one version
	switch {
	case e.what == pageChanged && r.isHintPage(e.page):
		d.hinters[version] = d.hinters[version].With(int(id))
	case e.what == pageChanged:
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
	hinted := hintedVersions(end)
	survivors := d.latestSurvivors(gone, hinted)
	stranded := map[*clientWrite]bool{}
	kept := map[*clientWrite]bool{}      // one attempt that survives is enough
	for version, a := range d.attempts { //det:ok the sets do not depend on the order
		holders := d.holders[version]
		if holders == 0 { // it is nowhere, or only in hints
			if hinters := d.hinters[version]; hinters != 0 {
				stranded[a.write] = true
				kept[a.write] = kept[a.write] || hinters&^gone != 0 || !d.areHintsStranded(version.key, hinters, gone, hinted)
			}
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
	for w, isKept := range kept { //det:ok it only deletes
		if isKept {
			delete(stranded, w)
		}
	}
	return stranded
}

// areHintsStranded reports whether each of some gone servers was left with a hint for a key, and no such hint survives elsewhere.
// A server without one has delivered it.
func (d *discards) areHintsStranded(key string, hinters, gone Set, hinted map[stamped]bool) bool {
	for server := range maxReplicas {
		if !hinters.Has(server) {
			continue
		}
		r := d.latest[server]
		var left []Version
		for owner := range sim.NodeID(r.servers) {
			left = append(left, r.hinted(key, owner)...)
		}
		survives := func(v Version) bool { return d.holders[stampedOf(key, v)]&^gone != 0 || hinted[stampedOf(key, v)] }
		if len(left) == 0 || slices.ContainsFunc(left, survives) {
			return false
		}
	}
	return true
}

// latestSurvivors returns, for each key on each server, the greatest version that the server has held and that survives the
// loss of the servers in gone: another replica has stored it, or a running server has it as a hint.
func (d *discards) latestSurvivors(gone Set, hinted map[stamped]bool) map[heldKey]Version {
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
