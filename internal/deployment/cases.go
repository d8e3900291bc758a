package deployment

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"lightcone/internal/input/amount"
	"lightcone/internal/setup/layout"
	"lightcone/internal/text/prose"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Kind is what happens in a case.
type Kind string

// The kinds of case.
const (
	NoFault Kind = "none"
	Lost    Kind = "lost"    // servers crash, and clients go on
	CutOff  Kind = "cut-off" // a site with its clients, or a server, loses its links to the other sites or servers
)

// Scope is the size of what a case takes.
type Scope string

// The scopes, the smallest first.
const (
	Leader Scope = "leader"
	Server Scope = "server"
	Zone   Scope = "zone"
	Site   Scope = "site"

	// Several is the scope of the cases that count how many servers may be lost at once. They take the leader and the servers
	// with the lowest numbers, and have no part in the headline.
	Several Scope = "several"
)

// Case is one lasting fault.
type Case struct {
	Name    string `json:"name"` // such as "east lost"
	Kind    Kind   `json:"kind"`
	Scope   Scope  `json:"scope,omitempty"`
	Target  string `json:"target,omitempty"`  // such as east, sea.a, n3 or leader
	Servers []int  `json:"servers,omitempty"` // those that the fault takes; none if it takes whichever server leads
	// Leader is the server that leads when the fault strikes, if that is not the point's usual one.
	Leader *int `json:"leader,omitempty"`

	isRepeat bool // a goal has added it, for another site of the leader
}

func newCase(kind Kind, scope Scope, target string, servers []int) Case {
	return Case{Name: target + " " + kind.words(), Kind: kind, Scope: scope, Target: target, Servers: servers}
}

func (k Kind) words() string { return strings.ReplaceAll(string(k), "-", " ") }

// listCases returns the cases of a point. Where a site or a zone has one server, one case stands for both.
func (p *point) listCases() []Case {
	var larger []Case
	isListed := func(servers []int) bool {
		return slices.ContainsFunc(larger, func(c Case) bool { return slices.Equal(c.Servers, servers) })
	}
	sites := p.sites()
	for _, site := range sites {
		larger = append(larger, newCase(Lost, Site, site, p.layout.ServersIn(site)))
	}
	for _, zone := range p.layout.Zones() {
		servers := p.layout.ServersIn(zone)
		if !isListed(servers) && (len(servers) > 1 || !layout.IsNumbered(zone)) {
			larger = append(larger, newCase(Lost, Zone, zone, servers))
		}
	}

	cases := []Case{{Name: "no fault", Kind: NoFault}}
	cases = append(cases, p.serverCases(Lost, isListed)...)
	cases = slices.Concat(cases, larger[len(sites):], larger[:len(sites)])
	cases = slices.Concat(cases, p.leaderInsideCases(larger), p.severalCases())
	allSites := slices.Concat(sites, p.layout.ClientSites())
	if !slices.ContainsFunc(allSites, func(site string) bool { return site != allSites[0] }) {
		return append(cases, p.serverCases(CutOff, func([]int) bool { return false })...)
	}
	for _, site := range sites {
		cases = append(cases, newCase(CutOff, Site, site, p.layout.ServersIn(site)))
	}
	return cases
}

// sites returns the sites that have servers. One with only a helper comes last, although the helper may be node 0.
func (p *point) sites() []string {
	var withReplicas, others []string
	for _, site := range p.layout.Sites() {
		if slices.ContainsFunc(p.layout.ServersIn(site), func(node int) bool { return !p.isHelper(node) }) {
			withReplicas = append(withReplicas, site)
		} else {
			others = append(others, site)
		}
	}
	return append(withReplicas, others...)
}

func (p *point) isHelper(node int) bool {
	return slices.ContainsFunc(p.instance.Helpers, func(h declare.Helper) bool { return h.Node == node })
}

// serverCases returns the case of the leader, and that of each other server which no case takes alone yet.
func (p *point) serverCases(kind Kind, isListed func(servers []int) bool) (cases []Case) {
	if role := p.calm.Declaration().LeadingRole(); role != "" {
		cases = append(cases, newCase(kind, Leader, role, nil))
	}
	for node := range p.layout.Servers {
		if sim.NodeID(node) != p.firstLeader && !isListed([]int{node}) {
			cases = append(cases, newCase(kind, Server, sim.NodeID(node).String(), []int{node}))
		}
	}
	return cases
}

// leaderInsideCases repeats the losses of places with the leader in them. A leader that nobody places may be anywhere by the
// time of a fault. That does not matter to a majority. It decides where the only complete copy is, and whether an
// election is needed.
func (p *point) leaderInsideCases(losses []Case) (cases []Case) {
	if p.firstLeader == sim.Nobody || len(p.given.Leader) > 0 || p.countsVoters() {
		return nil
	}
	for _, c := range losses {
		i := slices.IndexFunc(c.Servers, func(node int) bool { return p.dutyOf(node) == "" })
		if i >= 0 && !slices.Contains(c.Servers, int(p.firstLeader)) {
			c.Name += " with the " + p.calm.Declaration().LeadingRole()
			c.Leader = new(c.Servers[i])
			cases = append(cases, c)
		}
	}
	return cases
}

