package list

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lightcone/cmd/internal/cli"
	"lightcone/cmd/internal/commands/list/describe"
	"lightcone/experiments/scenario"
	"lightcone/internal/studies/topics"
	"lightcone/internal/text/prose"
)

// listIndex prints the names of the protocols and studies, and what else list can show.
func (c *command) listIndex(byTopic map[string][]topics.Item) {
	names := func(topic string) (list []string) {
		for _, item := range byTopic[topic] {
			list = append(list, item.Name)
		}
		return list
	}
	var stores, textbook, others []string
	for _, p := range c.Catalog.Protocols() {
		_, isClassic := c.Catalog.Study(p.Name)
		_, hasSection := p.Params().(scenario.System)
		switch {
		case p.Serves && !hasSection:
			stores = append(stores, p.Name)
		case isClassic:
			textbook = append(textbook, p.Name)
		default:
			others = append(others, p.Name)
		}
	}
	fmt.Fprintf(c.Out, "Run a protocol by its name, as in %[1]s run raft --crash leader. %[1]s list NAME describes one.\n", c.Name)
	fmt.Fprintln(c.Out, "\nKey-value stores, which take clients:")
	c.printNames(stores)
	fmt.Fprintln(c.Out, "\nModels of real systems:")
	c.printNames(names("systems"))
	fmt.Fprintln(c.Out, "\nClocks, failure detectors and other protocols:")
	c.printNames(others)
	fmt.Fprintln(c.Out, "\nTextbook algorithms:")
	c.printNames(textbook)
	fmt.Fprintf(c.Out, "\nStudies (run or sweep one by name; %s show NAME prints its scenario to copy):\n", c.Name)
	c.printNames(names("studies"))
	fmt.Fprintf(c.Out, "\nTopics (%s list TOPIC):\n", c.Name)
	var rows cli.Table
	rows.Row("protocols", "each protocol in one line")
	rows.Row("studies", "the question that each study answers")
	rows.Row("classics", "scenarios for the textbook algorithms")
	rows.Row("systems", "the models of real systems")
	rows.Row("keys [SECTION]", "the keys of a scenario, or of a section such as clients, vary or network.timing")
	rows.Row("models", "the settings of networks, timing models, clocks and disks")
	rows.Row("faults", "the kinds of fault, with examples")
	rows.Row("distributions", "for latencies, drift, and times between faults")
	rows.Row("metrics", "what a run measures")
	rows.Row("checks", "invariants, liveness properties and consistency models")
	rows.Row("bugs", "the bugs that params.bug can plant")
	c.PrintTable(rows)
}

// printNames prints names as an indented paragraph.
func (c *command) printNames(names []string) {
	c.PrintTable(cli.Table{Rows: [][]string{{strings.Join(names, ", ")}}})
}

// listKeys prints the keys of a section, and how to see those of its own sections.
func (c *command) listKeys(section string, keys []describe.Key) {
	var rows cli.Table
	nested := ""
	for _, k := range keys {
		name := k.Name
		if k.HasKeys {
			name += ".*"
			nested = cmp.Or(nested, strings.TrimPrefix(section+"."+k.Name, "."))
		}
		rows.Row(name, cmp.Or(keyMeaning(k), "-"))
	}
	c.PrintTable(rows)
	if nested != "" {
		fmt.Fprintf(c.Out, "For the keys under one marked .*, name it: %s list keys %s\n", c.Name, nested)
	}
}

// keyMeaning returns a key's description, followed by its values if they are few and the description omits any.
func keyMeaning(k describe.Key) string {
	const maxChoices = 12
	omitted := slices.ContainsFunc(k.Choices, func(choice string) bool { return !strings.Contains(k.About, choice) })
	if !omitted || len(k.Choices) > maxChoices {
		return k.About
	}
	return k.About + " (" + strings.Join(k.Choices, ", ") + ")"
}

