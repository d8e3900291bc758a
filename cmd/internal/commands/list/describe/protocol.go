package describe

import (
	"slices"
	"strings"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/studies/topics"
	"lightcone/internal/sweep/runs"
	"lightcone/protocols/declare"
)

// Protocol is all that a scenario can say about a protocol.
type Protocol struct {
	Name       string        `json:"name"`
	About      string        `json:"about"`
	Section    string        `json:"section"` // the section of a scenario that holds Params
	Params     []Key         `json:"params"`
	MaxNodes   int           `json:"max_nodes,omitempty"`
	Roles      []string      `json:"roles,omitempty"`
	Operations []string      `json:"operations,omitempty"`
	Checks     []topics.Item `json:"checks"`
	Metrics    []topics.Item `json:"metrics"`
	Bugs       []topics.Item `json:"bugs"`
	Scenario   string        `json:"scenario"` // its starter, as YAML

	// FiveReplicas holds the settings that "nodes: 5 replicas" stands for. It is nil if "nodes: 5" means the same.
	FiveReplicas []string `json:"-"`
}

// hasSection reports whether a protocol has a section of its own in place of params.
func hasSection(p declare.Protocol) bool {
	_, ok := p.Params().(scenario.System)
	return ok
}

// ProtocolOf describes a protocol of the catalog, with its default parameters.
func ProtocolOf(c *scenario.Catalog, p declare.Protocol) Protocol {
	all := map[string][]topics.Item{}
	for _, t := range topics.Of(c) {
		all[t.Name] = t.Items
	}
	d := Protocol{Name: p.Name, About: p.About, MaxNodes: p.MaxNodes, Roles: p.Roles, Operations: p.Operations}
	d.Checks = itemsOf(p, all["checks"])
	d.Bugs = itemsOf(p, all["bugs"])
	d.Scenario, _ = c.Starter(p.Name) // running the starter reports a mistake in it
	if replicas := p.Starter.Replicas; replicas != nil && !slices.Equal(replicas(5), []string{"nodes=5"}) {
		d.FiveReplicas = replicas(5)
	}
	if hasSection(p) {
		d.Section = p.Name
		d.Params, _ = Keys(c, p.Name) // the section exists
		d.Metrics = documentedMetrics(p, all["metrics"])
		return d
	}
	schema := c.Describe()
	d.Section = "params"
	d.Params = keysOf(schema, schema.Definitions["params-of-"+p.Name])

	plan := starterPlan(c, d.Scenario)
	var instance declare.Instance
	if plan != nil {
		instance = plan.Instance
	}
	for _, check := range all["checks"] {
		promised := slices.Contains(instance.Promises, check.Name)
		progress := check.Name == scenario.CheckProgress && instance.Progress != nil && instance.Serving != nil
		if (promised || progress) && !hasItem(d.Checks, check.Name) {
			d.Checks = append(d.Checks, check)
		}
	}
	d.Metrics = documentedMetrics(p, all["metrics"])
	for _, m := range reportedMetrics(plan, all["metrics"]) {
		if !hasItem(d.Metrics, m.Name) {
			d.Metrics = append(d.Metrics, m)
		}
	}
	return d
}

func hasItem(list []topics.Item, name string) bool {
	return slices.ContainsFunc(list, func(i topics.Item) bool { return i.Name == name })
}

// itemsOf selects a protocol's checks or bugs, whose descriptions begin with its name.
func itemsOf(p declare.Protocol, all []topics.Item) []topics.Item {
	own := []topics.Item{}
	for _, item := range all {
		if about, ok := strings.CutPrefix(item.About, p.Name+": "); ok {
			item.About = about
			own = append(own, item)
		}
	}
	return own
}

// starterPlan returns a brief run of a starter that measures all that it can. It returns nil if the starter cannot run, as
// when a parameter has no usable default.
func starterPlan(c *scenario.Catalog, text string) *scenario.Plan {
	const brief = "limits.events=20000"
	for _, sets := range [][]string{{brief, "availability={}"}, {brief}} { // only a service has an availability
		s, err := c.Read("scenario.yaml", []byte(text), sets...)
		if err != nil {
			continue
		}
		plan, err := s.Plan(1)
		if err == nil && (len(sets) == 1 || plan.Instance.Serving != nil || plan.Instance.ServesAt != nil) {
			return plan
		}
	}
	return nil
}

// documentedMetrics returns the metrics that the reference lists under the protocol, and those of clocks and processors.
// A run reports some of them only with faults, or in some modes.
func documentedMetrics(p declare.Protocol, all []topics.Item) []topics.Item {
	own := []topics.Item{}
	for _, m := range all {
		shared := m.Group == topics.ClockMetrics || m.Group == topics.ProcessorMetrics && !hasSection(p)
		if shared || slices.Contains(strings.Split(strings.ToLower(m.Group), ", "), p.Name) {
			own = append(own, m)
		}
	}
	return own
}

// reportedMetrics executes a plan and returns its metrics, since a protocol does not declare them. plan may be nil.
func reportedMetrics(plan *scenario.Plan, documented []topics.Item) []topics.Item {
	if plan == nil {
		return nil
	}
	o, err := plan.Execute(scenario.Execution{Lean: true})
	if err != nil {
		return nil
	}
	var list []topics.Item
	ids := result.MetricIDs(o.Measures)
	for _, m := range o.Measures {
		item := topics.Item{Name: m.Name, ID: ids[m.Name], Unit: m.Unit, About: runs.MetricLabel(m.Name)}
		if i := slices.IndexFunc(documented, func(d topics.Item) bool { return d.Name == m.Name }); i >= 0 {
			item = documented[i]
		}
		list = append(list, item)
	}
	return list
}
