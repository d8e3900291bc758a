package retrystorm

import (
	"math"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/studies"
	"lightcone/models/dist"
	"lightcone/protocols/overload"
)

// fluidOf returns the fluid model of a scenario. ok is false if the model does not cover the scenario.
func fluidOf(s *scenario.Scenario) (f overload.Fluid, ok bool) {
	params, is := s.Params.(*overload.Params)
	if !is || s.Clients == nil || s.Clients.Workload.Rate == nil || s.Clients.Curve() != nil || !plainQueue(params) || !askOften(s.Clients) || !stalls(s) {
		return f, false
	}
	c := s.Clients
	f = overload.Fluid{
		Asked: float64(c.Count) * float64(*c.Workload.Rate), Served: capacityOf(params), Attempts: attemptsOf(c),
		Timeout: time.Duration(c.Timeout).Seconds(), Outage: time.Duration(*s.Faults[0].For).Seconds(),
	}
	last := f.Attempts * f.Timeout
	if d := time.Duration(c.Deadline).Seconds(); d > 0 && d < last || params.Good.Seconds() < last {
		return f, false // the reply to the last attempt comes too late to count
	}
	if b := c.Retry.Budget; b != nil {
		f.Budgets = float64(c.Count) * (math.Ceil(float64(b.Tokens)/2) - 1)
		if f.Budgets > f.Asked*f.Outage*(f.Attempts-1)/2 {
			return f, false // the retries last longer than the outage
		}
		f.Attempts = 1
	}
	return f, true
}

// stalls reports whether the only fault is one pause of the server, and network latency is negligible.
func stalls(s *scenario.Scenario) bool {
	n := &s.Network
	quick := n.Latency == nil
	if !quick {
		d, constant := n.Latency.Dist.(dist.Constant)
		quick = constant && d.Value <= float64(s.Clients.Timeout)/100
	}
	return len(s.Faults) == 1 && s.Faults[0].Kind == "pause" && s.Faults[0].For != nil && quick &&
		studies.Without(s, "domains", "until", "network.timing", "network.matrix", "network.loss", "network.bursts", "network.duplicate", "network.reorder", "network.corrupt", "network.bandwidth")
}

// askOften reports whether the clients run an open loop and either retry immediately or never retry.
func askOften(c *scenario.Clients) bool {
	r := c.Retry
	return r != nil && (r.Policy == "none" || r.Policy == "fixed" && r.Base == 0 && r.Attempts > 0) && !c.Propagate && c.Hedge == 0 && c.Lanes == 0 &&
		!c.Tokens && c.Workload.Loop == "open" && (c.Workload.Arrivals == "" || c.Workload.Arrivals == "poisson")
}

// attemptsOf returns the maximum number of attempts per operation.
func attemptsOf(c *scenario.Clients) float64 {
	if c.Retry.Policy == "none" {
		return 1
	}
	return float64(c.Retry.Attempts)
}

// plainQueue reports whether the server is an M/M/1 queue.
func plainQueue(p *overload.Params) bool {
	return p.Queue == 0 && p.Discipline == "fifo" && p.Patience == 0 && p.Law == "exponential" && p.Workers == 1
}

// capacityOf returns the number of requests that the server can serve per second.
func capacityOf(p *overload.Params) float64 { return float64(p.Workers) / p.Service.Seconds() }
