package primarybackup

import (
	"fmt"
	"slices"

	"lightcone/internal/search/abstract"
	"lightcone/sim"
)

// Serving reports whether a write sent to the right server now would be acknowledged if nothing changed. That requires
// a primary that is not paused and would accept the write, holding a lease if leases are used. It must also be
// connected in both directions to enough of its backups that have not promised a later view, including any
// that it has proposed.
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
	return ok && v.CanWrite(id) && p.Serving(v.Local(id)) && p.cfg.hasEnoughBackups(v, p)
}

// servingVersion is a hash of what servesAt and a Watch read of a process. With a lease they also depend on the time, so no
// version can stand for them.
func servingVersion(process sim.Process) (version uint64, ok bool) {
	switch p := process.(type) {
	case *Service, *witness:
		return 0, true
	case *Replica:
		flags := abstract.Bits(p.serving, p.draining.active, p.awaitsTarget(), p.isPrimaryOf(p.view))
		version = mix(uint64(p.view.Number)<<32+uint64(p.promised), uint64(p.role)<<8+flags)
		if p.role == Primary {
			version = mixNodes(mixNodes(version, p.view.Backups), p.target)
		}
		return version, p.cfg.Lease == 0
	}
	return 0, false
}

// mixNodes adds a list of nodes to a running hash.
func mixNodes(h uint64, nodes []sim.NodeID) uint64 {
	for _, id := range nodes {
		h = mix(h, uint64(id))
	}
	return mix(h, uint64(len(nodes)))
}

// hasEnoughBackups reports whether primary p can get the confirmations that a write needs: from the backups of its view,
// and from those that it wants instead, for which awaitNewBackups waits.
func (c *Config) hasEnoughBackups(v sim.View, p *Replica) bool {
	return c.canConfirm(v, p, p.view.Backups) && (!p.awaitsTarget() || c.canConfirm(v, p, p.target))
}

// canConfirm reports whether enough of the given backups would confirm a write of primary p. A backup counts if the
// primary reaches it, its disk works, and it has not fenced off the primary's view.
func (c *Config) canConfirm(v sim.View, p *Replica, backups []sim.NodeID) bool {
	usable := 0
	for _, id := range backups {
		backup, ok := v.Process(id).(*Replica)
		if ok && v.Reaches(p.id, id) && v.CanWrite(id) && (c.Unfenced || backup.promised <= p.view.Number) {
			usable++
		}
	}
	return usable >= c.acksNeeded(len(backups))
}

// explainOutage implements declare.Instance.Lacks. It explains why the service is down at the end of a run: cause is a
// few fixed words, and detail describes this run. Both are "" if the service can recover by itself.
func (c Config) explainOutage(v sim.View) (cause, detail string) {
	if c.firstReplica() == 0 { // naive failover has no view service, and any running server takes over
		return "", ""
	}
	service, viewService, _ := c.viewService(v)
	if c.Witnesses > 1 {
		// The view service needs one witness that reaches a majority. The others need not reach each other.
		hasMajority := func(id sim.NodeID) bool { return c.isMajority(v.Reached(id, c.Witnesses)) }
		canElect := false
		for id := range sim.NodeID(c.Witnesses) {
			canElect = canElect || hasMajority(id)
		}
		if !canElect {
			return "no view service", fmt.Sprintf("it takes %d of the %d witnesses", c.Witnesses/2+1, c.Witnesses)
		}
		if service == nil || !hasMajority(viewService) { // an election is due
			return "", ""
		}
	}
	if service == nil || !v.Works(viewService) {
		if c.Lease > 0 {
			return "no view service", fmt.Sprintf("%v is not running, so no primary can renew its lease", viewService)
		}
		return "no view service", fmt.Sprintf("%v is not running, so the view cannot change", viewService)
	}
	return c.explainReplicaOutage(v, service.View(), viewService)
}

// explainReplicaOutage is the part of explainOutage for a working view service, which runs on the node viewService and
// has the given view. It explains why the replicas that are left can neither serve nor replace the primary, or returns
// "".
func (c Config) explainReplicaOutage(v sim.View, view View, viewService sim.NodeID) (cause, detail string) {
	// Reached counts the reachable nodes below an ID, so the difference leaves out the view service.
	replicasReached := func(from sim.NodeID) int { return v.Reached(from, c.Servers) - v.Reached(from, c.firstReplica()) }
	if v.Reaches(viewService, view.Primary) {
		// A spare counts too, since it will become a backup.
		others := replicasReached(view.Primary) - 1
		if c.tooFewBackups(others) {
			return "no backup", fmt.Sprintf("params.strict needs %d for a write, and the primary %v reaches %d", c.Acks, view.Primary, others)
		}
		return "", ""
	}
	if replicas := replicasReached(viewService); replicas > 0 && c.promotesStale() {
		if c.tooFewBackups(replicas - 1) {
			return "no backup", fmt.Sprintf("params.strict needs %d for a write, and a new primary would have %d", c.Acks, replicas-1)
		}
		return "", ""
	}
	left := 0 // the backups that the view service reaches
	for _, id := range view.Backups {
		if v.Reaches(viewService, id) {
			left++
		}
	}
	// A failover needs the promises of this many backups.
	switch needed := c.sealQuorum(len(view.Backups)); {
	case left < max(needed, 1) && c.Lease > 0 && c.runsWithBackups(v, view.Primary):
		return "no lease", fmt.Sprintf("the primary %v cannot reach the view service %v to renew its lease", view.Primary, viewService)
	case left == 0 && slices.ContainsFunc(view.Backups, v.Works):
		return "no view service", fmt.Sprintf("%v reaches neither the primary %v nor a backup, so the view cannot change", viewService, view.Primary)
	case left == 0:
		return "no backup", fmt.Sprintf("the primary %v is down or cut off, and its view has no backup left to take over", view.Primary)
	case left < needed:
		return "no complete copy", fmt.Sprintf("the latest writes may be only on the primary %v and on backups that are down or cut off too; "+
			"with params.acks %d, a failover takes %d of the %d backups, and has %d", view.Primary, c.Acks, needed, len(view.Backups), left)
	}
	return "", ""
}

// runsWithBackups reports whether a primary is running, and reaches the backups that a write needs.
func (c Config) runsWithBackups(v sim.View, primary sim.NodeID) bool {
	p, ok := v.Process(primary).(*Replica)
	return ok && v.Works(primary) && c.hasEnoughBackups(v, p)
}

// canSwitchOver implements declare.Instance.Successor: ok reports whether a switchover from primary to server could
// succeed now. The server must be a backup, or a spare that can replace one. Both need the view service, and the new
// primary needs enough backups to serve. held is the last index that server has confirmed, and last is the last index
// that the primary may have sent.
func (c Config) canSwitchOver(v sim.View, primary, server sim.NodeID) (held, last uint64, ok bool) {
	p, ok := v.Process(primary).(*Replica)
	if !ok || p.role != Primary {
		return 0, 0, false
	}
	if !slices.Contains(p.view.Backups, server) && !p.isSpareOfFullView(server) {
		return 0, 0, false
	}
	isUsableWitness := func(id sim.NodeID) bool { return v.CanWrite(id) && v.Reaches(primary, id) && v.Reaches(server, id) }
	if c.Failover == ViewService && !c.holdsForMajority(isUsableWitness) {
		return 0, 0, false
	}
	backups := 1 // the old primary
	for _, id := range p.view.Backups {
		if id != server && v.Reaches(server, id) && v.CanWrite(id) {
			backups++
		}
	}
	return p.peers[server].match, p.lastSendable(), !c.tooFewBackups(backups)
}
