package describe

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/experiments/result"
	"lightcone/experiments/runs"
	"lightcone/experiments/scenario"
	"lightcone/experiments/topics"
	"lightcone/protocols/declare"
)

// Protocol is all that a scenario can say about a protocol.
type Protocol struct {
	Name       string        `json:"name"`
	About      string        `json:"about"`
	Section    string        `json:"section"` // the section of a scenario that holds Params
	Params     []Key         `json:"params"`
	Roles      []string      `json:"roles,omitempty"`
	Operations []string      `json:"operations,omitempty"`
	Checks     []topics.Item `json:"checks"`
	Metrics    []topics.Item `json:"metrics"`
	Bugs       []topics.Item `json:"bugs"`
	Scenario   string        `json:"scenario"` // a minimal scenario, as YAML
}

// sectionScenarios holds a minimal scenario for each section that replaces a protocol.
var sectionScenarios = map[string]string{
	"services": `services:
  api: {time: 2ms, calls: [{to: db, timeout: 50ms}]}
  db: {time: 5ms}
clients: {timeout: 100ms, workload: {loop: open, rate: 50/s}}
duration: 5s
`,
	"programs":  "programs:\n  server: {package: ./server, nodes: [a, b, c]}\nduration: 10s\n",
	"maelstrom": "maelstrom: {workload: echo, bin: ./node.py}\nnodes: 1\nduration: 10s\n",
}

// ProtocolOf describes a protocol of the catalog, with its default parameters.
func ProtocolOf(c *scenario.Catalog, p declare.Protocol) Protocol {
	all := map[string][]topics.Item{}
	for _, t := range topics.Of(c) {
		all[t.Name] = t.Items
	}
	d := Protocol{Name: p.Name, About: p.About, Roles: p.Roles, Operations: p.Operations}
	d.Checks = itemsOf(p, all["checks"])
	d.Bugs = itemsOf(p, all["bugs"])
	if text, isSection := sectionScenarios[p.Name]; isSection {
		d.Section = p.Name
		d.Params, _ = Keys(c, p.Name) // the section exists
		d.Scenario = text
		d.Metrics = documentedMetrics(p, all["metrics"])
		return d
	}
	schema := c.Describe()
	d.Section = "params"
	d.Params = keysOf(schema, schema.Definitions["params-of-"+p.Name])

	instance, nodes := smallInstance(p)
	d.Scenario = minimalScenario(p, instance, nodes)
	for _, check := range all["checks"] {
		promised := slices.Contains(instance.Promises, check.Name)
		progress := check.Name == scenario.CheckProgress && instance.Progress != nil && instance.Serving != nil
		if (promised || progress) && !hasItem(d.Checks, check.Name) {
			d.Checks = append(d.Checks, check)
		}
	}
	d.Metrics = documentedMetrics(p, all["metrics"])
	for _, m := range reportedMetrics(c, d.Scenario, all["metrics"]) {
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

// smallInstance builds a protocol with the first of the usual sizes that it accepts.
func smallInstance(p declare.Protocol) (declare.Instance, int) {
	sizes := []int{3, 4, 5, 2, 1, 6, 7}
	for _, nodes := range sizes {
		if instance, err := p.Build(p.Params(), nodes); err == nil {
			return instance, nodes
		}
	}
	return declare.Instance{}, sizes[0]
}

func minimalScenario(p declare.Protocol, instance declare.Instance, nodes int) string {
	text := fmt.Sprintf("protocol: %s\nnodes: %d\nduration: 5s\n", p.Name, nodes)
	if p.Serves {
		text += "clients: {count: 1, timeout: 100ms, sticky: true, retry: {policy: fixed, base: 10ms}, workload: {think: 10ms}}\n"
	}
	if instance.Serving != nil || instance.ServesAt != nil {
		text += "availability: {}\n"
	}
	return text
}

// documentedMetrics returns the metrics that the reference lists under the protocol, and those of clocks and processors.
// A run reports some of them only with faults, or in some modes.
func documentedMetrics(p declare.Protocol, all []topics.Item) []topics.Item {
	own := []topics.Item{}
	for _, m := range all {
		_, isSection := sectionScenarios[p.Name]
		shared := m.Group == topics.ClockMetrics || m.Group == topics.ProcessorMetrics && !isSection
		if shared || slices.Contains(strings.Split(strings.ToLower(m.Group), ", "), p.Name) {
			own = append(own, m)
		}
	}
	return own
}

// reportedMetrics runs a scenario briefly and returns its metrics, since a protocol does not declare them. It returns none
// if the scenario cannot run, as when a parameter has no usable default.
func reportedMetrics(c *scenario.Catalog, text string, documented []topics.Item) []topics.Item {
	s, err := c.Read("scenario.yaml", []byte(text), "limits.events=20000")
	if err != nil {
		return nil
	}
	plan, err := s.Plan(1)
	if err != nil {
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
