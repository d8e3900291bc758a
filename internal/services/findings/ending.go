package findings

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/services/model"
	"lightcone/internal/stats"
)

// Stuck explains in one sentence why a system has not recovered by the end of a run. It returns "" if the system
// recovered, had no fault, or was overloaded before the first fault.
func (a Analysis) Stuck() string {
	c := a.c
	if !c.hasRecoveryTime() {
		return ""
	}
	_, recovered := c.recovery()
	return when(!recovered, c.ending())
}

// ending says whether and when the system recovered.
func (c *analysis) ending() string {
	if len(c.faults) == 0 {
		return ""
	}
	if c.overloadedBefore() {
		return "The system was already overloaded before " + c.clock(c.faults[0].Time) + ", so it has no normal state to return to."
	}
	end := when(c.faultLasts(), ", though a fault is still active at the end") + "."
	switch after, recovered := c.recovery(); {
	case !recovered:
		return c.stuck() + c.loadRose()
	case after > 0:
		return fmt.Sprintf("The system is back to normal by %s, %s after %s", c.clock(c.lastFault().Add(after)), lasting(after), oneLine(c.lastMark().Text)) + end
	case c.calm == 0:
		return ""
	case c.usual.Users.Latency.N < enough:
		return c.earlyRelief() + "From " + c.clock(c.lastFault()) + " on, errors and queues are near their earlier levels" + end +
			" Too few operations ended before the first fault to compare p99 latency."
	}
	return c.earlyRelief() + "From " + c.clock(c.lastFault()) + " on, errors, p99 latency and queues are near their earlier levels" + end
}

// earlyRelief says when users were served normally again, if that was before the last fault began or ended, for example
// because a group scaled out. Otherwise it returns "".
func (c *analysis) earlyRelief() string {
	before := over(c.moments, c.lastFault())
	for i := before - 1; i >= c.calm; i-- {
		if c.degradationIn(&c.moments[i], c.inFlight[i]) == healthy {
			continue
		}
		// To rule out noise, the window must still be unhealthy when it is combined with the two before it.
		first := max(c.calm, i-2)
		if longer := c.sum(c.moments[first : i+1]); c.degradationIn(&longer, c.inFlight[first]) == healthy {
			continue
		}
		relief := c.moments[i].To
		return when(i+1 < before, fmt.Sprintf("Users are served normally again by %s, %s before %s. ",
			c.clock(relief), lasting(c.lastFault()-relief), oneLine(c.lastMark().Text)))
	}
	return ""
}

// loadRose returns a caveat if a load curve ends well above its level before the first fault, and otherwise "".
func (c *analysis) loadRose() string {
	if !c.loadVaries(0) {
		return ""
	}
	final := c.finalWindow()
	before, after := c.offered(0, c.faults[0].Time), c.offered(final.From, final.To)
	return when(after > 1.1*before, fmt.Sprintf(" The cause may be the load, which rose from %s requests/s before the first fault to %s at the end.", number(before), number(after)))
}

// stuck explains why the system has not recovered. It does not predict when a queue will have drained: retries, health checks
// and breakers can reverse the trend at any time.
func (c *analysis) stuck() string {
	const lead = "The system has not recovered by the end: "
	left, p := c.end()-c.lastFault(), c.finalWindow()
	switch problems := c.selfInflicted(); {
	case c.faultLasts():
		return "A fault or surge is still active at the end: " + c.state(p) + "."
	case len(c.stuckBreakers()) > 0, slices.ContainsFunc(c.order, func(s int) bool { return c.flaps(s) && p.Services[s].Ejected > 0 }):
		return lead + strings.Join(problems, "; ") + "."
	case len(c.moments)-over(c.moments, c.lastFault()) <= 2*settled:
		return lead + "the run stops only " + lasting(left) + " after the last fault."
	}
	if s, most := greatest(len(c.order), func(s int) float64 { return pile(p, s) - c.piles[s] }); most > 0 {
		first, last := &c.moments[over(c.moments, p.From)], &c.moments[len(c.moments)-1]
		switch now := &p.Services[s]; {
		case c.retryStorm(s, p) && pile(last, s) > pile(first, s):
			return "The system never recovers, though the last fault ended at " + c.clock(c.lastFault()) + ": " + c.stormAt(s, p) + "."
		case now.Served == 0 && per(now.Busy, now.Capacity) >= stats.Saturated:
			other := c.culprit(s, p)
			return lead + "all workers of " + c.name(s) + " are held" + when(other != s, " waiting for "+c.name(other)) + ", and it serves nothing."
		case c.piled(last, s):
			return lead + fmt.Sprintf("%s requests are still waiting at %s.", fixed(pile(last, s), 0), c.name(s))
		}
	}
	return lead + lasting(left) + " after the last fault, " + c.state(p) + "."
}

// state describes a period in which the system is not back to normal.
func (c *analysis) state(p *period) string {
	last := &c.moments[len(c.moments)-1]
	for _, s := range c.order {
		if c.behind(last, s) && c.degradationIn(p, 0) == healthy {
			return fixed(pile(last, s), 0) + " requests are still waiting at " + c.name(s)
		}
	}
	state := fmt.Sprintf("users send %s requests/s and get %s full responses/s", number(rate(p.Users.Asked, p)), number(rate(p.Users.Ended[services.OK], p)))
	if p.Users.Ended.Good() > 0 {
		state += ", with a p99 latency of " + lasting(p.Users.Latency.Quantile(0.99))
	}
	return state
}

// retryStorm reports whether retries or hedges keep a service overloaded during p, although it could serve the first
// attempts alone.
func (c *analysis) retryStorm(s int, p *period) bool {
	now, times := &p.Services[s], c.amplified(p)[s]
	arrived, served := float64(now.Arrived), float64(now.Served)
	shed := float64(now.Ended.All() + now.Canceled - now.Served)
	return per(now.Busy, now.Capacity) >= 0.9 && now.Served >= enough && times >= 1.1 && arrived-shed >= 1.1*served
}

func (c *analysis) stormAt(s int, p *period) string {
	now, other := &p.Services[s], c.culprit(s, p)
	return fmt.Sprintf("with %s attempts per call, %s receives %s requests/s and serves %s%s, so its queue grows and the retries continue",
		fixed(c.amplified(p)[s], 1), c.name(s), number(rate(now.Arrived, p)), number(rate(now.Served, p)),
		when(other != s, " (its workers wait for "+c.name(other)+")"))
}
