package primarybackup

import (
	"fmt"

	"lightcone/sim"
)

// viewChecker checks the view service. View numbers never decrease, and none is issued twice. Each primary was a member
// of the previous view, except a stale server that PromoteStale allowed as the last resort. Of several witnesses, the
// leader acts only on what a majority has accepted. A replica that has sealed a view never returns to it.
type viewChecker struct {
	cfg            Config
	hasSeenService bool
	last           View
	highestBallot  uint64 // the highest ballot of any witness that has run the view service
	lastResort     Number // the latest view whose primary was chosen as the last resort
	announced      Number // the highest number that the view service has sent in a Seal

	sealed []Number // by node: the highest promise that the view service has received from it
}

// newViewOrderCheck returns the check of a viewChecker, for one run.
func (c Config) newViewOrderCheck() func(sim.View) error {
	return (&viewChecker{cfg: c, sealed: make([]Number, c.Servers)}).check
}

// check looks at the replica that a step changed, or else at the view service.
func (c *viewChecker) check(v sim.View) error {
	if id := v.Touched(); c.hasSeenService && int(id) >= c.cfg.firstReplica() { // a replica or a client
		return c.checkPromise(v, id)
	}
	c.hasSeenService = true
	return c.checkService(v)
}

// checkPromise fails if a replica has forgotten a promise that the view service relies on. It could then confirm the
// writes of a replaced primary.
func (c *viewChecker) checkPromise(v sim.View, id sim.NodeID) error {
	if int(id) >= c.cfg.Servers {
		return nil
	}
	p, ok := v.Process(id).(*Replica)
	hasStarted := ok && p.store != nil
	if hasStarted && p.promised < c.sealed[id] && !v.LostData(id) {
		return fmt.Errorf("%v is back in view %d, although it had promised to take part in no view before %d", id, p.promised, c.sealed[id])
	}
	return nil
}

// checkService checks the running view service, if there is one, and records what it has been promised.
func (c *viewChecker) checkService(v sim.View) error {
	s, at, ballot := c.cfg.viewService(v)
	if s == nil || ballot < c.highestBallot { // a deposed leader of the witnesses may have an old view
		return nil
	}
	hasChanged := ballot > c.highestBallot || s.view.Number != c.last.Number
	c.highestBallot = ballot
	if err := c.checkSuccession(s); err != nil {
		return err
	}
	if s.change.written {
		c.announced = max(c.announced, s.change.number)
	}
	for _, a := range s.change.answers {
		c.sealed[a.from] = max(c.sealed[a.from], s.change.number)
	}
	// The remaining rules rely on the disks. If one has lost data, only an effect on the views counts as a violation.
	switch {
	case s.issued < c.announced && !c.hasLostData(v):
		return fmt.Errorf("%v runs the view service, and has forgotten that view number %d is taken", at, c.announced)
	case hasChanged && s.isReplicated() && !c.isAccepted(v, ballot, s.view.Number) && !c.hasLostData(v):
		return fmt.Errorf("%v runs the view service in view %d, but no majority of the witnesses has accepted that", at, s.view.Number)
	}
	return nil
}

// checkSuccession fails if the view in effect may not follow the previous one.
func (c *viewChecker) checkSuccession(s *Service) error {
	if s.change.isLastResort {
		c.lastResort = s.change.number
	}
	if s.view.Number == c.last.Number {
		return nil
	}
	before := c.last
	c.last = s.view
	switch {
	case s.view.Number < before.Number:
		return fmt.Errorf("view %d took effect after view %d", s.view.Number, before.Number)
	case before.Number > 0 && !before.has(s.view.Primary) && s.view.Number != c.lastResort:
		return fmt.Errorf("the primary of view %v was not a member of view %v", s.view, before)
	}
	return nil
}

// isAccepted reports whether a majority of the witnesses may have accepted view n under a ballot, or something later.
func (c *viewChecker) isAccepted(v sim.View, ballot uint64, n Number) bool {
	return c.cfg.holdsForMajority(func(id sim.NodeID) bool {
		w, isUp := v.Process(id).(*witness)
		if !isUp || w.view().Number == 0 { // it may have accepted just before a crash, and has not read its disk since
			return true
		}
		return w.disk.Accepted.Ballot >= ballot && w.view().Number >= n
	})
}

// hasLostData reports whether a fault has destroyed durable data on a node of the view service.
func (c *viewChecker) hasLostData(v sim.View) bool {
	for id := range sim.NodeID(c.cfg.firstReplica()) {
		if v.LostData(id) {
			return true
		}
	}
	return false
}
