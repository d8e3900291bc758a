package raftlog

import (
	"fmt"
	"slices"
	"time"

	"lightcone/notebooks/checks/judge/internal/monitor"
	"lightcone/notebooks/checks/judge/wire"
	"lightcone/sim"
	"lightcone/sim/check"
)

// The liveness properties, in addition to monitor.ThreeAreEnough.
const (
	answered = "every request is answered"
	caughtUp = "followers catch up"
	prompt   = "a majority is enough to commit"
)

// deadline requires that the requests issued by one time are answered by a later time, and that the entries committed
// by the first time have reached every server by the second.
type deadline struct{ begun, done sim.Time }

// Lose implements monitor.OutageMonitor.
func (c *cluster) Lose(_ sim.Time, servers []sim.NodeID) { c.lost = servers }

// LeaderHasCommitted implements monitor.LogMonitor.
func (c *cluster) LeaderHasCommitted() bool { return last(c.committed).term == c.latestLed }

// checkProgress checks the next deadline, whose time has come.
func (c *cluster) checkProgress() error {
	d := c.deadlines[0]
	for _, op := range c.history.History(d.done) {
		if op.Invoke <= d.begun && op.Outcome != check.OK {
			invoked := time.Duration(op.Invoke).Round(ms)
			return c.missed(answered, "%v has retried its %v of %s from %v to %v without success", sim.NodeID(op.Client), op.Op.Kind, op.Op.Key, invoked, d.done)
		}
	}
	if err := c.checkFollowers(); err != nil {
		return c.missed(caughtUp, "at %v, %v by %v", d.done, err, d.begun)
	}
	return nil
}

// checkFollowers checks that the entries that are due have reached every server that is not lost.
func (c *cluster) checkFollowers() error {
	for _, id := range monitor.Survivors(c.lost) {
		s := &c.servers[id]
		if n := common(s.disk.Log, c.committed); n < c.due {
			return fmt.Errorf("%v has only %d of the %d entries that were committed", id, n, c.due)
		}
		if s.told < c.due {
			return fmt.Errorf("%v has seen no commit index above %d, although %d entries were committed", id, s.told, c.due)
		}
	}
	return nil
}

// missed returns the error for a missed deadline. During the outage it names the lost servers, since all five have met
// the earlier deadline.
func (c *cluster) missed(property, format string, args ...any) error {
	detail := fmt.Sprintf(format, args...)
	if c.lost == nil {
		return monitor.Violated(property, "%s", detail)
	}
	return monitor.Violated(monitor.ThreeAreEnough, "without %v and %v, %s", c.lost[0], c.lost[1], detail)
}

// checkRetry checks a committed request that arrives again, in a stage without faults. Only a change of leader excuses
// that. A leader that commits an entry only when another follows would otherwise pass, since the retry supplies one.
func (c *cluster) checkRetry(command wire.Command) {
	i := slices.IndexFunc(c.committed, func(e wire.Entry) bool { return e.Command == command })
	if c.committed[i].Term == c.latestLed {
		c.found.Violate(prompt, "%v has not answered %v within %v, although a majority has it as entry %d and no message was lost", c.Leader(), command, longTimeout, i+1)
	}
}
