package quorum

import "lightcone/sim"

// repair sends stale replicas the versions that they lack (read repair).
func (p *Dynamo) repair(env *sim.Env, c *call) {
	versions := c.versions
	if p.cfg.Bug == RepairBackwards {
		versions = p.oldest(c)
	}
	for _, a := range c.answers {
		if a.from == a.of && !equal(a.versions, versions) {
			env.Send(a.of, Write{Key: c.op.Key, Versions: versions, For: a.of})
		}
	}
}

// oldest returns the versions that a read should have treated as outdated.
func (p *Dynamo) oldest(c *call) []Version {
	versions := c.versions
	for _, a := range c.answers {
		if len(a.versions) > 0 && p.atLeast(versions, a.versions) {
			versions = a.versions
		}
	}
	return versions
}
