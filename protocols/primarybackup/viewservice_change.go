package primarybackup

import (
	"slices"
	"time"

	"lightcone/sim"
)

// change is a view change to a new primary: seal the old view, choose among the servers that respond, let the chosen
// one prepare, and wait for leases to expire. If any step fails, the view service starts again with a higher number.
// The old view stays in effect until the new one is installed.
type change struct {
	number  Number
	written bool         // the number is durable
	asked   []sim.NodeID // the members of the old view, and as a last resort the spares
	answers []answer
	view    View // the new view, once the primary is chosen
	ticks   int  // ticks since the primary was chosen
	ready   bool // the primary has prepared
	stalls  int  // earlier attempts that were given up although all of their servers were alive

	isLastResort bool // the chosen primary may lack acknowledged writes, as Config.PromoteStale allows

	switchover
}

// answer is a server's response to a Seal.
type answer struct {
	from        sim.NodeID
	incarnation int
	last        Position
	heard       sim.Local // when this incarnation last answered or pinged
}

// startViewChange starts to replace the primary, or starts over with a higher view number. It first makes the new
// number durable. onDecided then asks the old view's members to seal that view, which is a promise to take no further
// part in it.
func (s *Service) startViewChange(env *sim.Env) {
	s.issued++
	s.change = change{
		number:     s.issued,
		asked:      append([]sim.NodeID{s.view.Primary}, s.view.Backups...),
		stalls:     s.change.stalls,     // earlier attempts that timed out; each doubles the time limit
		switchover: s.change.switchover, // a switchover that starts over keeps its successor
	}
	if s.change.planned { // a switchover gets a fresh timeout to hear from the primary and its successor
		s.change.since = env.Now()
	}
	// Only members of the view are asked, since a spare may lack acknowledged writes (the planted bug StalePromotion).
	if s.cfg.Bug == StalePromotion {
		s.change.asked = nil
		for id := sim.NodeID(s.cfg.firstReplica()); int(id) < s.cfg.Servers; id++ {
			s.change.asked = append(s.change.asked, id)
		}
	}
	s.persistRegister(env, s.view)
	env.After(s.cfg.Ping, again{s.change.number}) // the timer for retryViewChange
}

// sendSeals asks each server of the view change that has not responded to seal the old view, once the new number is
// durable (written). If too few members are left and Config.PromoteStale allows it, the spares are asked too.
func (s *Service) sendSeals(env *sim.Env) {
	if s.needsLastResort(env) {
		s.includeSpares()
	}
	for _, id := range s.change.asked {
		if s.change.written && s.change.answerFrom(id) == nil {
			env.Send(id, Seal{s.change.number})
		}
	}
}

// answerFrom returns a server's response to the Seal, or nil if it has not responded.
func (c *change) answerFrom(id sim.NodeID) *answer {
	for i := range c.answers {
		if c.answers[i].from == id {
			return &c.answers[i]
		}
	}
	return nil
}

// noteAlive records a sign of life from a server that has sealed the old view, unless the server has restarted since.
func (c *change) noteAlive(env *sim.Env, id sim.NodeID, incarnation int) {
	if a := c.answerFrom(id); a != nil && a.incarnation == incarnation {
		a.heard = env.Now()
	}
}

// hasChosenPrimary reports whether the view change has chosen the new view's primary.
func (c *change) hasChosenPrimary() bool { return c.view.Number != 0 }

// onSealed records a server's promise. It tries to choose a primary as soon as all servers have responded, except
// perhaps the old primary, which has probably failed. Otherwise retryViewChange tries on its next tick.
func (s *Service) onSealed(env *sim.Env, from sim.NodeID, m Sealed) {
	c := &s.change
	if m.Number != c.number || c.hasChosenPrimary() || c.answerFrom(from) != nil { // outdated, too late, or a duplicate
		return
	}
	c.answers = append(c.answers, answer{from, m.Incarnation, m.Last, env.Now()})
	isSwitchover := c.planned
	if isSwitchover && from == s.view.Primary {
		s.granted = false // no lease is left to wait for, since the primary has promised never to use it again
	}
	missing := len(c.asked) - len(c.answers)
	heardAllBackups := missing == 0 || missing == 1 && c.answerFrom(s.view.Primary) == nil
	if s.cfg.Bug == StalePromotion {
		heardAllBackups = true
	}
	if heardAllBackups {
		s.maybeChoosePrimary(env)
	}
}

// hasSealQuorum reports whether at least one of the servers that have sealed the old view is guaranteed to have every
// acknowledged write. That is the case if they include the old primary, or so many backups that they intersect every
// set that could have acknowledged a write.
func (s *Service) hasSealQuorum() bool {
	c := &s.change
	if c.answerFrom(s.view.Primary) != nil {
		return true
	}
	backups := 0
	for _, a := range c.answers {
		if s.view.has(a.from) {
			backups++
		}
	}
	return backups > 0 && backups >= s.cfg.sealQuorum(len(s.view.Backups))
}

