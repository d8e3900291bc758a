package short

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"lightcone/internal/input/document"
	"lightcone/internal/text/slip"
	"lightcone/protocols/declare"
)

// This file reads the value of the key sites.

// Limits on the key sites. The round trips grow with the square of the sites.
const (
	maxSites       = 50
	maxSiteServers = 1000
)

// A duty is what a server does in the protocol.
type duty int

const (
	member  duty = iota // a replica, and a voter if the protocol votes
	learner             // a replica that does not vote
	witness             // it only helps to decide who leads
)

// A siteServer is a server that the key sites lists.
type siteServer struct {
	site string
	zone string // "" if the server has a zone of its own
	duty duty
	at   *document.Value // where it was written
}

// A siteList is the value of the key sites.
type siteList struct {
	names   []string // in the order given, including sites without servers
	servers []siteServer
}

var (
	placeName = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9_-]{0,39}$`)
	zoneName  = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9_-]{0,39}$`)
	nodeName  = regexp.MustCompile(`^n[0-9]+$`)
	// serverTerm matches one term of a sum such as "2 + 1 learner".
	serverTerm = regexp.MustCompile(`^\s*([0-9]{1,9})?\s*(learners?|witness(?:es)?)?\s*$`)
)

// reservedNames mean something else where a site can be named. A protocol's own roles do too.
var reservedNames = []string{"leader", "follower", "primary", "backup", "learner", "witness", "client", "clients", "all", otherPairs}

const wantServers = "a number of servers, learner, witness, or a sum such as 2+learner"

// readSites returns the sites of a value. ok is false if it has reported a problem.
func (x *expander) readSites(v *document.Value, p declare.Protocol) (list siteList, ok bool) {
	before := len(x.Problems)
	sites := v.Keys
	for _, item := range v.Items { // a list gives each site one server
		sites = append(sites, keyAt(item.Raw, generated("1", item), item))
	}
	if len(sites) == 0 || len(sites) > maxSites {
		x.bad(v, "$.sites", fmt.Sprintf("1 to %d sites with their servers, as in {east: 2, west: 1}", maxSites))
		return list, false
	}
	for _, site := range sites {
		x.readSite(&list, site, p)
	}
	if len(x.Problems) == before && len(list.with(member)) == 0 {
		x.bad(v, "$.sites", "at least one server that is neither a learner nor a witness")
	}
	return list, len(x.Problems) == before
}

func (x *expander) readSite(list *siteList, site *document.Key, p declare.Protocol) {
	path := document.Member("$.sites", site.Name)
	if want := wantSiteName(site.Name, list.names, p); want != "" {
		x.Problems = append(x.Problems, site.Problem(path, "the site "+strconv.Quote(document.Shorten(site.Name, 60)), want))
	}
	list.names = append(list.names, site.Name)
	if site.Value.Shape != document.Mapping || len(site.Value.Keys) == 0 {
		x.readServers(list, siteServer{site: site.Name, at: site.Value}, path)
		return
	}
	for _, zone := range site.Value.Keys {
		zonePath := document.Member(path, zone.Name)
		if !zoneName.MatchString(zone.Name) {
			got := "the zone " + strconv.Quote(document.Shorten(zone.Name, 60))
			x.Problems = append(x.Problems, zone.Problem(zonePath, got, wantPlaceName(zone.Name)))
		}
		x.readServers(list, siteServer{site: site.Name, zone: zone.Name, at: zone.Value}, zonePath)
	}
}

// wantSiteName returns the "want" part of the error for an invalid name, and "" for a valid one.
func wantSiteName(name string, earlier []string, p declare.Protocol) string {
	lower := strings.ToLower(name)
	switch {
	case strings.Contains(name, "."):
		return "a name without a dot; zones go inside their site, as in {sea: {a: 2, b: 2}}"
	case !placeName.MatchString(name):
		return wantPlaceName(name) + "; it must start with a letter"
	case slices.Contains(reservedNames, lower) || slices.Contains(p.Roles, lower) || nodeName.MatchString(lower):
		return fmt.Sprintf("another name, such as %s-site, since this one stands for a role or for nodes", name)
	case slices.ContainsFunc(earlier, func(other string) bool { return folded(other) == folded(name) }):
		return "each site once"
	}
	return ""
}

// folded returns a name as the ids of metrics have it. Two sites must differ in that.
func folded(name string) string { return strings.ReplaceAll(strings.ToLower(name), "-", "_") }

// readServers adds the servers of a site or a zone, which are like the given one apart from their duties.
func (x *expander) readServers(list *siteList, like siteServer, path string) {
	v := like.at
	if v.Shape != document.Text && v.Shape != document.Number {
		x.bad(v, path, wantServers)
		return
	}
	for term := range strings.SplitSeq(v.Raw, "+") {
		parts := serverTerm.FindStringSubmatch(term)
		if strings.Contains(term, "arbiter") {
			edit := slip.Edit{Wrong: "arbiter", Right: "witness", Protocol: "primary-backup", Setting: "params.strict=true"}
			x.slipped(v, path, "no arbiter: it holds no data, so majority writes stop when one of two copies is lost; "+
				"model that as "+edit.Protocol+" with a witness and "+edit.Setting, edit)
			return
		}
		if parts == nil || strings.TrimSpace(term) == "" {
			x.bad(v, path, wantServers)
			return
		}
		count := 1
		if parts[1] != "" {
			count, _ = strconv.Atoi(parts[1])
		}
		if len(list.servers)+count > maxSiteServers {
			x.bad(v, path, fmt.Sprintf("at most %d servers in all sites together", maxSiteServers))
			return
		}
		like.duty = dutyNamed(parts[2])
		list.servers = append(list.servers, slices.Repeat([]siteServer{like}, count)...)
	}
}

func dutyNamed(word string) duty {
	switch {
	case strings.HasPrefix(word, "learner"):
		return learner
	case strings.HasPrefix(word, "witness"):
		return witness
	}
	return member
}

// with returns the positions of the servers with a duty.
func (l siteList) with(d duty) (positions []int) {
	for i, s := range l.servers {
		if s.duty == d {
			positions = append(positions, i)
		}
	}
	return positions
}

// clientSites returns the sites that have clients by default: all but those that only hold a witness.
func (l siteList) clientSites() []string {
	return slices.DeleteFunc(slices.Clone(l.names), func(name string) bool {
		has := func(d duty) bool {
			return slices.ContainsFunc(l.servers, func(s siteServer) bool { return s.site == name && s.duty == d })
		}
		return has(witness) && !has(member) && !has(learner)
	})
}

// places returns the value of domains.places. Zones without a name are numbered from 1 within their site. A helper comes
// last, so that it does not shift the numbers.
func (l siteList) places() []string {
	places := make([]string, len(l.servers))
	numbered := map[string]int{}
	for _, i := range slices.Concat(l.with(member), l.with(learner), l.with(witness)) {
		s := l.servers[i]
		if s.zone == "" {
			numbered[s.site]++
			s.zone = strconv.Itoa(numbered[s.site])
		}
		places[i] = s.site + "/" + s.zone
	}
	return places
}

// wantPlaceName says which characters the name of a site or zone can have, and names the first one outside ASCII.
func wantPlaceName(name string) string {
	const want = "a name of up to 40 letters (a-z, A-Z), digits, - and _"
	for _, r := range name {
		if r > unicode.MaxASCII {
			return fmt.Sprintf("%s, without %q", want, string(r))
		}
	}
	return want
}
