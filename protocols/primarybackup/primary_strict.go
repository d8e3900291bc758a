package primarybackup

import "lightcone/sim"

// tooFewBackups reports whether strict mode forbids writes with this many backups.
func (c *Config) tooFewBackups(backups int) bool { return c.Strict && backups < c.Acks }

// lacksBackups reports whether strict mode forbids writes in the replica's view.
func (p *Replica) lacksBackups() bool { return p.cfg.tooFewBackups(len(p.view.Backups)) }

// refusesWrites reports whether the primary adds nothing to its log for now, even if it holds a lease.
func (p *Replica) refusesWrites() bool { return p.lacksBackups() || p.draining.active }

// updateStrictServing follows a change of backups. In strict mode, the primary refuses writes while it has too few
// backups, so observers are told if it has stopped or resumed serving.
func (p *Replica) updateStrictServing(env *sim.Env) {
	switch {
	case p.lacksBackups():
		p.stopServing(env)
	case p.cfg.Strict:
		p.startServing(env)
	}
}
