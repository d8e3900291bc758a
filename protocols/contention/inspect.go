package contention

import (
	"lightcone/sim"
	"lightcone/sim/brief"
)

// Inspect shows how many writes the row has received and accepted.
func (s *Row) Inspect() sim.State {
	return sim.State{Fields: brief.Fields("writes received", s.Calls, "accepted", len(s.Updates))}
}

// Inspect shows the version on which the last write was based, and the backoff.
func (c *Client) Inspect() sim.State {
	var version any = brief.None
	if c.Calls > 0 {
		version = c.from
	}
	s := sim.State{Fields: brief.Fields("version read", version, "last backoff", brief.OrNone(brief.Time(c.wait)))}
	if c.State == Waiting {
		s.Summary = "had a write rejected because the version had changed, and must retry"
	}
	return s
}
