package command

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"lightcone/experiments/result"
	"lightcone/experiments/runs"
	"lightcone/experiments/topics"
)

func (c *command) list() *cobra.Command {
	names := topics.Names()
	var asJSON bool
	cmd := &cobra.Command{
		Use:       "list [" + strings.Join(names, "|") + "]",
		Short:     "List protocols, studies, faults, distributions, metrics and more",
		ValidArgs: names,
		Args: func(cmd *cobra.Command, args []string) error {
			switch {
			case len(args) > 1:
				return usage(cmd, fmt.Errorf("lightcone: list has %d arguments, want at most 1: one of %s", len(args), strings.Join(names, ", ")))
			case len(args) == 1 && !slices.Contains(names, args[0]):
				return usage(cmd, fmt.Errorf("lightcone: the topic is %q, want one of %s", args[0], strings.Join(names, ", ")))
			}
			return nil
		},
		RunE: func(_ *cobra.Command, args []string) error {
			all := topics.Of(c.catalog)
			if len(args) == 1 {
				all = slices.DeleteFunc(all, func(t topics.Topic) bool { return t.Name != args[0] })
			}
			if !asJSON {
				c.topics(all)
				return nil
			}
			byTopic := map[string][]topics.Item{}
			for _, t := range all {
				byTopic[t.Name] = append([]topics.Item{}, t.Items...)
			}
			var document any = byTopic
			if len(args) == 1 {
				document = byTopic[args[0]]
			}
			_, err := c.out.Write(result.Indented(document))
			return err
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON: an array of entries or, if no topic is given, an object with one array per topic")
	return cmd
}

// topics prints the entries of each topic with their descriptions and examples.
func (c *command) topics(all []topics.Topic) {
	for i, t := range all {
		if i > 0 {
			fmt.Fprintln(c.out)
		}
		fmt.Fprintln(c.out, t.Name)
		if len(t.Items) > 0 && t.Items[0].ID != "" {
			c.metrics(t.Items)
			continue
		}
		var rows table
		for _, item := range t.Items {
			rows.row(cmp.Or(item.Label, item.Name), item.About)
			if item.Example != "" {
				rows.row("", "  "+item.Example)
			}
		}
		rows.print(c.out)
	}
}

// metrics prints the documentation of metrics, group by group.
func (c *command) metrics(items []topics.Item) {
	fmt.Fprintln(c.out, "  Refer to a metric by its id or by the name that is shown. Studies and your own protocols add metrics; run --verbose shows their ids.")
	var rows table
	for i, item := range items {
		unit, _ := runs.Shown(item.Unit)
		rows.row(item.ID, item.About)
		rows.row("", fmt.Sprintf("  Shown as %q (%s). Example: %s", cmp.Or(item.Label, item.Name), unit, item.Example))
		if i+1 == len(items) || items[i+1].Group != item.Group {
			fmt.Fprintf(c.out, "\n%s\n", item.Group)
			rows.print(c.out)
			rows = table{}
		}
	}
}

func (c *command) schema() *cobra.Command {
	return &cobra.Command{
		Use:   "schema",
		Short: "Print the JSON Schema of scenario files, for editors",
		Args:  exactly(0, "none"),
		RunE: func(*cobra.Command, []string) error {
			_, err := c.out.Write(c.catalog.Schema())
			return err
		},
	}
}
