package services

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	model "lightcone/internal/services/model"
	"lightcone/models/dist"
	"lightcone/models/fault"
)

// Compose implements scenario.System.
func (x *section) Compose(s *scenario.Scenario, given document.Problems) document.Problems {
	c := &composer{x, s, given}
	if s.Clients != nil && s.Clients.Count == 0 {
		s.Clients.Count = 1
	}
	x.system.Users, x.system.Refusal, x.system.Bug = usersOf(s.Clients), x.refusal(&s.Network), x.Bug
	x.system.ErrorFaults = slices.ContainsFunc(s.Faults, func(f scenario.Fault) bool { return f.Kind == fault.Errors.String() })
	c.surroundings()
	for _, w := range x.system.Wrongs() {
		c.wrong(w)
	}
	c.idleAdditions()
	for i, surge := range x.system.Users.Surges {
		if end := time.Duration(s.Duration); end > 0 && surge.At > end {
			c.bad(fmt.Sprintf("$.clients.surges[%d].at", i), "", fmt.Sprint("at most the scenario's duration, ", end))
		}
	}
	x.sound, _ = model.New(x.system) // any errors were reported above
	c.layOut()
	c.regions()
	c.domains()
	for i := range s.Faults {
		c.fault(&s.Faults[i], document.Element("$.faults", i))
	}
	return c.problems
}

// refusal returns how long a caller takes to learn that an instance has crashed: one round trip, unless the parameters
// override it.
func (x *section) refusal(n *scenario.Network) time.Duration {
	switch {
	case x.Refusal > 0 || n.Matrix != "":
		return time.Duration(x.Refusal)
	case n.Latency == nil || n.Latency.Dist == nil:
		return 2 * time.Millisecond
	}
	if trip := 2 * dist.Mean(n.Latency.Dist); trip < float64(model.MaxTime) {
		return time.Duration(trip)
	}
	return 0 // the distribution has no mean
}

// layOut numbers the nodes. A service with an invalid number of instances gets one, so that the rest can still be
// checked.
func (c *composer) layOut() {
	bounded, room := model.System{Services: slices.Clone(c.system.Services)}, model.MaxNodes
	for i := range bounded.Services {
		s := &bounded.Services[i]
		if s.Most() < 1 || s.Most() > room {
			*s = model.Service{}
		}
		room -= s.Most()
	}
	c.places = bounded.Places()
	c.s.Nodes, c.s.Regions = len(c.places), nil
	c.users = min(c.s.Population()-c.s.Nodes, model.MaxNodes)
}

// regions assigns each node to a region of the network's latency matrix, if the scenario has one.
func (c *composer) regions() {
	if c.s.Network.Matrix == "" {
		return
	}
	placed := true
	for i := range c.services {
		if len(c.services[i].Zones) == 0 {
			v, path := c.at(i, "zones")
			c.add(v, path, "nothing", "the regions of the matrix that the instances are in")
			placed = false
		}
	}
	if !placed {
		return
	}
	for _, p := range c.places {
		c.s.Regions = append(c.s.Regions, c.zone(p))
	}
	if u := c.s.Clients; u != nil && u.Regions == nil && len(c.services) > 0 {
		u.Regions = c.services[max(0, c.number(c.system.AllEntries()[0].To))].Zones
	}
}

// domains places each node in the failure domains that its zone names. Controllers and services without zones belong to
// no domain.
func (c *composer) domains() {
	d := c.s.Domains
	if d == nil {
		return
	}
	for _, way := range []string{"places", "spread", "groups"} {
		c.refuse("domains."+way, "only levels: the zones of the services are the places")
	}
	if len(c.zones()) == 0 {
		c.bad("$.domains", "domains without zones", "services with zones, such as zones: [a, b]")
	}
	d.Places = slices.Repeat([]string{fault.Nowhere}, len(c.places))
	for node, p := range c.places {
		zone := c.zone(p)
		if zone == "" || p.Instance == model.Warden {
			continue
		}
		if names := strings.Split(zone, "/"); len(d.Levels) > 0 && len(names) != len(d.Levels) || slices.Contains(names, "") {
			v, path := c.RegionAt(node)
			c.add(v, path, "", fmt.Sprint("one name per level of domains, separated by /; the number of levels is ", len(d.Levels)))
		}
		d.Places[node] = placeSigns.Replace(url.QueryEscape(zone))
	}
}

// placeSigns finishes converting a URL-escaped zone name to a failure domain path. The path must be a single word in a
// fault plan, while a zone name can be any text.
var placeSigns = strings.NewReplacer("%2F", "/", "~", "%7E")
