package kv

import (
	"time"

	"lightcone/protocols/internal/uptime"
	"lightcone/sim"
)

// A client with ClientConfig.Preregister keeps idle lanes whose sessions are already open. It opens one session first, to
// find the leader and to time a round trip. The workload then tells how many operations overlap.

// scheduleFirstSession sets the timer for the first registration. Halfway to the start of the workload, the first
// election is usually over, and there is still time for the other registrations.
func (c *Client) scheduleFirstSession(env *sim.Env) {
	if !c.cfg.Preregister || !c.cfg.Tokens || !c.more {
		return
	}
	wait := c.cfg.Start/2 - uptime.Of(env)
	env.After(max(wait, 0), newAlarm(firstSessionDue, 0))
}

// onFirstSessionDue opens the first session, unless an operation is already doing so.
func (c *Client) onFirstSessionDue(env *sim.Env) {
	if len(c.lanes) == 0 {
		c.preregister(env, c.freeLane())
	}
}

// preregister opens a session in an idle lane, which is busy meanwhile.
func (c *Client) preregister(env *sim.Env, l *lane) {
	c.begin(env, l, task{id: c.number(), asked: env.Now(), sessionOnly: true})
}

// planSessions opens the sessions that the workload will need, given the round trip of the first registration.
func (c *Client) planSessions(env *sim.Env, roundTrip time.Duration) {
	if !c.more || !c.next.Open {
		return // a closed loop needs one session
	}
	// The round trip is a single sample from an idle store, and operations under load take longer.
	overlap := c.overlap(roundTrip * 3 / 2)
	// The number of operations in flight is about Poisson, and rarely exceeds its mean by four standard deviations.
	c.planned = overlap + 4*ceilSqrt(overlap) + 2
	c.replenish(env)
}

// overlap estimates the mean number of operations in flight, if each takes a round trip. It previews the workload with a
// copy of its random stream.
func (c *Client) overlap(roundTrip time.Duration) int {
	const (
		roundTrips = 8       // to average over
		limit      = 1 << 16 // ends the preview of a workload that never waits
	)
	asks := c.asks
	var elapsed time.Duration
	arrivals := 0
	for ; arrivals < limit; arrivals++ {
		ask, ok := c.cfg.Workload.Next(c.drawn+uint64(arrivals), &asks)
		if !ok || !ask.Open {
			break
		}
		wait := ask.Wait
		if c.cfg.Curve != nil {
			wait = c.cfg.Curve.Stretch(c.due+elapsed, wait)
		}
		elapsed += min(wait, farOff)
		if elapsed > roundTrips*roundTrip {
			break
		}
	}
	return arrivals / roundTrips
}

// replenish opens sessions until the client has the planned number. If more operations overlap than planned, it keeps a
// reserve for those that arrive during a registration.
func (c *Client) replenish(env *sim.Env) {
	if c.planned == 0 {
		return
	}
	inFlight := c.inFlight()
	wanted := max(c.planned, inFlight+ceilSqrt(inFlight))
	if c.cfg.Lanes > 0 {
		wanted = min(wanted, c.cfg.Lanes)
	}
	for {
		l := c.firstLane(idleWithoutSession)
		if l == nil || l.number >= wanted {
			break
		}
		c.preregister(env, l)
	}
	for len(c.lanes) < wanted {
		c.preregister(env, c.addLane())
	}
}

// ceilSqrt returns the square root of n, rounded up.
func ceilSqrt(n int) int {
	root := 0
	for root*root < n {
		root++
	}
	return root
}
