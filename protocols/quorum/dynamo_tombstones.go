package quorum

import (
	"slices"
	"time"

	"lightcone/sim"
)

// areExpired reports whether a key's versions are all tombstones that are older than grace. Concurrent deletes leave
// several. With a grace of 0, nothing expires.
func areExpired(versions []Version, now sim.Local, grace time.Duration) bool {
	isNeeded := func(v Version) bool { return !v.Deleted || now.Sub(v.Stamp.Time) <= grace }
	return grace > 0 && len(versions) > 0 && !slices.ContainsFunc(versions, isNeeded)
}

// collectTombstones deletes tombstones older than Grace. By then the values that they hid must be gone from all
// replicas, hints and messages, or they will reappear.
func (p *Dynamo) collectTombstones(env *sim.Env) {
	now := env.Wall()
	for i := range p.dataPages() {
		for _, e := range p.pages[i].entries {
			if areExpired(e.Versions, now, p.cfg.Grace) {
				p.setVersions(i, e.Key, nil) // no versions: the key is forgotten
				p.Collected++
			}
		}
	}
	env.After(p.cfg.CollectTick, collect{}) // the next round
}

// unlessExpired returns the versions of a key that have arrived, or none if they are expired tombstones with nothing to
// delete here. Servers collect at different times, so they would otherwise hand a tombstone back and forth forever.
func (p *Dynamo) unlessExpired(env *sim.Env, key string, versions []Version) []Version {
	if p.cfg.Grace > 0 && areExpired(versions, env.Wall(), p.cfg.Grace) && len(p.versions(key)) == 0 {
		return nil
	}
	return versions
}
