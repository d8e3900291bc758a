package quorum

import "lightcone/sim"

// repair sends the merged versions of a read to each replica that responded with different ones (read repair).
func (p *Dynamo) repair(env *sim.Env, c *call) {
	versions := c.versions
	if p.cfg.Bug == RepairBackwards {
		versions = p.oldest(c)
	}
	for _, a := range c.answers {
		isFromStandIn := a.from != a.of // such a response says nothing about the replica
		if !isFromStandIn && !equal(a.versions, versions) {
			env.Send(a.of, Write{Call: repairCall, Key: c.op.Key, Versions: versions, For: a.of})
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
