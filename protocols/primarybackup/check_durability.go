package primarybackup

import (
	"fmt"

	"lightcone/sim"
)

// durabilityChecker checks that every write acknowledged by a primary is in the log of every later primary.
//
// It compares positions, which a log knows even for compacted entries. A log that has an entry has all that precede it,
// as logChecker checks, so the last acknowledged entry stands for all of them.
type durabilityChecker struct {
	lastAcked     Position // the acknowledged entry with the highest index
	latestAckView Number   // the latest view in which an entry was acknowledged
	newest        tenure   // the primary with the highest view so far, which may have failed since
	newestLog     []Span   // its log, when it was last seen as primary
	primaries     []primaryProgress
}

// primaryProgress is a node's state at the last check. It is zero unless the node was a primary.
type primaryProgress struct {
	tenure
	replica      *Replica // kept because a crash removes the process before the next check
	recordedUpTo uint64   // the entries up to this index have been recorded, or were inherited
}

// check checks a replica after a step. p is nil if the replica is down.
func (c *durabilityChecker) check(v sim.View, id sim.NodeID, p *Replica) error {
	// A primary may have acknowledged writes in the handler in which it crashed (sim.CrashDuring).
	if crashed := c.primaries[id].replica; p == nil && crashed != nil {
		if err := c.checkState(v, id, crashed); err != nil {
			return err
		}
	}
	return c.checkState(v, id, p)
}

// checkState verifies that a new primary has all acknowledged entries, and checks the entries that a primary has
// acknowledged since the last check. A primary acknowledges an entry of its own when it applies that entry, even if the
// network or a crash then loses the reply.
func (c *durabilityChecker) checkState(v sim.View, id sim.NodeID, p *Replica) error {
	if p == nil || p.role != Primary {
		c.primaries[id] = primaryProgress{}
		return nil
	}
	progress := &c.primaries[id]
	isNewPrimary := progress.number == 0 || progress.incarnation != v.Incarnation(id)
	progress.tenure = tenure{p.view.Number, id, v.Incarnation(id)}
	progress.replica = p
	if p.view.Number >= c.newest.number {
		c.newest = progress.tenure
		c.newestLog = append(c.newestLog[:0], p.log.spans...)
	}
	if isNewPrimary {
		progress.recordedUpTo = p.lastInherited()
		if err := c.checkHasAcknowledged(id, p); err != nil {
			return err
		}
	}
	if p.applied <= progress.recordedUpTo {
		return nil
	}
	progress.recordedUpTo = p.applied
	return c.recordAcknowledged(id, p)
}

// checkHasAcknowledged fails if a primary's log lacks the last acknowledged entry.
func (c *durabilityChecker) checkHasAcknowledged(id sim.NodeID, p *Replica) error {
	switch {
	case p.view.Number < c.latestAckView: // its view is already outdated, so it is exempt
	case p.log.last() < c.lastAcked.Index:
		return fmt.Errorf("%v is primary of view %d, but its log ends at %v and lacks %v, which was acknowledged",
			id, p.view.Number, p.log.end(), c.lastAcked)
	case !p.log.includes(c.lastAcked):
		return fmt.Errorf("%v is primary of view %d, but has %v where %v was acknowledged",
			id, p.view.Number, p.log.position(c.lastAcked.Index), c.lastAcked)
	}
	return nil
}

// recordAcknowledged records that a primary has acknowledged its log up to the last applied entry. A replaced primary
// may still do so when confirmations arrive late, but only for entries that the newest primary has.
func (c *durabilityChecker) recordAcknowledged(id sim.NodeID, p *Replica) error {
	at := p.Applied()
	if !spansContain(c.newestLog, at) {
		return fmt.Errorf("%v acknowledged %v in view %d, but %v had become primary of view %d without that entry",
			id, at, p.view.Number, c.newest.node, c.newest.number)
	}
	// Without fencing, a primary's log can have been overwritten since it was new.
	if err := c.checkHasAcknowledged(id, p); err != nil {
		return err
	}
	c.latestAckView = max(c.latestAckView, p.view.Number)
	if at.Index > c.lastAcked.Index {
		c.lastAcked = at
	}
	return nil
}
