package primarybackup

import "lightcone/sim"

// ship is the tag of the timer that ends an entry's lag.
type ship struct{ at Position }

// nothingWithheld is the value of Replica.withheld while Config.Lag holds no entry back.
const nothingWithheld = 0

// lags reports whether the primary holds new entries back.
func (c *Config) lags() bool { return c.Replication == Async && c.Lag > 0 }

// lastSendable returns the last index that may be sent to other servers, in an entry or in a snapshot.
func (p *Replica) lastSendable() uint64 {
	if p.withheld == nothingWithheld {
		return p.log.last()
	}
	return p.withheld - 1
}

// withhold keeps the entry that is about to be appended from the other servers, until the lag has passed. withheld is
// the first such entry, or 0 if there is none.
func (p *Replica) withhold(env *sim.Env, at Position) {
	if p.withheld == nothingWithheld {
		p.withheld = at.Index
	}
	env.After(p.cfg.Lag, ship{at})
}

// onShip handles the timer that ends the replication lag (Config.Lag) of the entry at a position. It sends the withheld
// entries up to there. The timer may be left over from an earlier time as primary, so the entry must still be in the
// log and withheld.
func (p *Replica) onShip(env *sim.Env, at Position) {
	if p.lastSendable() < at.Index && at.Index <= p.log.last() && p.log.position(at.Index) == at {
		p.sendWithheld(env, at.Index)
	}
}

// sendWithheld sends the entries up to index upTo that the replication lag (Config.Lag) has held back, one by one. It
// advances p.withheld, the index of the first entry that is still held back.
func (p *Replica) sendWithheld(env *sim.Env, upTo uint64) {
	for p.lastSendable() < upTo {
		i := p.withheld
		entry := p.log.slice(i, 1)[0] // slice also finds an entry that is compacted but kept for sending
		p.stream(env, p.log.position(i-1), entry)
		p.withheld++
	}
	if p.withheld > p.log.last() {
		p.withheld = nothingWithheld
	}
}
