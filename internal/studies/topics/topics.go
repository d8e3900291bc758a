package topics

import (
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/studies/realsystems"
	"lightcone/internal/sweep/runs"
	"lightcone/models/dist"
	"lightcone/models/fault"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/check"
)

// Topic is a list of things of one kind that a scenario can refer to.
type Topic struct {
	Name  string
	Items []Item
}

// Names returns the names of the topics that Of returns, in order. Unlike Of, it reads no scenarios.
func Names() []string {
	return []string{"protocols", "models", "studies", "checks", "bugs", "classics", "systems", "faults", "distributions", "metrics"}
}

// Of returns all topics of a catalog, in the order of Names.
func Of(c *scenario.Catalog) []Topic {
	var names, claims, bugs []Item
	for _, e := range c.Protocols() {
		names = append(names, item(e.Name, e.About))
		claims = append(claims, claimsOf(e)...)
		for _, b := range e.Bugs {
			bugs = append(bugs, item(b.Name, e.Name+": "+b.About))
		}
	}
	var studies []Item
	for _, s := range c.Studies() {
		studies = append(studies, item(s.Name(), s.About()))
	}
	var classics, systems []Item
	for _, s := range c.Unlisted() {
		if _, isSystem := s.(realsystems.System); isSystem {
			systems = append(systems, item(s.Name(), s.About()))
		} else {
			classics = append(classics, item(s.Name(), s.About()))
		}
	}
	checks := []Item{
		item(scenario.CheckTiming, "the network obeyed its timing model"),
		item(scenario.CheckRecord, scenario.RecordAbout).labeled("trace integrity"),
		item(scenario.CheckProgress, "the service resumes within a time limit once enough nodes are up and connected"),
	}
	for _, k := range check.All() {
		checks = append(checks, item(k.Name, "client history: "+k.About))
	}
	checks = append(checks, claims...)
	for i, k := range checks {
		checks[i] = k.labeled(runs.CheckLabel(k.Name))
	}
	var all []Topic
	for i, list := range [][]Item{names, models(c), studies, checks, bugs, classics, systems, items(faultItems), items(distributionItems), metricItems()} {
		all = append(all, Topic{Names()[i], list})
	}
	return all
}

// propertyKinds names each mode of a property.
var propertyKinds = map[sim.Mode]string{sim.Always: "invariant", sim.Eventually: "liveness property", sim.Sometimes: "coverage property"}

// claimsOf returns the properties of a protocol, with its default parameters.
func claimsOf(e declare.Protocol) []Item {
	instance, err := e.Build(e.Params(), 3)
	for nodes := 4; err != nil && nodes < 8; nodes++ {
		instance, err = e.Build(e.Params(), nodes)
	}
	if err != nil {
		return nil
	}
	var items []Item
	if system, ok := e.Params().(scenario.System); ok {
		for _, name := range system.Checks() {
			items = append(items, item(name, e.Name+": "+propertyKinds[sim.Always]))
		}
	}
	for _, p := range instance.Properties {
		kind := propertyKinds[p.Mode]
		if declare.IsOutside(p.Name) {
			kind = "assumption"
		}
		items = append(items, item(p.Name, e.Name+": "+kind))
	}
	return items
}

// models returns the keys of the network, clock, disk, processor and fault models, with descriptions from the schema.
func models(c *scenario.Catalog) []Item {
	var items []Item
	defs := c.Describe().Definitions
	for _, part := range []struct{ key, def string }{{"network", "Network"}, {"network.timing", "Timing"}, {"clocks", "Clocks"}, {"disk", "Disk"}, {"processor", "Processor"}} {
		for pair := defs[part.def].Properties.Oldest(); pair != nil; pair = pair.Next() {
			items = append(items, item(part.key+"."+pair.Key, pair.Value.Description))
		}
	}
	for _, f := range fault.Forms() {
		items = append(items, item("faults: "+f.Name, "with "+strings.Join(f.Takes, ", ")))
	}
	return append(items, item("distributions", strings.Join(dist.Names(), ", ")))
}
