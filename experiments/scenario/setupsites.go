package scenario

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lightcone/internal/input/document"
	"lightcone/internal/setup/layout"
	"lightcone/internal/text/prose"
	"lightcone/internal/text/readable"
	"lightcone/sim"
)

// sitesOf returns the sites that have servers, and then those with only clients.
func sitesOf(l layout.Layout) []string {
	sites := l.Sites()
	for _, site := range l.ClientSites() {
		if !slices.Contains(sites, site) {
			sites = append(sites, site)
		}
	}
	return sites
}

// sitesText lists the nodes of each site, as in "east: n0, n1, client n3; west: n2". If that is long and the clients
// are spread evenly, it only counts them.
func (s setup) sitesText() string {
	const maxNamed = 8
	if len(s.Regions) == 0 {
		return ""
	}
	l := s.Layout()
	describe := func(site string) string {
		var parts []string
		if servers := l.ServersIn(site); servers != nil {
			parts = append(parts, nodesInBrief(servers))
		}
		switch clients := l.ClientsIn(site); {
		case len(clients) == 1:
			parts = append(parts, "client "+nodesInBrief(clients))
		case len(clients) > 1:
			parts = append(parts, "clients "+nodesInBrief(clients))
		}
		return site + ": " + strings.Join(parts, ", ")
	}
	sites := sitesOf(l)
	if len(sites) == 0 { // all regions have empty names
		return ""
	}
	join := func(describe func(string) string) string {
		return strings.Join(prose.Truncated(prose.Strings(sites, describe), maxNamed), "; ")
	}
	text := join(describe)
	each := len(l.ClientsIn(sites[0]))
	differs := func(site string) bool { return len(l.ClientsIn(site)) != each || l.ServersIn(site) == nil }
	if len(text) <= oneLine || each == 0 || slices.ContainsFunc(sites, differs) {
		return text
	}
	servers := func(site string) string { return site + ": " + nodesInBrief(l.ServersIn(site)) }
	return join(servers) + "; " + prose.Count(each, "client") + " at each"
}

// nodesInBrief lists ascending nodes. It shortens a long list to a range if it can, and to its start otherwise.
func nodesInBrief(nodes []int) string {
	const maxNamed = 4
	names := prose.Strings(nodes, func(n int) string { return sim.NodeID(n).String() })
	last := len(nodes) - 1
	if len(nodes) >= maxNamed && nodes[last]-nodes[0] == last {
		return names[0] + ".." + names[last]
	}
	return strings.Join(prose.Truncated(names, maxNamed), ", ")
}

// roundTripsText gives the round trips between the sites and within them. For many sites, it gives their range.
func (s setup) roundTripsText() string {
	const maxNamed = 6 // the pairs of four sites
	if s.Network.Matrix == "" || len(s.Regions) == 0 {
		return ""
	}
	sites := sitesOf(s.Layout())
	matrix := s.Matrix()
	var within, between []time.Duration
	var pairs []string
	for i, a := range sites {
		own, _ := matrix.RTT(a, a) // validation has found every site in the matrix
		within = append(within, own)
		for _, b := range sites[i+1:] {
			trip, _ := matrix.RTT(a, b)
			between = append(between, trip)
			pairs = append(pairs, fmt.Sprintf("%s to %s %s", a, b, rangeText(trip)))
		}
	}
	local := rangeText(within...) + " within a site"
	switch {
	case len(between) == 0:
		return local
	case len(between) > maxNamed || slices.Min(between) == slices.Max(between):
		return rangeText(between...) + " between sites, " + local
	}
	return strings.Join(pairs, ", ") + ", " + local
}

// rangeText returns the range of some durations, or their value if they are about the same.
func rangeText(durations ...time.Duration) string {
	rounded := func(d time.Duration) string { return spelled(document.Duration(readable.Round(float64(d), 3))) }
	low := rounded(slices.Min(durations))
	high := rounded(slices.Max(durations))
	if low == high {
		return low
	}
	return low + ".." + high
}
