package scenario

import (
	"fmt"
	"time"

	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/outage"
	"lightcone/sim"
)

// watchLinks returns the links of a network with limited bandwidth, or nil.
func (p *Plan) watchLinks(cfg *sim.Config) *outage.Links {
	if p.Scenario.Network.Bandwidth == nil || p.Scenario.system != nil {
		return nil
	}
	links := &outage.Links{Network: cfg.Network}
	cfg.Network = links
	return links
}

// deadService returns a warning if the clients got almost nothing, or the service is down at the end, and a note on stalls.
// It needs the run's other caveats. A system of services keeps no history, and adds its own warning.
func (o *Outcome) deadService(links *outage.Links, end sim.View) []caveats.Note {
	p, s := o.Plan, o.Plan.Scenario
	if o.Result.Now <= sim.Time(s.WarmUp) || !s.hasServiceToWatch() {
		return nil
	}
	clients := o.clients()
	service := outage.Service{
		From:       clients.From,
		End:        clients.End,
		History:    clients.History,
		Waits:      clients.Waits,
		Timeout:    clients.Timeout,
		Instance:   &p.Instance,
		Role:       s.Declaration().LeadingRole(),
		Record:     &o.outages,
		Servers:    s.NodeCount(),
		Network:    p.unthrottled(),
		Calm:       p.calmNetwork(),
		HeldBack:   p.heldBack,
		Links:      links,
		Limit:      "clients.timeout",
		Saturated:  caveats.Has(o.caveats, caveats.Saturated),
		Slowdowns:  p.slowdowns,
		DiskWrite:  s.diskWrite(),
		DiskQueues: s.Disk.Sync == "serial",
	}
	if !s.IsExternal() {
		service.View = &end
	}
	if s.Clients != nil && s.Clients.Deadline > 0 && s.Clients.Deadline < s.Clients.Timeout {
		service.Limit = "clients.deadline"
	}
	for _, f := range p.Happened() {
		if f.Time <= o.Result.Now {
			service.LastFault = max(service.LastFault, f.Time)
		}
	}
	stalls := o.outages.Stalls
	if isCutShort := o.Result.Err != nil && o.Result.Now < p.Config.Until; isCutShort {
		return service.Stalled(stalls)
	}
	warning, isDead := service.Dead()
	if !isDead {
		return append(service.Stalled(stalls), o.unservedSites(&service)...)
	}
	o.outages.End.Symptom = warning.Symptom
	o.outages.End.Cause = warning.Cause
	if n := len(stalls); n > 0 && stalls[n-1].Open { // the warning describes that one
		stalls = stalls[:n-1]
	}
	return append([]caveats.Note{warning.Note()}, service.Stalled(stalls)...)
}

// unservedSites returns the notes on the sites whose clients got nothing while others were served.
func (o *Outcome) unservedSites(service *outage.Service) []caveats.Note {
	if service.View == nil || o.outages.Unserved == nil {
		return nil
	}
	return service.Unserved(o.Plan.Scenario.Layout())
}

// recordLack asks the protocol for the cause of a final outage, unless a warning has one. A store that still serves its reads or
// its writes may get no warning.
func (o *Outcome) recordLack(end sim.View) {
	cause := &o.outages.End.Cause
	if lacks := o.Plan.Instance.Lacks; lacks != nil && cause.Name == "" && o.outages.EndsInOutage() {
		cause.Name, cause.Detail = lacks(end)
	}
}

// unthrottled returns the run's network with unlimited bandwidth, which tells a long round trip from a narrow link.
func (p *Plan) unthrottled() sim.Network {
	if p.Scenario.Network.Bandwidth == nil {
		return p.Config.Network
	}
	s := *p.Scenario
	s.Network.Bandwidth = nil
	n, _, _, _ := s.network(p.Seed) // the plan was built from the same settings
	return n
}

// calmNetwork is like unthrottled, and also leaves out the delays that a timing model adds. A sample of a stalled link would
// pass for a long round trip.
func (p *Plan) calmNetwork() sim.Network {
	if p.Scenario.Network.Timing == nil {
		return p.unthrottled()
	}
	timing := *p.Scenario.Network.Timing
	timing.Held = 0
	timing.Starved = nil
	timing.Reversed = nil
	s := *p.Scenario
	s.Network.Timing = &timing
	s.Network.Bandwidth = nil
	n, _, _, _ := s.network(p.Seed) // the plan was built from the same settings
	return n
}

// heldBack returns the delays that the timing model adds at a time as a cause, or the zero Cause if it adds none.
func (p *Plan) heldBack(at sim.Time) outage.Cause {
	timing := p.Scenario.Network.Timing
	switch {
	case !p.isUnstableAt(at):
	case timing.Starved != nil && timing.Starved.Share > 0:
		detail := fmt.Sprintf("network.timing stalls each link for %v on average", time.Duration(timing.Starved.For))
		return outage.Cause{Name: "stalled links", Detail: detail}
	case timing.Held > 0, timing.Reversed != nil && timing.Reversed.Share > 0:
		return outage.Cause{Name: "delayed messages", Detail: "network.timing holds some messages back"}
	}
	return outage.Cause{}
}

// hasServiceToWatch reports whether the scenario has clients with a history, or a protocol that could serve some. Without
// clients, random faults are there to measure outages, and whether a run ends in one is a matter of chance.
func (s *Scenario) hasServiceToWatch() bool {
	if s.Clients != nil {
		return s.keepsHistory()
	}
	return s.system == nil && s.Declaration().Serves && !s.FailsByChance()
}
