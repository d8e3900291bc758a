package primarybackup

import (
	"slices"
	"time"

	"lightcone/sim"
)

// chooseBackups runs on every tick of a primary. It sets target to the backups that the view should have, or to nil if
// the view has them already. A proposal that the view service may have received is repeated, and not changed, until the
// service replies.
func (p *Replica) chooseBackups(env *sim.Env) {
	// A primary that hears nobody must not drop the backups that could replace it. Unanswered pings are counted only with
	// several witnesses, and include the one that this tick has just sent.
	if p.unansweredPings > 1 {
		return
	}
	if p.proposed {
		p.sendProposal(env)
		return
	}
	p.target = nil
	if want := p.wantedBackups(env); !slices.Equal(want, p.view.Backups) {
		p.target = want
	}
}

// wantedBackups returns the backups that the view should have, up to the limit: the current ones that are healthy, and
// then the spares that have caught up.
func (p *Replica) wantedBackups(env *sim.Env) []sim.NodeID {
	want := []sim.NodeID{}
	for _, id := range p.view.Backups {
		if p.isHealthy(env, id) {
			want = append(want, id)
		}
	}
	for id := sim.NodeID(p.cfg.firstReplica()); int(id) < p.cfg.Servers; id++ {
		q := &p.peers[id]
		caughtUp := q.current && q.match >= q.mark // it has been sent the whole log, and has confirmed it up to its catch-up mark
		// A spare behind a slow link catches up too, but would hold up every write (TestBackupIsOutWhileItsLinkIsSlow).
		if !p.view.has(id) && p.isHealthy(env, id) && caughtUp && !p.wouldDelayWrites(q) {
			want = append(want, id)
		}
	}
	// The successor of a pending switchover must be in the view. If the limit would cut it off, it replaces the first
	// backup.
	successor := p.nominee.server
	if p.nominee.active && slices.Index(want, successor) >= p.cfg.maxBackups() {
		want[0] = successor
	}
	return want[:min(len(want), p.cfg.maxBackups())]
}

// raiseCatchUpMarks raises each lagging server's mark, the index that it must confirm to count as caught up, to the
// commit index. A mark stays put once its server is current, which means that it gets each entry as it is appended.
// Under load, confirmations trail the log by a round trip, and might never reach a mark that kept moving.
func (p *Replica) raiseCatchUpMarks(env *sim.Env) {
	for id := range p.peers {
		q := &p.peers[id]
		if !p.isHealthy(env, sim.NodeID(id)) {
			q.current = false
		}
		if !q.current {
			q.mark = min(p.commit, p.lastSendable())
		}
	}
}

// isResponsive reports whether a server has replied to this primary within the timeout. A new candidate counts every
// server as having just replied.
func (p *Replica) isResponsive(env *sim.Env, id sim.NodeID) bool {
	return env.Now().Sub(p.peers[id].heard) <= p.cfg.Timeout
}

// isHealthy reports whether a server responds and can write. A server with a stalled disk still answers heartbeats.
func (p *Replica) isHealthy(env *sim.Env, id sim.NodeID) bool {
	return p.isResponsive(env, id) && !p.peers[id].stalled
}

// wouldDelayWrites reports whether writes would wait for a spare for longer than the timeout. A server behind a slow
// link responds without a pause and reaches any mark, but each of its responses is late.
func (p *Replica) wouldDelayWrites(q *peer) bool {
	// Heartbeats carry beat, which counts ticks, and the spare echoes the latest. The difference, less the tick in
	// progress, is the round trip rounded down to whole ticks.
	roundTrip := time.Duration(q.beat-q.echo-1) * p.cfg.Ping
	return p.cfg.Replication != Async && roundTrip > p.cfg.Timeout
}

// propose asks the view service, once, for the wanted backups (target), which have every acknowledged write. With naive
// failover, the primary changes its view by itself and writes it to disk.
func (p *Replica) propose(env *sim.Env) {
	switch {
	case p.cfg.Failover == Naive:
		v := p.view
		v.Backups = p.target
		p.view = v
		p.target = nil
		p.persistPromise(env)
		p.updateStrictServing(env)
	case !p.proposed:
		p.proposed = true
		p.sendProposal(env)
	}
}

// sendProposal asks the view service to replace the view's backups with target.
func (p *Replica) sendProposal(env *sim.Env) {
	p.cfg.tellWitnesses(env, Propose{p.view.Number, p.incarnation, p.target})
}

// forgetProposal drops any pending change of backups.
func (p *Replica) forgetProposal() {
	p.target = nil
	p.proposed = false
}

// onPong handles the view service's message with the view in effect. The replica adopts a newer view in the role that
// the view gives it, and a primary extends its lease if the message grants one.
func (p *Replica) onPong(env *sim.Env, m Pong) {
	wasDisconnected := p.isDisconnected()
	p.unansweredPings = 0
	if wasDisconnected { // the last pings did not count as signs of life
		p.ping(env)
	}
	v := m.View
	switch mine := p.isPrimaryOf(v); {
	case v.Number < p.promised: // outdated
	case !mine:
		if v.Number > p.view.Number {
			p.becomeBackup(env, v)
		}
	case p.role == Candidate && v.Number == p.view.Number: // the view that it prepared is now in effect
		p.ping(env) // the reply brings the first lease, if leases are used
		p.becomePrimary(env)
	case p.role == Primary && v.Number > p.view.Number: // its proposal of new backups is now in effect
		p.continueInView(env, v)
	}
	if m.Leased && p.role == Primary && v.Number == p.view.Number {
		p.extendLease(env, m.Sent)
	}
}

// isPrimaryOf reports whether this incarnation of the replica is the primary of a view.
func (p *Replica) isPrimaryOf(v View) bool {
	return v.Primary == p.id && v.Incarnation == p.incarnation
}

// continueInView keeps this replica primary in view v, which differs from its current view only in its number and its
// backups. It tells the other servers about v at once, and commits what the new set of backups allows.
func (p *Replica) continueInView(env *sim.Env, v View) {
	p.view = v
	p.forgetProposal()
	p.promise(env, v.Number)
	p.updateStrictServing(env)
	for id := p.cfg.firstReplica(); id < p.cfg.Servers; id++ {
		if to := sim.NodeID(id); to != p.id {
			p.sendNext(env, to)
		}
	}
	p.ping(env) // the view service renews no lease while it writes a view, so ask now
	p.maybeCommit(env)
}

// onLead makes this replica the candidate for a view, as the view service asks.
func (p *Replica) onLead(env *sim.Env, m Lead) {
	v := m.View
	// A request for an earlier incarnation is outdated too, since the choice relied on that incarnation's log.
	isOutdated := v.Number < p.promised || v.Incarnation != p.incarnation
	alreadyLeads := v.Number == p.promised && p.role != Backup
	// A primary that stepped down has forgotten the backups that it proposed. If late copies of Lead and Pong restored it,
	// it would acknowledge writes without them (TestPrimaryThatSteppedDownStaysDown).
	hasResigned := v.Number <= p.resigned
	if isOutdated || alreadyLeads || hasResigned {
		return
	}
	p.stepDown(env)
	p.becomeCandidate(env, v, m.previous)
	if v.Number > p.promised {
		p.promise(env, v.Number)
	}
	p.tickPrimary(env) // start to bring the backups up to date, without waiting for a tick
}
