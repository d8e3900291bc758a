package scenario

import (
	"slices"

	"lightcone/protocols/declare"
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
// such site. Its share of the operations is the mean over the clients.
func (p *Plan) trackSites() (*tracker, error) {
	sites := p.confinedSites()
	a := p.Scenario.availability()
	if sites == nil || a.Works != "" || p.Scenario.losesEveryRequest() { // a block diagram means just what it says
		return nil, nil
	}
	return p.track(a, sites)
}

// shareAtSites returns the share of all clients' operations that could succeed now, and whether that is all of them. best is the
// share for a client that can use any server.
func (t *tracker) shareAtSites(v sim.View, coverage declare.Coverage, best float64) (share float64, isServed bool) {
	share = best
	isServed = best == 1
	for _, site := range t.sites {
		own := min(best, site.share(v, coverage, t.Servers))
		share -= float64((best - own) * float64(len(site.clients)) / float64(v.Nodes()-t.Servers))
		isServed = isServed && own == 1
	}
	return share, isServed
}

// share returns the share of the site's operations that its best server would serve. Being cut off from all other sites does
// not count, as in any other store, so such a site gets the share that it would have without the cut.
func (site confinedSite) share(v sim.View, coverage declare.Coverage, servers int) (best float64) {
	if site.isCutOff(v, servers) {
		v = v.AssumingLinks(func(from, to sim.NodeID) bool { return site.has(from) != site.has(to) })
	}
	for _, id := range site.servers {
		if best < 1 && v.CanRespond(id) && site.reaches(v, id) {
			best = max(best, 1-coverage.Unserved(v, id))
		}
	}
	return best
}

func (site confinedSite) has(node sim.NodeID) bool {
	return slices.Contains(site.servers, node) || slices.Contains(site.clients, node)
}

// isCutOff reports whether the clients are cut off from all other sites.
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
