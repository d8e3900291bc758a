package primarybackup

import (
	"slices"
	"time"

	"lightcone/protocols/declare"
	"lightcone/sim"
)

// steadiness reports whether two nodes have long been working and connected (see declare.Progress).
type steadiness = func(a, b sim.NodeID) bool

// progress returns the parameters of the liveness check: how soon the service must work (Settles), the longest message
// delay or disk write that it must tolerate (Hears), how long one failover takes, and which servers it needs (Enough).
// It returns nil if strict mode refuses writes even in the first view.
func (c Config) progress() *declare.Progress {
	if c.tooFewBackups(len(c.firstView().Backups)) {
		return nil
	}
	// Allow for many failed attempts (declare.Elections), or for waiting out an old lease (Grant) twice.
	settles := max(declare.Elections*c.Timeout, 2*c.Grant())
	maxDelay := c.Timeout / 2
	if c.Lease > 0 {
		maxDelay = min(maxDelay, (c.Lease-c.Ping)/2) // a lease must last until the next ping is answered
	}
	failover := max(c.Timeout, c.Grant())
	if c.Witnesses > 1 {
		failover += 2 * c.WitnessTimeout // the witnesses may lose their leader along with the primary
		settles += declare.Elections * c.WitnessTimeout
		maxDelay = min(maxDelay/3, c.WitnessTimeout/5) // with witnesses, a lease takes a second round trip, and an election two writes
	}
	enough := c.enoughWithViewService
	if c.Failover == Naive {
		enough = c.enoughWithNaiveFailover
	}
	progress := &declare.Progress{Settles: settles, Hears: maxDelay, Failover: failover, Enough: enough}
	if c.Replication == Async {
		progress.Lag = c.Lag
	}
	return progress
}

// enoughWithNaiveFailover reports whether the service must make progress under naive failover. steady reports whether
// two nodes have long been working and connected. Any server promotes itself, whatever its log lacks, so the first
// steady server and those connected to it need only be able to form a view.
func (c Config) enoughWithNaiveFailover(v sim.View, steady steadiness) bool {
	for id := range sim.NodeID(c.Servers) {
		if steady(id, id) { // the server itself has long been working
			return c.canFormView(v, steady, c.steadyGroup(id, steady))
		}
	}
	return false
}

// enoughWithViewService reports whether the service must make progress. steady reports whether two nodes, or a node
// paired with itself, have long been working and connected. The servers that are steadily connected to the view service
// must be able to form a view, and must include the primary or enough backups to replace it.
func (c Config) enoughWithViewService(v sim.View, steady steadiness) bool {
	view, service, ok := c.steadyView(v, steady)
	if !ok {
		return false
	}
	// These spares have kept up for so long that they should be backups. The call tracks them over time, so it runs even
	// if the checks below return early.
	overdue := c.overdueSpares(v, steady, view, service)
	group := c.steadyGroup(service, steady)
	if !steady(service, service) || !c.canFormView(v, steady, group) {
		return false
	}
	if slices.Contains(group, view.Primary) {
		return true
	}
	for id := range sim.NodeID(c.Servers) {
		if v.LostData(id) { // the view no longer says who has the writes
			return false
		}
	}
	if c.promotesStale() { // any replica will do
		return true
	}
	// The primary should have made the overdue spares backups, so leaving them out does not excuse a failed takeover.
	return c.containsSealQuorum(view.Backups, group) || c.containsSealQuorum(slices.Concat(view.Backups, overdue), group)
}

// containsSealQuorum reports whether a group has enough of the backups to replace their primary: so many that one of
// them must have every acknowledged write, or any one with asynchronous replication.
func (c Config) containsSealQuorum(backups, group []sim.NodeID) bool {
	present := 0
	for _, id := range backups {
		if slices.Contains(group, id) {
			present++
		}
	}
	return present > 0 && present >= c.sealQuorum(len(backups))
}

// steadyGroup returns the servers that are steadily connected to one server, including itself.
func (c Config) steadyGroup(center sim.NodeID, steady steadiness) (group []sim.NodeID) {
	for id := range sim.NodeID(c.Servers) {
		if steady(center, id) {
			group = append(group, id)
		}
	}
	return group
}

