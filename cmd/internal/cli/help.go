package cli

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// A FlagGroup is a heading of the help, with the names of its flags.
type FlagGroup struct {
	Title string
	Names []string
}

// PrintHelp prints a command's summary, its examples, and its flags by group. Only the full help has the long explanation.
func (c *Env) PrintHelp(cmd *cobra.Command, groups []FlagGroup, isFull bool) {
	c.Say("%s.", cmd.Short)
	fmt.Fprintf(c.Out, "\nUsage:\n  %s\n", cmd.UseLine())
	if cmd.HasExample() {
		fmt.Fprintf(c.Out, "\nExamples:\n%s\n", cmd.Example)
	}
	var commands Table
	for _, sub := range cmd.Commands() {
		commands.Row(sub.Name(), sub.Short)
	}
	c.PrintTitled("Commands", commands)

	listed := []string{"help"}
	all := FlagGroup{Title: "Other flags"}
	if groups == nil {
		all.Title = "Flags"
	}
	cmd.Flags().VisitAll(func(f *pflag.Flag) { all.Names = append(all.Names, f.Name) })
	for _, group := range append(groups, all) {
		var t Table
		for _, name := range group.Names {
			if f := cmd.Flags().Lookup(name); f != nil && !f.Hidden && !slices.Contains(listed, name) {
				t.Row(flagCells(f)...)
				listed = append(listed, name)
			}
		}
		c.PrintTitled(group.Title, t)
	}

	switch {
	case cmd.Long == "":
	case isFull:
		c.printExplanation(cmd.Long)
	default:
		fmt.Fprintf(c.Out, "\nFor details: %s help%s\n", c.Name, strings.TrimPrefix(cmd.CommandPath(), cmd.Root().Name()))
	}
}

// PrintTitled prints a table under a title, unless it is empty.
func (c *Env) PrintTitled(title string, t Table) {
	if len(t.Rows) > 0 {
		fmt.Fprintf(c.Out, "\n%s:\n", title)
		c.PrintTable(t)
	}
}

// plainTypes holds the words that help uses for the Go types of flags.
var plainTypes = map[string]string{
	"string": "value", "stringArray": "value", "strings": "values", "int": "n", "uint": "n", "float": "number",
}

// flagCells returns how a flag is written, and what it does.
func flagCells(f *pflag.Flag) []string {
	value, usage := pflag.UnquoteUsage(f)
	if plain, ok := plainTypes[value]; ok {
		value = plain
	}
	name := strings.TrimSpace("--" + f.Name + " " + value)
	if f.Shorthand != "" {
		name = "-" + f.Shorthand + ", " + name
	}
	if !slices.Contains([]string{"", "0", "false", "[]"}, f.DefValue) {
		usage += " (default " + f.DefValue + ")"
	}
	return []string{name, usage}
}

// listItem matches an indented line of an explanation that starts with a number or a term.
var listItem = regexp.MustCompile(`^  (\d\.|\S.*? ) +(.*)`)

// printExplanation wraps the paragraphs and the lists of a command's long text to the screen.
func (c *Env) printExplanation(long string) {
	for paragraph := range strings.SplitSeq(strings.TrimSpace(long), "\n\n") {
		fmt.Fprintln(c.Out)
		if strings.HasPrefix(paragraph, "\t") { // commands, in the help on completion
			fmt.Fprintln(c.Out, paragraph)
			continue
		}
		var text string
		var list Table
		for line := range strings.SplitSeq(paragraph, "\n") {
			switch item := listItem.FindStringSubmatch(line); {
			case item != nil:
				list.Row(strings.TrimSpace(item[1]), item[2])
			case list.Rows != nil:
				list.Rows[len(list.Rows)-1][1] += " " + strings.TrimSpace(line)
			default:
				text += " " + line
			}
		}
		if text != "" {
			fmt.Fprintln(c.Out, c.wrapped(text[1:], ""))
		}
		c.PrintTable(list)
	}
}