// possibleLeaders returns the usual first leader. If the user has not placed the leader, a replica of each other site follows.
func (p *point) possibleLeaders() []sim.NodeID {
	leaders := []sim.NodeID{p.firstLeader}
	if p.firstLeader == sim.Nobody || len(p.given.Leader) > 0 {
		return leaders
	}
	for _, node := range p.replicas() {
		sharesSite := func(leader sim.NodeID) bool { return p.layout.SiteOf(int(leader)) == p.layout.SiteOf(node) }
		if !slices.ContainsFunc(leaders, sharesSite) {
			leaders = append(leaders, sim.NodeID(node))
		}
	}
	return leaders
}

// tryEachLeader repeats the case without a fault with the leader in each other site, unless it has done so.
func (p *point) tryEachLeader() {
	if len(p.cases) > 1 && p.cases[1].Kind == NoFault {
		return
	}
	for i, node := range p.possibleLeaders()[1:] {
		name := p.calm.Declaration().LeadingRole() + " in " + p.layout.SiteOf(int(node))
		p.cases = slices.Insert(p.cases, 1+i, Case{Name: name, Kind: NoFault, Leader: new(int(node))})
	}
}

// repeatForEachLeader repeats every single fault with the leader in each other site, so that the order of the sites decides no
// goal. With onlyLosses, it leaves out the cuts.
func (p *point) repeatForEachLeader(onlyLosses bool) {
	role := p.calm.Declaration().LeadingRole()
	for _, leader := range p.possibleLeaders()[1:] {
		elsewhere := *p
		elsewhere.firstLeader = leader
		for _, c := range elsewhere.listCases() {
			if c.Kind == NoFault || c.Scope == Several || c.Leader != nil || onlyLosses && c.Kind != Lost {
				continue
			}
			c.Leader = new(int(leader))
			c.isRepeat = true
			if slices.Contains(c.Servers, int(leader)) {
				c.Name += " with the " + role
			} else {
				c.Name += " with the " + role + " in " + p.layout.SiteOf(int(leader))
			}
			isSame := func(other Case) bool { return other.Name == c.Name }
			if !slices.ContainsFunc(p.cases, isSame) {
				p.cases = append(p.cases, c)
			}
		}
	}
}

// areReplicasAlike reports whether it makes no difference which of the other replicas are lost along with any leader. It does
// with quorums by site, or if each key has its own servers.
func (p *point) areReplicasAlike() bool {
	return p.calm.Declaration().LeadingRole() != "" || p.given.FailureDiagram() != ""
}

// maxAtOnce limits the cases with several servers.
const maxAtOnce = 5

// severalCases returns the cases in which two or more voters or replicas are lost, and at least one is left.
func (p *point) severalCases() (cases []Case) {
	if p.system != nil {
		return p.worstLossCases()
	}
	most := maxAtOnce
	switch {
	case p.areReplicasAlike():
	case p.instance.KeyRange != nil: // one pair proves nothing if it survives, but neighbors on a ring usually share a key
		most = 2
	default:
		return nil
	}
	var servers []int
	if p.firstLeader != sim.Nobody {
		servers = append(servers, int(p.firstLeader))
	}
	for node := range p.layout.Servers {
		if p.counts(node) && sim.NodeID(node) != p.firstLeader {
			servers = append(servers, node)
		}
	}
	for count := 2; count < len(servers) && count <= most; count++ {
		cases = append(cases, lostTogether(servers[:count]...))
	}
	if !p.areReplicasAlike() && len(servers) > 3 { // two that are no neighbors share fewer keys
		cases = append(cases, lostTogether(servers[0], servers[2]))
	}
	return cases
}

func lostTogether(servers ...int) Case {
	lost := slices.Sorted(slices.Values(servers))
	names := prose.Strings(lost, func(node int) string { return sim.NodeID(node).String() })
	return newCase(Lost, Several, prose.And(names), lost)
}

// fault returns the fault of a case as YAML.
func (p *point) fault(c Case, seed uint64) string {
	at := amount.Short(p.pace.faultAt(seed))
	kind := "crash"
	if c.Kind == CutOff {
		kind = "partition"
	}
	switch {
	case c.Scope == Leader:
		return fmt.Sprintf("{%s: %s, at: %s}", kind, c.Target, at)
	case c.Scope == Server:
		return fmt.Sprintf("{%s: %d, at: %s}", kind, c.Servers[0], at)
	case c.Scope == Several:
		return fmt.Sprintf("{crash: %s, at: %s}", quotedList(prose.Strings(c.Servers, strconv.Itoa)), at)
	case c.Kind == Lost:
		return fmt.Sprintf("{kind: crash, zone: %s, at: %s}", strconv.Quote(c.Target), at)
	}
	return fmt.Sprintf("{partition: %s, at: %s}", quoted(c.Target), at)
}

// settings returns the overrides that turn the calm scenario into a case, which is watched for some time after its fault.
func (p *point) settings(c Case, seed uint64, watched time.Duration) []string {
	sets := []string{
		"clients.start=" + amount.Short(p.pace.start),
		"duration=" + amount.Short(p.pace.faultAt(seed)+watched+p.pace.patience),
	}
	if p.load != "" && !p.needsUsualLoad(c) {
		sets = append(sets, p.load)
	}
	if c.Leader != nil {
		sets = append(sets, fmt.Sprint("leader=", *c.Leader))
	}
	if c.Kind != NoFault {
		sets = append(sets, "faults=["+p.fault(c, seed)+"]")
	}
	return sets
}
