package scenario

import (
	"slices"

	"lightcone/sim"
)

// A confinedSite is a site whose clients use only its own servers, and so have no service while those cannot serve.
type confinedSite struct {
	clients []sim.NodeID
	servers []sim.NodeID
}

// confinedSites returns the sites of clients.near. Only a store with Covers has any, since each of its servers coordinates the
// requests that it gets. Other stores redirect their clients, also to other sites.
func (p *Plan) confinedSites() (sites []confinedSite) {
	s := p.Scenario
	if s.Clients == nil || !s.Clients.Near || p.Instance.Covers == nil {
		return nil
	}
	for client := range s.Clients.Count {
		servers := s.contacts(client)
		if servers == nil { // its site has none, so it uses all
			continue
		}
		i := slices.IndexFunc(sites, func(site confinedSite) bool { return slices.Equal(site.servers, servers) })
		if i < 0 {
			i = len(sites)
			sites = append(sites, confinedSite{servers: servers})
		}
		sites[i].clients = append(sites[i].clients, sim.NodeID(s.NodeCount()+client))
	}
	return sites
}

// trackSites returns a tracker for which the service is also down while a confined site is not served, or nil if there is no
// such site.
func (p *Plan) trackSites() (*tracker, error) {
	sites := p.confinedSites()
	a := p.Scenario.availability()
	if sites == nil || a.Works != "" { // a block diagram means just what it says
		return nil, nil
	}
	t, err := p.track(a)
	if err != nil {
		return nil, err
	}
	demand, _ := p.Scenario.demand(&p.Instance) // track has reported any error
	unserved := p.Instance.Covers(demand).Unserved
	servesAnySite := t.Serving
	t.Serving = func(v sim.View) bool {
		isDown := func(site confinedSite) bool { return !site.isServed(v, unserved) && !site.isCutOff(v, t.Servers) }
		return servesAnySite(v) && !slices.ContainsFunc(sites, isDown)
	}
	return t, nil
}

// isServed reports whether the clients reach one of their servers at which every operation would succeed.
func (site confinedSite) isServed(v sim.View, unserved func(sim.View, sim.NodeID) float64) bool {
	return slices.ContainsFunc(site.servers, func(id sim.NodeID) bool {
		return v.CanRespond(id) && site.reaches(v, id) && unserved(v, id) == 0
	})
}

// isCutOff reports whether the clients are cut off from all other sites. They then do not count, as in any other store.
func (site confinedSite) isCutOff(v sim.View, servers int) bool {
	for id := range sim.NodeID(servers) {
		if !slices.Contains(site.servers, id) && site.reaches(v, id) {
			return false
		}
	}
	return true
}

func (site confinedSite) reaches(v sim.View, server sim.NodeID) bool {
	return slices.ContainsFunc(site.clients, func(client sim.NodeID) bool { return v.Linked(server, client) })
}
