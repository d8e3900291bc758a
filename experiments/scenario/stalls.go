package scenario

import (
	"slices"
	"time"

	"lightcone/internal/analysis/outage"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// seesStalls reports whether the run has a history in which stalls can be found. A block diagram means just what it says,
// and a System takes all of its outages from its own records.
func (s *Scenario) seesStalls() bool {
	return s.Clients != nil && s.system == nil && s.availability().Works == ""
}

// watchStalls attaches the watch that stalls need, or returns nil if the run cannot see any.
func (s *Scenario) watchStalls(cfg *sim.Config) *outage.Watch {
	if !s.seesStalls() {
		return nil
	}
	contacts := make([][]sim.NodeID, s.Clients.Count)
	for i := range contacts {
		contacts[i] = s.contacts(i)
	}
	return outage.Attach(cfg, s.NodeCount(), contacts, time.Duration(s.Clients.Timeout))
}

// Outages returns what the run shows about its service. It is for lightcone's own commands. The record of a Quick run is empty.
func (o *Outcome) Outages() *outage.Record { return &o.outages }

// clientHistory returns what the clients of a store saw, and what may explain their failures.
func (o *Outcome) clientHistory() outage.History {
	s := o.Plan.Scenario
	if s.Clients == nil || s.system != nil {
		return outage.History{}
	}
	h := outage.History{
		Operations: o.History,
		Waits:      o.waits,
		Refused:    s.Declaration().Refuses,
		Nodes:      o.Plan.Config.Nodes,
		Client:     s.client(0),
		RoundTrip:  2 * s.MessageDelay(),
		IsStartup:  o.isOrdinaryStart,
	}
	if loss := s.Network.Loss; loss != nil {
		h.Loss = float64(*loss)
	}
	if bursts := s.Network.Bursts; bursts != nil {
		h.Bursts = outage.Bursts{Loss: float64(bursts.Loss), Length: bursts.Length}
	}
	return h
}

// isOrdinaryStart reports whether a stall is only the time that a store needs to come up. The start of a store that says
// when it serves is not measured anyway.
func (o *Outcome) isOrdinaryStart(s outage.Stall) bool {
	if o.Plan.isUnstableAt(s.From) {
		return false
	}
	isBeforeFaults := !slices.ContainsFunc(o.Plan.Faults, func(f sim.At) bool { return f.Time < s.To })
	isFirst := s.From < sim.Time(o.Plan.Scenario.Clients.Start).Add(o.Plan.Scenario.Clients.patience()) || s.Begun
	return isFirst && isBeforeFaults && !s.Open && !isSlowStart(s.Length(), o.Served.Length())
}

// slowdowns returns the faults that slow the service in a span.
func (p *Plan) slowdowns(within measure.Span) []outage.Slowdown {
	return slices.DeleteFunc(outage.Slowdowns(p.Happened(), within), func(s outage.Slowdown) bool {
		node, hasNode := sim.Subject(s.Action)
		return hasNode && int(node) >= p.Scenario.NodeCount()
	})
}

// diskWrite returns the median time of a disk write without faults.
func (s *Scenario) diskWrite() time.Duration {
	if s.Disk.Latency == nil || s.Disk.Latency.Dist == nil {
		return 0
	}
	return time.Duration(s.Disk.Latency.Dist.Quantile(0.5))
}
