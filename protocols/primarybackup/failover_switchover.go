package primarybackup

import (
	"slices"

	"lightcone/sim"
)

// Transfer is the operation that asks the primary for a switchover (see sim.Ask).
const Transfer = "transfer"

// Request implements sim.Operable. It turns the operator's command for a switchover (Transfer) into a message, and
// returns nil for any other command. The first node in with is the successor; without one, the primary chooses.
func (p *Replica) Request(operation string, with []sim.NodeID) sim.Message {
	switch {
	case operation != Transfer:
		return nil
	case len(with) == 0:
		return TransferRequest{To: sim.Nobody}
	}
	return TransferRequest{To: with[0]}
}

// draining is the primary's side of a switchover: it refuses new writes, so that the successor can catch up.
type draining struct {
	active    bool
	successor sim.NodeID
	since     sim.Local
}

// nominee is the successor of a switchover while it waits to become one of the named standbys.
type nominee struct {
	active bool
	server sim.NodeID
	since  sim.Local
}

// cancelNomination drops a switchover that is waiting for its successor, a spare, to join the view.
func (p *Replica) cancelNomination() { p.nominee = nominee{} }

// isSpareOfFullView reports whether a server is a replica outside the view, while the view already has as many backups
// as Config.Standbys allows.
func (p *Replica) isSpareOfFullView(id sim.NodeID) bool {
	isReplica := p.cfg.firstReplica() <= int(id) && int(id) < p.cfg.Servers
	return isReplica && !p.view.has(id) && len(p.view.Backups) == p.cfg.maxBackups()
}

// followUpNominee runs on every tick of a primary. If a switchover is waiting for a spare (the nominee) to join the
// view, it begins the switchover once the spare has joined, or gives up after two timeouts.
func (p *Replica) followUpNominee(env *sim.Env) {
	switch n := p.nominee; {
	case !n.active:
	case p.view.has(n.server):
		p.onTransferRequest(env, TransferRequest{To: n.server})
	case env.Now().Sub(n.since) > 2*p.cfg.Timeout:
		env.Note("abandons the switchover: the successor did not become a standby")
		p.cancelNomination()
	}
}

// onTransferRequest starts a switchover to the server m.To, or to the first healthy backup if m.To is sim.Nobody. The
// primary then refuses new writes (it is draining) until the successor has its whole log. If no switchover is possible,
// it notes why.
func (p *Replica) onTransferRequest(env *sim.Env, m TransferRequest) {
	p.cancelNomination()
	if p.role != Primary || p.draining.active {
		env.Note("refuses the switchover: it is not the primary, or has already begun one")
		return
	}
	// A spare must first replace one of the backups. It is remembered as the nominee, and the request is repeated once it
	// has joined the view.
	if p.isSpareOfFullView(m.To) && p.isHealthy(env, m.To) {
		p.nominee = nominee{active: true, server: m.To, since: env.Now()}
		return
	}
	i := slices.IndexFunc(p.view.Backups, func(id sim.NodeID) bool {
		return (m.To == id || m.To == sim.Nobody) && p.isHealthy(env, id)
	})
	if i < 0 {
		env.Note("refuses the switchover: the successor must be a backup that responds")
		return
	}
	p.draining = draining{active: true, successor: p.view.Backups[i], since: env.Now()}
	p.stopServing(env)
	// Send the entries that Config.Lag holds back, since the lag may be longer than a switchover may take
	// (TestSwitchoverLosesNothingDespiteALag).
	p.sendWithheld(env, p.log.last())
	p.maybeHandOver(env)
}

// maybeHandOver applies during a switchover (draining). It asks for the view change once every entry is acknowledged
// and on the successor's disk. The primary keeps its role until the view is sealed, so a lost request costs no
// failover.
func (p *Replica) maybeHandOver(env *sim.Env) {
	if !p.draining.active {
		return
	}
	successor := p.draining.successor
	caughtUp := min(p.commit, p.peers[successor].match) >= p.log.last()
	if p.cfg.Bug == SwitchoverWithoutCatchUp {
		caughtUp = true
	}
	if !caughtUp {
		return
	}
	m := Handover{Number: p.view.Number, To: successor}
	if p.cfg.Failover == Naive {
		env.Send(successor, m)
		return
	}
	p.cfg.tellWitnesses(env, m)
}

// abandonSlowSwitchover resumes service if a switchover has not finished within the timeout.
func (p *Replica) abandonSlowSwitchover(env *sim.Env) {
	if p.draining.active && env.Now().Sub(p.draining.since) > p.cfg.Timeout {
		env.Note("abandons the switchover: it timed out")
		p.draining = draining{}
		p.startServing(env)
	}
}

// onHandover promotes this replica as the successor of a switchover under naive failover, which has no view service to
// do it. It ignores a request from any view but the latest that it knows.
func (p *Replica) onHandover(env *sim.Env, m Handover) {
	if m.Number == p.promised {
		p.promoteSelf(env) // the same self-promotion as after a failure
	}
}

// switchover is the view service's side of a switchover. It is an ordinary view change, so the longest log still wins.
// That keeps it safe if the request was delayed and the primary has accepted more writes since.
type switchover struct {
	planned   bool
	successor sim.NodeID
	since     sim.Local
}

// onHandover starts the view change for a switchover to m.To. It ignores a request that is not from the current primary
// and view, that names a server outside the view, or that arrives during another view change.
func (s *Service) onHandover(env *sim.Env, from sim.NodeID, m Handover) {
	if from != s.view.Primary || m.Number != s.view.Number || !s.view.has(m.To) || s.isChanging() {
		return
	}
	s.change.switchover = switchover{planned: true, successor: m.To}
	s.startViewChangeBecause(env, "it asked for a switchover")
}

// awaitsSwitchover reports whether the view change is a switchover (planned) that must still wait for the old primary
// or its successor to seal the view. With asynchronous replication, no other server need have every write. After the
// timeout, a silent server counts as failed.
func (s *Service) awaitsSwitchover(env *sim.Env) bool {
	c := &s.change
	if !c.planned || env.Now().Sub(c.since) > s.cfg.Timeout {
		return false
	}
	return c.answerFrom(s.view.Primary) == nil || c.answerFrom(c.successor) == nil
}

// preferSuccessor decides between best, the respondent with the latest log, and the successor that a switchover asks
// for. The successor wins if the view change is a switchover (planned), and its log ends at the same position.
func (s *Service) preferSuccessor(best answer) answer {
	c := &s.change
	a := c.answerFrom(c.successor)
	if !c.planned || a == nil {
		return best
	}
	caughtUp := a.last == best.last
	if s.cfg.Bug == SwitchoverWithoutCatchUp {
		caughtUp = true
	}
	if caughtUp {
		return *a
	}
	return best
}