// canFormView reports whether a group of servers can form a view that serves. They must all reach each other, and no
// other server may take part. A server that answers the view service but not the new primary can block every view
// change. steady reports whether two nodes have long been working and connected.
func (c Config) canFormView(v sim.View, steady steadiness, group []sim.NodeID) bool {
	for _, member := range group {
		for id := range sim.NodeID(c.Servers) {
			if slices.Contains(group, id) {
				if !steady(member, id) {
					return false
				}
			} else if v.Works(id) && (v.Delivers(id, member) || v.Delivers(member, id)) {
				return false
			}
		}
	}
	// The group is sorted, and the witnesses have the lowest IDs.
	witnesses, _ := slices.BinarySearch(group, sim.NodeID(c.firstReplica()))
	replicas := len(group) - witnesses
	return replicas > 0 && !c.tooFewBackups(replicas-1) // one replica becomes the primary
}

// spares is what the liveness check remembers between polls about the servers outside one view.
type spares struct {
	view               Number
	sendableAtLastPoll uint64     // the last index that the primary could send at the previous poll
	keptUpSince        []sim.Time // by node: since when it has kept up with the primary; sim.Never if it is behind
	overdue            []sim.NodeID
}

// overdueSpares returns the spares (replicas outside the view) that have kept up with the view's primary for so long
// that they should be backups. The liveness check polls it, and it keeps its state between polls in a value that the
// world stores (sim.View.Shared). Once the primary stops working, the result stays as it is. A spare that is still
// catching up is never overdue, since no bound holds for that: the link may be slower than the writes.
func (c Config) overdueSpares(v sim.View, steady steadiness, view View, service sim.NodeID) []sim.NodeID {
	if len(view.Backups) >= c.maxBackups() { // the view has no room for a spare
		return nil
	}
	type key struct{}
	s := v.Shared(key{}, func() any { return &spares{} }).(*spares)
	if s.view != view.Number {
		*s = spares{view: view.Number, keptUpSince: slices.Repeat([]sim.Time{sim.Never}, c.Servers)}
	}
	primary, ok := v.Process(view.Primary).(*Replica)
	if !ok || primary.role != Primary || !v.Reaches(service, view.Primary) {
		return s.overdue
	}
	s.overdue = nil
	for id := range sim.NodeID(c.Servers) {
		if view.has(id) || !primary.keptUpWith(v, id, s.sendableAtLastPoll) {
			s.keptUpSince[id] = sim.Never
			continue
		}
		s.keptUpSince[id] = min(s.keptUpSince[id], v.Now()) // sim.Never is later than any time, so the first time stays
		isOverdue := v.Now().Sub(s.keptUpSince[id]) >= c.rejoinTimeout()
		if isOverdue && steady(service, view.Primary) && steady(view.Primary, id) {
			s.overdue = append(s.overdue, id)
		}
	}
	s.sendableAtLastPoll = primary.lastSendable()
	return s.overdue
}

// rejoinTimeout returns how long a spare that keeps up may stay outside the view.
func (c Config) rejoinTimeout() time.Duration { return declare.Elections * c.Timeout }

// keptUpWith reports whether a replica responds to this primary, and has confirmed its log up to an index.
func (p *Replica) keptUpWith(v sim.View, id sim.NodeID, index uint64) bool {
	q := &p.peers[id]
	responds := v.Local(p.id).Sub(q.heard) <= p.cfg.Timeout
	return int(id) >= p.cfg.firstReplica() && responds && q.match >= index
}

// steadyView returns the current view and a node of the view service that has it. With several witnesses, that is the
// latest view accepted by a witness that has long been connected (steady) to a majority, whether or not they have a
// leader. ok is false if there is no such node.
func (c *Config) steadyView(v sim.View, steady steadiness) (view View, at sim.NodeID, ok bool) {
	if s, isSingle := v.Process(0).(*Service); isSingle {
		return s.view, 0, true
	}
	var latest accept
	for id := range sim.NodeID(c.firstReplica()) {
		w, isUp := v.Process(id).(*witness)
		if !isUp || !c.holdsForMajority(func(other sim.NodeID) bool { return steady(id, other) }) {
			continue
		}
		if !ok || w.disk.Accepted.after(latest) {
			latest = w.disk.Accepted
			at = id
			ok = true
		}
	}
	return latest.Register.View, at, ok
}
