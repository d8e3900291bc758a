package quorum

import "lightcone/sim"

// repair sends the merged versions of a read to each replica that responded with different ones (read repair).
func (p *Dynamo) repair(env *sim.Env, c *call) {
	versions := c.versions
	if p.cfg.Bug == RepairBackwards {
		versions = p.oldest(c)
	}
	for _, a := range c.answers {
		if a.from == a.of && !equal(a.versions, versions) { // a stand-in's response says nothing about the replica
			env.Send(a.of, Write{Key: c.op.Key, Versions: versions, For: a.of})
		}
	}
}

// oldest returns the oldest versions among a read's responses. Only the planted bug RepairBackwards uses them.
func (p *Dynamo) oldest(c *call) []Version {
	versions := c.versions
	for _, a := range c.answers {
		if len(a.versions) > 0 && p.subsumes(versions, a.versions) {
			versions = a.versions
		}
	}
	return versions
}
