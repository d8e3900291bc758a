package command

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lightcone/cmd/internal/describe"
	"lightcone/experiments/scenario"
	"lightcone/experiments/topics"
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
	for _, p := range c.catalog.Protocols() {
		_, isClassic := c.catalog.Study(p.Name)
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
	fmt.Fprintf(c.out, "Run a protocol by its name, as in %[1]s run raft --crash leader. %[1]s list NAME describes one.\n", c.name)
	fmt.Fprintln(c.out, "\nKey-value stores, which take clients:")
	c.printNames(stores)
	fmt.Fprintln(c.out, "\nClocks, failure detectors and other protocols:")
	c.printNames(others)
	fmt.Fprintln(c.out, "\nTextbook algorithms:")
	c.printNames(textbook)
	fmt.Fprintf(c.out, "\nStudies (run or sweep one by name; %s show NAME prints its scenario to copy):\n", c.name)
	c.printNames(names("studies"))
	fmt.Fprintf(c.out, "\nTopics (%s list TOPIC):\n", c.name)
	var rows table
	rows.row("protocols", "each protocol in one line")
	rows.row("studies", "the question that each study answers")
	rows.row("classics", "scenarios for the textbook algorithms")
	rows.row("keys [SECTION]", "the keys of a scenario, or of a section such as clients, vary or network.timing")
	rows.row("models", "the settings of networks, timing models, clocks and disks")
	rows.row("faults", "the kinds of fault, with examples")
	rows.row("distributions", "for latencies, drift, and times between faults")
	rows.row("metrics", "what a run measures")
	rows.row("checks", "invariants, liveness properties and consistency models")
	rows.row("bugs", "the bugs that params.bug can plant")
	rows.print(c.out)
}

// printNames prints names as an indented paragraph.
func (c *command) printNames(names []string) {
	fmt.Fprintln(c.out, "  "+wrapped(strings.Join(names, ", ")))
}

// listKeys prints the keys of a section, and how to see those of its own sections.
func (c *command) listKeys(section string, keys []describe.Key) {
	var rows table
	nested := ""
	for _, k := range keys {
		name := k.Name
		if k.HasKeys {
			name += ".*"
			nested = cmp.Or(nested, strings.TrimPrefix(section+"."+k.Name, "."))
		}
		rows.wrappedRow(keyMeaning(k), name)
	}
	rows.print(c.out)
	if nested != "" {
		fmt.Fprintf(c.out, "For the keys under one marked .*, name it: %s list keys %s\n", c.name, nested)
	}
}

// keyMeaning returns a key's description, followed by its values if they are few and the description omits any.
func keyMeaning(k describe.Key) string {
	const mostChoices = 12
	omitted := slices.ContainsFunc(k.Choices, func(choice string) bool { return !strings.Contains(k.About, choice) })
	if !omitted || len(k.Choices) > mostChoices {
		return k.About
	}
	return k.About + " (" + strings.Join(k.Choices, ", ") + ")"
}

// wrappedRow adds a row of cells followed by a text, which continues in further rows if it is long.
func (t *table) wrappedRow(text string, cells ...string) {
	const textWidth = 85
	lines := prose.Wrap(cmp.Or(text, "-"), "", prose.AtMost(textWidth))
	for _, line := range lines {
		t.row(append(slices.Clip(cells), line)...)
		cells = make([]string, len(cells))
	}
}

// listProtocol prints all that a scenario can say about a protocol.
func (c *command) listProtocol(p describe.Protocol) {
	fmt.Fprintln(c.out, wrapped(p.Name+": "+p.About))
	name := p.Name
	if _, isTaken := c.catalog.Study(name); isTaken {
		name = "--protocol " + name
	}
	fmt.Fprintf(c.out, "\nIts starter, which %[1]s run %[2]s runs (%[1]s list keys shows what else a scenario can have):\n", c.name, name)
	for line := range strings.Lines(p.Scenario) {
		fmt.Fprint(c.out, "  ", line)
	}
	if len(p.FiveReplicas) > 0 {
		fmt.Fprintln(c.out, wrapped("For five copies of the data, use --nodes '5 replicas', which sets "+prose.And(p.FiveReplicas)+"."))
	}
	var params, checks, bugs table
	for _, k := range p.Params {
		params.wrappedRow(keyMeaning(k), k.Name, k.DefaultText())
	}
	for _, check := range p.Checks {
		checks.wrappedRow(check.About, cmp.Or(check.Label, check.Name))
	}
	for _, bug := range p.Bugs {
		bugs.wrappedRow(bug.About, bug.Name)
	}
	c.printSection("Parameters under "+p.Section+", with their defaults", params)
	c.printSection("Checks", checks)
	c.printMetricsOf(p)
	c.printSection("Planted bugs (params.bug)", bugs)
	if p.MaxNodes > 0 {
		fmt.Fprintln(c.out, "\nLargest number of nodes:", p.MaxNodes)
	}
	if len(p.Roles) > 0 {
		fmt.Fprintln(c.out, "\nRoles that a fault can name as its node:", strings.Join(p.Roles, ", "))
	}
	if len(p.Operations) > 0 {
		fmt.Fprintln(c.out, "Operations of the fault ask:", strings.Join(p.Operations, ", "))
	}
}

// printMetricsOf describes a protocol's own metrics, and only names the many that all services share.
func (c *command) printMetricsOf(p describe.Protocol) {
	var own table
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
			own.wrappedRow(m.About, m.ID)
		}
	}
	c.printSection("Metrics", own)
	if len(shared) > 0 {
		fmt.Fprintf(c.out, "\nMetrics from the sections clients and availability (%s list metrics describes them):\n", c.name)
		c.printNames(shared)
	}
	fmt.Fprintln(c.out, "\nMetrics from the section clocks:")
	c.printNames(clocks)
	if len(processor) > 0 {
		fmt.Fprintln(c.out, "\nMetrics from the section processor:")
		c.printNames(processor)
	}
}

func (c *command) printSection(heading string, rows table) {
	if len(rows.rows) > 0 {
		fmt.Fprintf(c.out, "\n%s:\n", heading)
		rows.print(c.out)
	}
}