// listProtocol prints all that a scenario can say about a protocol.
func (c *command) listProtocol(p describe.Protocol) {
	fmt.Fprintln(c.Out, c.Wrapped(p.Name+": "+p.About))
	name := p.Name
	if _, isTaken := c.Catalog.Study(name); isTaken {
		name = "--protocol " + name
	}
	fmt.Fprintf(c.Out, "\nIts starter, which %[1]s run %[2]s runs (%[1]s list keys shows what else a scenario can have):\n", c.Name, name)
	for line := range strings.Lines(p.Scenario) {
		fmt.Fprint(c.Out, "  ", line)
	}
	if len(p.FiveReplicas) > 0 {
		fmt.Fprintln(c.Out, c.Wrapped("For five copies of the data, use --nodes '5 replicas', which sets "+prose.And(p.FiveReplicas)+"."))
	}
	var params, checks, bugs cli.Table
	for _, k := range p.Params {
		params.Row(k.Name, k.DefaultText(), cmp.Or(keyMeaning(k), "-"))
	}
	for _, check := range p.Checks {
		checks.Row(cmp.Or(check.Label, check.Name), cmp.Or(check.About, "-"))
	}
	for _, bug := range p.Bugs {
		bugs.Row(bug.Name, cmp.Or(bug.About, "-"))
	}
	c.printSection("Parameters under "+p.Section+", with their defaults", params)
	c.printSection("Checks", checks)
	c.printMetricsOf(p)
	c.printSection("Planted bugs (params.bug)", bugs)
	if p.MaxNodes > 0 {
		fmt.Fprintln(c.Out, "\nLargest number of nodes:", p.MaxNodes)
	}
	if len(p.Roles) > 0 {
		fmt.Fprintln(c.Out, "\nRoles that a fault can name as its node:", strings.Join(p.Roles, ", "))
	}
	if len(p.Operations) > 0 {
		fmt.Fprintln(c.Out, "Operations of the fault ask:", strings.Join(p.Operations, ", "))
	}
}

// listSystem prints the model of a real system, and its gaps.
func (c *command) listSystem(s describe.System) {
	fmt.Fprintln(c.Out, c.Wrapped(s.Name+": "+s.About))
	fmt.Fprintln(c.Out, c.Wrapped(s.Caveat))
	fmt.Fprintf(c.Out, "\nIt runs the protocol %[2]s (%[1]s list %[2]s describes the parameters):\n", c.Name, s.Protocol)
	var params, names, gaps cli.Table
	for _, setting := range s.Settings {
		params.Row(setting.Name, setting.Value)
	}
	c.PrintTable(params)
	for _, alias := range s.Aliases {
		names.Row(alias.Name, alias.Meaning)
	}
	c.printSection("Its own names, for --set, --vary and faults", names)
	for _, gap := range s.NotModeled {
		gaps.Row(gap.Scope, gap.Why)
	}
	c.printSection("Not modeled", gaps)
	fmt.Fprintf(c.Out, "\nIt decides goals on %s.\n", s.Decides)
	fmt.Fprintf(c.Out, "\n%s show %s prints its scenario, with the sources and the features that are left out.\n", c.Name, s.Name)
}

// printMetricsOf describes a protocol's own metrics, and only names the many that all services share.
func (c *command) printMetricsOf(p describe.Protocol) {
	var own cli.Table
	var shared, clocks, processor []string
	for _, m := range p.Metrics {
		switch m.Group {
		case topics.ClientMetrics, topics.AvailabilityMetrics:
			shared = append(shared, m.ID)
		case topics.ClockMetrics:
			clocks = append(clocks, m.ID)
		case topics.ProcessorMetrics:
			processor = append(processor, m.ID)
		default:
			own.Row(m.ID, cmp.Or(m.About, "-"))
		}
	}
	c.printSection("Metrics", own)
	if len(shared) > 0 {
		fmt.Fprintf(c.Out, "\nMetrics from the sections clients and availability (%s list metrics describes them):\n", c.Name)
		c.printNames(shared)
	}
	fmt.Fprintln(c.Out, "\nMetrics from the section clocks:")
	c.printNames(clocks)
	if len(processor) > 0 {
		fmt.Fprintln(c.Out, "\nMetrics from the section processor:")
		c.printNames(processor)
	}
}

func (c *command) printSection(heading string, rows cli.Table) {
	if len(rows.Rows) > 0 {
		fmt.Fprintf(c.Out, "\n%s:\n", heading)
		c.PrintTable(rows)
	}
}
