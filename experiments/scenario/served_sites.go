package scenario

import (
	"slices"

	"lightcone/sim"
)

// A confinedSite is a site whose clients use only its own servers, and so have no service while those cannot serve.
type confinedSite struct {
	client  sim.NodeID // the first of the site
	servers []sim.NodeID
}

// confinedSites returns the sites of clients.near. A store with a leader has none, since it redirects clients to other sites.
func (p *Plan) confinedSites() (sites []confinedSite) {
	s := p.Scenario
	if s.Clients == nil || !s.Clients.Near || s.Declaration().LeadingRole() != "" {
		return nil
	}
	for client := range s.Clients.Count {
		servers := s.contacts(client)
		isKnown := func(site confinedSite) bool { return slices.Equal(site.servers, servers) }
		if servers != nil && !slices.ContainsFunc(sites, isKnown) {
			sites = append(sites, confinedSite{client: sim.NodeID(s.NodeCount() + client), servers: servers})
		}
	}
	return sites
}

// servesEverySite reports whether the clients of each site reach one of their servers that serves. A site that is cut off from all
// others does not count, as in a store whose clients may use any server.
func servesEverySite(v sim.View, sites []confinedSite, servers int, servesAt func(sim.View, sim.NodeID) bool) bool {
	for _, site := range sites {
		isUsable := func(id sim.NodeID) bool { return v.CanRespond(id) && v.Linked(id, site.client) && servesAt(v, id) }
		if !slices.ContainsFunc(site.servers, isUsable) && !site.isCutOff(v, servers) {
			return false
		}
	}
	return true
}

func (site confinedSite) isCutOff(v sim.View, servers int) bool {
	for id := range sim.NodeID(servers) {
		if !slices.Contains(site.servers, id) && v.Linked(id, site.client) {
			return false
		}
	}
	return true
}