// maybeChoosePrimary chooses the new primary if enough servers have sealed the old view, and sends it Lead. The other
// respondents become its backups. As a last resort, which Config.PromoteStale allows, one respondent is enough.
func (s *Service) maybeChoosePrimary(env *sim.Env) {
	c := &s.change
	isLastResort := s.needsLastResort(env)
	// If fewer servers have sealed the view, they may all lack the last acknowledged write
	// (TestSoundModesSurviveEverything).
	enough := s.hasSealQuorum()
	if isLastResort || s.cfg.Bug == StalePromotion {
		enough = len(c.answers) > 0
	}
	if !enough || s.awaitsSwitchover(env) {
		return
	}
	c.isLastResort = isLastResort
	best := s.mostUpToDate()
	if s.cfg.Bug == StalePromotion {
		best = c.answers[0]
	}
	best = s.preferSuccessor(best) // in a switchover, the requested server wins a tie
	c.view = View{Number: c.number, Primary: best.from, Incarnation: best.incarnation}
	for _, id := range c.asked {
		if id != best.from && c.answerFrom(id) != nil {
			c.view.Backups = append(c.view.Backups, id)
		}
	}
	env.Send(best.from, Lead{View: c.view, previous: s.view.Primary})
}

// mostUpToDate returns the response to the Seal whose log ends at the highest position. A tie goes to the first server
// in the order of succession. A spare, which is outside the view, qualifies only as the last resort that
// Config.PromoteStale allows.
func (s *Service) mostUpToDate() answer {
	c := &s.change
	var best answer
	found := false
	for _, id := range c.asked {
		a := c.answerFrom(id)
		mayLead := c.isLastResort || s.view.has(id) // a member may have returned since the spares were asked
		// With semi-synchronous replication, a log that ends earlier may lack an acknowledged write
		// (TestSoundModesSurviveEverything).
		if a != nil && mayLead && (!found || best.last.less(a.last)) {
			best = *a
			found = true
		}
	}
	return best
}

// onReady handles the chosen primary's report that its backups have its log.
func (s *Service) onReady(env *sim.Env, from sim.NodeID, m Ready) {
	c := &s.change
	if m.Number == c.view.Number && from == c.view.Primary && !c.ready {
		c.ready = true
		s.maybeInstallView(env)
	}
}

// maybeInstallView installs the new view if its primary is ready and no view is being written.
func (s *Service) maybeInstallView(env *sim.Env) {
	isWritingView := s.next.Number != 0
	if !s.change.ready || isWritingView {
		return
	}
	// Wait out the old primary's lease, or two primaries would serve at once (the planted bug NoLeaseWait).
	if wait := s.leaseRemaining(env); wait > 0 {
		env.After(wait, lapse{}) // onLeaseLapsed calls this function again
		return
	}
	s.installView(env, s.change.view)
}

// onLeaseLapsed installs the view that has waited for the old primary's lease. The chosen primary may have failed during that
// wait. Its view could then never be replaced, since it may be the only member.
func (s *Service) onLeaseLapsed(env *sim.Env) {
	c := &s.change
	isWritingView := s.next.Number != 0
	if c.ready && !isWritingView && env.Now().Sub(c.answerFrom(c.view.Primary).heard) > s.cfg.Timeout {
		s.startViewChange(env)
		return
	}
	s.maybeInstallView(env)
}

// retryViewChange runs once per Ping during the change to view n. It resends messages that may have been lost, and
// starts over if the chosen primary does not get ready.
func (s *Service) retryViewChange(env *sim.Env, n Number) {
	c := &s.change
	if n != c.number || c.ready {
		return
	}
	env.After(s.cfg.Ping, again{n})
	if !c.hasChosenPrimary() {
		s.sendSeals(env)
		s.maybeChoosePrimary(env)
		return
	}
	c.ticks++
	waited := time.Duration(c.ticks) * s.cfg.Ping
	switch {
	case waited > s.cfg.Timeout && s.hasLostMember(env):
		s.startViewChange(env)
	case waited > s.viewChangeTimeout():
		c.stalls++ // doubles the time limit of the next attempt
		s.startViewChange(env)
	default:
		env.Send(c.view.Primary, Lead{View: c.view, previous: s.view.Primary})
	}
}

// hasLostMember reports whether a server of the new view has gone silent or restarted since it sealed the old one.
func (s *Service) hasLostMember(env *sim.Env) bool {
	return slices.ContainsFunc(s.change.answers, func(a answer) bool {
		return env.Now().Sub(a.heard) > s.cfg.Timeout
	})
}

// viewChangeTimeout returns how long the chosen primary may prepare while all servers of its view are alive. They can still be
// stuck, for example on a full disk. But the view service cannot tell that from a long catch-up, so it doubles the wait
// with each attempt, as PBFT does (Castro and Liskov, OSDI 1999, section 4.5.2).
func (s *Service) viewChangeTimeout() time.Duration {
	// Lead and Ready, a probe and its rejection, the missing entries and their confirmation, and two disk writes: eight
	// steps, each of which may take half a timeout.
	first := 4 * s.cfg.Timeout
	return first << s.change.stalls
}
