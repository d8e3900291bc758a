// Package layout says where the nodes of a scenario are: in which site, and in which failure domains.
//
// A place is a site or a failure domain. The name of a domain is its path with dots, so zone a of the site sea is sea.a.
package layout

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lightcone/sim"
)

// Server is the location of a node that runs the protocol.
type Server struct {
	Site    string   // "" if the scenario has no regions
	Domains []string // the failure domains that contain the server, the largest first
}

// IsIn reports whether the server is in a place.
func (s Server) IsIn(place string) bool {
	return place != "" && (s.Site == place || slices.Contains(s.Domains, place))
}

// Layout holds the locations of all nodes.
type Layout struct {
	Servers []Server // by node number
	Clients []string // the site of each client; clients are numbered after the servers
}

// New returns the layout for the values of a scenario's keys. regions and clientRegions are assigned round robin, and the
// clients default to regions. paths holds domains.places, such as sea/a. Each list may be empty.
func New(servers int, regions, paths []string, clients int, clientRegions []string) Layout {
	l := Layout{Servers: make([]Server, servers)}
	for i := range l.Servers {
		l.Servers[i].Site = inTurn(regions, i)
		if i < len(paths) {
			l.Servers[i].Domains = domainsOf(paths[i])
		}
	}
	if len(clientRegions) == 0 {
		clientRegions = regions
	}
	for i := range clients {
		l.Clients = append(l.Clients, inTurn(clientRegions, i))
	}
	return l
}

func inTurn(names []string, i int) string {
	if len(names) == 0 {
		return ""
	}
	return names[i%len(names)]
}

// domainsOf returns eu, eu.a and eu.a.r1 for the path eu/a/r1.
func domainsOf(path string) (names []string) {
	parts := strings.Split(path, "/")
	for i := range parts {
		names = append(names, strings.Join(parts[:i+1], "."))
	}
	return names
}

// Sites returns the sites that have servers, in the order of the nodes.
func (l Layout) Sites() []string {
	var sites []string
	for _, s := range l.Servers {
		sites = append(sites, s.Site)
	}
	return distinct(sites)
}

// ClientSites returns the sites that have clients, in the order of the nodes.
func (l Layout) ClientSites() []string { return distinct(l.Clients) }

// Zones returns the failure domains that are not sites, in the order of the nodes.
func (l Layout) Zones() []string {
	var zones []string
	for _, s := range l.Servers {
		for _, domain := range s.Domains {
			if domain != s.Site {
				zones = append(zones, domain)
			}
		}
	}
	return distinct(zones)
}

// IsNumbered reports whether a zone has no name, as east.2. It then has just one server.
func IsNumbered(zone string) bool {
	_, err := strconv.Atoi(zone[strings.LastIndexByte(zone, '.')+1:])
	return err == nil
}

// UnnamedZones returns a clause on the first site whose several servers are in zones that nobody has named, or "".
func (l Layout) UnnamedZones() string {
	for _, zone := range l.Zones() {
		servers := l.ServersIn(zone)
		site := l.SiteOf(servers[0])
		if IsNumbered(zone) && site != "" && len(l.ServersIn(site)) > 1 && !l.hasSharedZone(site) {
			return fmt.Sprintf("the zones of %[1]s have no names, so each of its servers counts as one; name them, as in --sites %[1]s.x=%[2]d,%[1]s.y=1",
				site, len(l.ServersIn(site))-1)
		}
	}
	return ""
}

// hasSharedZone reports whether a zone of a site has several servers. Only the user makes such a zone, whatever its name is.
func (l Layout) hasSharedZone(site string) bool {
	return slices.ContainsFunc(l.Zones(), func(zone string) bool {
		servers := l.ServersIn(zone)
		return len(servers) > 1 && l.SiteOf(servers[0]) == site
	})
}

// Places returns the sites, including those with only clients, and then the zones.
func (l Layout) Places() []string {
	return distinct(slices.Concat(l.Sites(), l.ClientSites(), l.Zones()))
}

// SiteOf returns the site of a server or a client.
func (l Layout) SiteOf(node int) string {
	if node < len(l.Servers) {
		return l.Servers[node].Site
	}
	return l.Clients[node-len(l.Servers)]
}

// SiteOfClient returns the site of a client in a history, whose number grows by the number of nodes with each restart.
func (l Layout) SiteOfClient(client int) string {
	return l.SiteOf(client % (len(l.Servers) + len(l.Clients)))
}

// SitesOf returns the sites of some nodes, each once.
func (l Layout) SitesOf(nodes []int) []string {
	var sites []string
	for _, node := range nodes {
		sites = append(sites, l.SiteOf(node))
	}
	return distinct(sites)
}

// ServersIn returns the numbers of the servers in a place.
func (l Layout) ServersIn(place string) (nodes []int) {
	for node, s := range l.Servers {
		if s.IsIn(place) {
			nodes = append(nodes, node)
		}
	}
	return nodes
}

// DomainsAt returns the failure domains of one level, where 0 is the largest, in the order of the nodes.
func (l Layout) DomainsAt(level int) []string {
	var domains []string
	for _, s := range l.Servers {
		if level < len(s.Domains) {
			domains = append(domains, s.Domains[level])
		}
	}
	return distinct(domains)
}

// ServersInDomain is like ServersIn, but ignores a site that has the name of the domain.
func (l Layout) ServersInDomain(domain string) (nodes []int) {
	for node, s := range l.Servers {
		if slices.Contains(s.Domains, domain) {
			nodes = append(nodes, node)
		}
	}
	return nodes
}

// ClientsIn returns the node numbers of the clients in a site. A client is in no zone.
func (l Layout) ClientsIn(site string) (nodes []int) {
	for i, own := range l.Clients {
		if own == site && site != "" {
			nodes = append(nodes, len(l.Servers)+i)
		}
	}
	return nodes
}

// WholeSites returns the sites whose servers and clients are exactly the given nodes, or nil if there are no such sites.
func (l Layout) WholeSites(nodes []sim.NodeID) []string {
	var sites []string
	for _, node := range nodes {
		if node < 0 || int(node) >= len(l.Servers)+len(l.Clients) {
			return nil
		}
		sites = append(sites, l.SiteOf(int(node)))
	}
	sites = distinct(sites)
	count := 0
	for _, site := range sites {
		count += len(l.ServersIn(site)) + len(l.ClientsIn(site))
	}
	if count != len(nodes) {
		return nil
	}
	return sites
}

// distinct returns the first occurrence of each name, without the empty one.
func distinct(names []string) (result []string) {
	seen := map[string]bool{"": true}
	for _, name := range names {
		if !seen[name] {
			seen[name] = true
			result = append(result, name)
		}
	}
	return result
}
