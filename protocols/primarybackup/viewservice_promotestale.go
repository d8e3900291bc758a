package primarybackup

import (
	"slices"

	"lightcone/sim"
)

// This file has the view service's side of Config.PromoteStale.

// promotesStale reports whether a server that has missed writes may become primary. Naming standbys promises that only
// they take over, as Patroni's synchronous_mode does.
func (c *Config) promotesStale() bool {
	return c.PromoteStale && c.Failover != Naive && !c.namesStandbys()
}

// watchReplicas gives every replica a full timeout to ping a view service that has just started.
func (s *Service) watchReplicas(env *sim.Env) {
	if s.cfg.promotesStale() {
		s.pinged = slices.Repeat([]sim.Local{env.Now()}, s.cfg.Servers)
	}
}

// notePing records when a replica last pinged, which needsLastResort uses. The ping of a replica that cannot hear the
// witnesses (noIncarnation) does not count.
func (s *Service) notePing(env *sim.Env, from sim.NodeID, m Ping) {
	if s.cfg.promotesStale() && m.Incarnation != noIncarnation {
		s.pinged[from] = env.Now()
	}
}

// needsLastResort reports whether the view change must make do with a server that may lack acknowledged writes, as
// Config.PromoteStale allows. That is so if too few members have sealed the old view, and the others have stopped
// pinging. A member that still pings is worth waiting for, since its promise may only be late.
func (s *Service) needsLastResort(env *sim.Env) bool {
	if !s.cfg.promotesStale() || s.hasSealQuorum() {
		return false
	}
	isAwaited := func(id sim.NodeID) bool {
		return s.change.answerFrom(id) == nil && env.Now().Sub(s.pinged[id]) < s.cfg.Timeout
	}
	return !isAwaited(s.view.Primary) && !slices.ContainsFunc(s.view.Backups, isAwaited)
}

// includeSpares extends the view change to every replica.
func (s *Service) includeSpares() {
	c := &s.change
	for id := sim.NodeID(s.cfg.firstReplica()); int(id) < s.cfg.Servers; id++ {
		if !slices.Contains(c.asked, id) {
			c.asked = append(slices.Clip(c.asked), id) // a clone may share the slice
		}
	}
}
