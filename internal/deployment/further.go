package deployment

import (
	_ "embed"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"lightcone/internal/input/amount"
	"lightcone/internal/input/document"
	"lightcone/internal/setup/faultkind"
	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// This file defines the cases beyond clean, permanent losses: those of further.yaml, and the user's own.

//go:embed further.yaml
var furtherCases []byte

// givenCase is the name of the case that has the scenario's timed faults.
const givenCase = "given"

// A furtherCase is a sequence of faults, with the times of one deployment.
type furtherCase struct {
	name, about string
	faults      []timedFault
	isAsked     bool // a goal covers it, so it gets all seeds and each possible leader
}

// A timedFault is one fault of a case.
type timedFault struct {
	kind string // "" if the fault is in its short form
	keys string // YAML, without the start time

	at, length, period, stagger time.Duration // at counts from the start of the case
	targets                     int           // the number of servers that take turns
}

// listFurtherCases returns the user's case, if there is one, and those of a catalog.
func (p *point) listFurtherCases(catalog []byte) (cases []furtherCase, err error) {
	root, problems := document.Parse("further.yaml", catalog)
	if len(problems) > 0 {
		return nil, problems
	}
	if given := p.usersCase(); given.faults != nil {
		cases = append(cases, given)
	}
	for _, entry := range root.Keys {
		c := furtherCase{name: entry.Name, about: entry.Value.Get("about").Raw}
		for _, fault := range entry.Value.Get("faults").Items {
			c.faults = append(c.faults, p.timedFaultOf(fault, len(p.followersOf(p.replicas()[0]))))
		}
		cases = append(cases, c)
	}
	return cases, nil
}

// usersCase returns the scenario's timed faults. They keep the intervals between them, and begin when the service is at work.
func (p *point) usersCase() furtherCase {
	c := furtherCase{name: givenCase, about: "The timed faults of the scenario, and those of flags such as --crash."}
	first := time.Duration(sim.Never)
	for i, f := range p.given.Faults {
		if written := p.given.Document().Get("faults").Items[i]; isTimed(written) {
			fault := p.timedFaultOf(written, len(f.Nodes))
			first = min(first, fault.at)
			c.faults = append(c.faults, fault)
		}
	}
	for i := range c.faults {
		c.faults[i].at -= first
	}
	return c
}

// isTimed reports whether a fault has a start time, and does not come at random.
func isTimed(fault *document.Value) bool { return fault.Get("at") != nil && fault.Get("up") == nil }

// timedFaultOf reads a fault. targets is the number of its nodes, unless it lists them.
func (p *point) timedFaultOf(written *document.Value, targets int) timedFault {
	f := timedFault{targets: targets}
	if kind := written.Get("kind"); kind != nil {
		f.kind = kind.Raw
	}
	if nodes := written.Get("nodes"); nodes != nil && nodes.Shape == document.Sequence {
		f.targets = len(nodes.Items)
	}
	times := map[string]*time.Duration{"at": &f.at, "for": &f.length, "every": &f.period, "stagger": &f.stagger}
	var keys []string
	for _, key := range written.Keys {
		value := key.Value.Typable()
		if field := times[key.Name]; field != nil {
			*field = p.durationOf(key.Value)
			value = amount.Short(*field)
		}
		if key.Name != "at" {
			keys = append(keys, key.Name+": "+value)
		}
	}
	f.keys = strings.Join(keys, ", ")
	return f
}

// durationOf reads a duration, or a number of the protocol's longest timeouts.
func (p *point) durationOf(v *document.Value) time.Duration {
	if count, err := strconv.ParseFloat(v.Raw, 64); err == nil {
		return time.Duration(count * float64(p.pace.expiry))
	}
	var d document.Duration
	_ = d.Set(v.Clone()) // the scenario has been validated
	return time.Duration(d)
}

// lastChange returns when the last fault of a case has begun or been repaired. A periodic fault counts with its start.
func (c furtherCase) lastChange() (last time.Duration) {
	for _, f := range c.faults {
		end := f.at
		if f.period == 0 {
			end += f.length + time.Duration(max(f.targets-1, 0))*f.stagger
		}
		last = max(last, end)
	}
	return last
}

// period returns the longest period of a case's faults, or 0 if none recurs.
func (c furtherCase) period() (longest time.Duration) {
	for _, f := range c.faults {
		longest = max(longest, f.period)
	}
	return longest
}

// has reports whether the kind of any fault begins with a prefix.
func (c furtherCase) has(prefix string) bool {
	return slices.ContainsFunc(c.faults, func(f timedFault) bool { return strings.HasPrefix(f.kind, prefix) })
}

// losesServers reports whether a case crashes a server for good, or takes its data.
func (c furtherCase) losesServers() bool {
	crashesForGood := func(f timedFault) bool { return faultkind.TakesDown(f.kind) && f.length == 0 }
	return slices.ContainsFunc(c.faults, crashesForGood) || c.replacesDisks()
}

// replacesDisks reports whether a case restarts a server with an empty disk or with a backup.
func (c furtherCase) replacesDisks() bool {
	return slices.ContainsFunc(c.faults, func(f timedFault) bool { return faultkind.ReplacesDisk(f.kind) })
}

// A variant is one way to run a case.
type variant struct {
	leader    sim.NodeID // when the case begins; sim.Nobody if it cannot be chosen
	otherSite int        // the index of $other-site among the sites without the leader
}

// variantsOf returns the ways in which a case is run, so that the order of the sites decides nothing. A case with $other-site
// takes each such site in turn.
func (p *point) variantsOf(c furtherCase) (variants []variant) {
	leaders := p.possibleLeaders()
	if !c.isAsked {
		leaders = leaders[:1]
	}
	otherSites := 1
	namesOtherSite := func(f timedFault) bool { return strings.Contains(f.keys, "$other-site") }
	if c.name != givenCase && slices.ContainsFunc(c.faults, namesOtherSite) {
		otherSites = max(len(p.sites())-1, 1)
	}
	for _, leader := range leaders {
		for site := range otherSites {
			variants = append(variants, variant{leader, site})
		}
	}
	return variants
}

// ask marks the further case of a name as covered by a goal.
func (p *point) ask(name string) {
	for i := range p.further {
		if p.further[i].name == name {
			p.further[i].isAsked = true
		}
	}
}

// replicas returns the servers that can lead, or that hold data if none leads.
func (p *point) replicas() (nodes []int) {
	for node := range p.layout.Servers {
		if p.dutyOf(node) == "" {
			nodes = append(nodes, node)
		}
	}
	return nodes
}

// followersOf returns the first replicas other than the leader. More would only lengthen a rolling restart.
func (p *point) followersOf(leader int) []int {
	const limit = 3
	others := slices.DeleteFunc(p.replicas(), func(node int) bool { return node == leader })
	return others[:min(len(others), limit)]
}

var placeholder = regexp.MustCompile(`"?\$([a-z-]+)"?`)

// faultsOf returns the faults of a case as YAML. If the deployment has no target for one of them, it says what is lacking.
func (p *point) faultsOf(c furtherCase, start time.Duration, leader, otherSite int) (faults []string, lacking string) {
	replace := func(match string) string {
		target, lacks := p.targetNamed(strings.Trim(match, `"$`), leader, otherSite)
		if lacks != "" {
			lacking = lacks
		}
		return target
	}
	for _, f := range c.faults {
		keys := f.keys
		if c.name != givenCase { // a user's text stays as it is
			keys = placeholder.ReplaceAllStringFunc(keys, replace)
		}
		faults = append(faults, fmt.Sprintf("{%s, at: %s}", keys, amount.Short(start+f.at)))
	}
	return faults, lacking
}

// targetNamed returns the YAML for a placeholder of further.yaml, or what the deployment lacks for it.
func (p *point) targetNamed(name string, leader, otherSite int) (target, lacking string) {
	followers := prose.Strings(p.followersOf(leader), strconv.Itoa)
	site := p.layout.SiteOf(leader)
	otherSites := slices.DeleteFunc(p.sites(), func(other string) bool { return other == site })
	switch {
	case name == "leader":
		return strconv.Itoa(leader), ""
	case strings.HasPrefix(name, "follower") && len(followers) == 0:
		return "", "a second replica"
	case name == "follower":
		return followers[0], ""
	case name == "followers":
		return quotedList(followers), ""
	case strings.HasSuffix(name, "-site") && len(otherSites) == 0:
		return "", "servers in two sites"
	case name == "leader-site":
		return quoted(site), ""
	case name == "other-site":
		return quoted(otherSites[otherSite]), ""
	}
	panic("deployment: further.yaml has the unknown target $" + name)
}
