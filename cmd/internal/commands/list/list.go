package list

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
	"lightcone/cmd/internal/commands/list/describe"
	"lightcone/experiments/result"
	"lightcone/internal/input/document"
	"lightcone/internal/studies/topics"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/text/prose"
	"lightcone/protocols/declare"
)

// keysTopic is the topic that takes a section of a scenario as a second argument.
const keysTopic = "keys"

// Command returns the command list.
func Command(env *cli.Env) *cobra.Command {
	c := &command{env}
	names := append(topics.Names(), keysTopic)
	for _, p := range c.Catalog.Protocols() {
		names = append(names, p.Name)
	}
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "list [TOPIC | PROTOCOL | SYSTEM | keys [SECTION]]",
		Short: "List protocols and their parameters, studies, scenario keys, faults, metrics and more",
		Long: `Without an argument, print an index. For a PROTOCOL, print its starter scenario, its parameters with their defaults, and its
checks, metrics and planted bugs. For a real SYSTEM, print its model, its own names, and what it does not model. With keys,
print the keys of a scenario or of one of its sections.

The topics are ` + prose.And(topics.Names()) + ".",
		ValidArgs: names,
		Args: func(cmd *cobra.Command, args []string) error {
			switch {
			case len(args) > 2 || len(args) == 2 && args[0] != keysTopic:
				return cli.Usage(cmd, fmt.Errorf("lightcone: list has %d arguments, want a topic, a protocol, a system, or keys and a section", len(args)))
			case len(args) > 0 && !slices.Contains(names, args[0]):
				systems := describe.SystemNames(c.Catalog) // it reads every scenario, so the other commands must not wait for it
				if slices.Contains(systems, args[0]) {
					return nil
				}
				if _, _, err := c.Catalog.Open(args[0]); err == nil {
					return fmt.Errorf("lightcone: %s is a scenario, which list does not take; try: %s", args[0], c.CommandOn("show", args[0]))
				}
				return cli.Usage(cmd, fmt.Errorf("lightcone: the topic is %q, want %s", args[0], document.OneOf(args[0], slices.Concat(names, systems))))
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			data, printText, err := c.listing(args)
			if err != nil {
				return cli.Usage(cmd, fmt.Errorf("lightcone: %w", err))
			}
			if asJSON {
				_, err = c.Out.Write(result.Indented(data))
				return err
			}
			printText()
			return nil
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON: an array of entries for a topic, an object for a protocol or a system, or by default an object with one array per topic")
	return cmd
}

// listing returns what the arguments of list ask for, as data for JSON and as a function that prints it.
func (c *command) listing(args []string) (data any, printText func(), err error) {
	byTopic := map[string][]topics.Item{}
	for _, t := range topics.Of(c.Catalog) {
		byTopic[t.Name] = append([]topics.Item{}, t.Items...)
	}
	if len(args) == 0 {
		return byTopic, func() { c.listIndex(byTopic) }, nil
	}
	name := args[0]
	if items, ok := byTopic[name]; ok {
		return items, func() { c.topic(name, items) }, nil
	}
	if name == keysTopic {
		section := strings.Join(args[1:], "")
		keys, err := describe.Keys(c.Catalog, section)
		return keys, func() { c.listKeys(section, keys) }, err
	}
	all := c.Catalog.Protocols()
	i := slices.IndexFunc(all, func(p declare.Protocol) bool { return p.Name == name })
	if i < 0 {
		system, err := describe.SystemOf(c.Catalog, name)
		return system, func() { c.listSystem(system) }, err
	}
	p := describe.ProtocolOf(c.Catalog, all[i])
	return p, func() { c.listProtocol(p) }, nil
}

// topic prints the entries of a topic with their descriptions and examples.
func (c *command) topic(name string, items []topics.Item) {
	fmt.Fprintln(c.Out, name)
	if len(items) > 0 && items[0].ID != "" {
		c.metrics(items)
		return
	}
	var rows cli.Table
	for _, item := range items {
		rows.Row(cmp.Or(item.Label, item.Name), item.About)
		if item.Example != "" {
			rows.Row("", "  "+item.Example)
		}
	}
	c.PrintTable(rows)
}

// metrics prints the documentation of metrics, group by group.
func (c *command) metrics(items []topics.Item) {
	fmt.Fprintln(c.Out, "  Refer to a metric by its id or by the name that is shown. Studies and your own protocols add metrics; run --verbose shows their ids.")
	var rows cli.Table
	for i, item := range items {
		unit, _ := runs.Shown(item.Unit)
		rows.Row(item.ID, item.About)
		rows.Row("", fmt.Sprintf("  Shown as %q (%s). Example: %s", cmp.Or(item.Label, item.Name), unit, item.Example))
		if i+1 == len(items) || items[i+1].Group != item.Group {
			fmt.Fprintf(c.Out, "\n%s\n", item.Group)
			c.PrintTable(rows)
			rows = cli.Table{}
		}
	}
}

// SchemaCommand returns the command schema.
func SchemaCommand(env *cli.Env) *cobra.Command {
	c := &command{env}
	return &cobra.Command{
		Use:   "schema",
		Short: "Print the JSON Schema of scenario files, for editors",
		Args:  cli.ExactArgs(0, "none"),
		RunE: func(*cobra.Command, []string) error {
			_, err := c.Out.Write(c.Catalog.Schema())
			return err
		},
	}
}
