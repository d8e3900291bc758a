package primarybackup

import "time"

// Takeover returns the minimum, mean and maximum time from a crash of the first primary until another serves. It
// assumes that the crash is uniformly distributed between two pings, nothing else fails, the backups have the same
// non-empty log, every message takes delay, and every write takes write. Detection takes Timeout - Ping/2 + delay on
// average, as with any heartbeat timeout. The view service then seals the old view, chooses a primary, and waits until
// it is ready.
func (c Config) Takeover(delay, write time.Duration) (least, mean, most time.Duration) {
	effective := c.withDefaults()
	least = effective.takeover(delay, write, effective.Ping)
	most = effective.takeover(delay, write, 0)
	// The time is linear in the age of the last ping, so the mean is the midpoint.
	return least, (least + most) / 2, most
}

// takeover returns the time from the primary's crash until its successor serves, if the crash comes age after the last
// ping was sent. Every message takes delay, and every disk write takes write.
func (c Config) takeover(delay, write, age time.Duration) time.Duration {
	if c.Failover == Naive {
		return delay + c.Timeout + write - age // the last heartbeat, the silence, and the write of the new view
	}
	messages := 5 * delay // ping, seal, sealed, lead, ready
	if c.acksNeeded(len(c.firstView().Backups)-1) > 0 {
		messages += 2 * delay // the new primary's backups confirm that they are up to date
	}
	var witnessRound time.Duration // among the witnesses, for each write of the view service and for each lease
	if c.Witnesses > 1 {
		witnessRound = 2 * delay
	}
	ready := c.Timeout + messages + 2*write + witnessRound // when the new primary is ready; the view number and a promise were written
	if c.Lease == 0 {
		return ready + write + witnessRound + delay - age // the view is written, and sent to the new primary
	}
	// The wait for the old lease (Grant) began with the reply to the last ping. The view is then written and sent, and the
	// new lease takes a ping and its reply.
	return max(ready, delay+c.Grant()) + write + 2*witnessRound + 3*delay - age
}
