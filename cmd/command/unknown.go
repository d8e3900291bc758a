package command

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"lightcone/cmd/internal/cli"
	"lightcone/cmd/internal/cli/settings"
	"lightcone/experiments/scenario"
	"lightcone/experiments/sweep"
	"lightcone/internal/text/nearest"
)

// The errors in this file end with a command line that works, if there is an obvious one.

// unknownCommand returns the error for an unknown command. args starts with its name.
func (c *command) unknownCommand(root *cobra.Command, args []string) error {
	name := args[0]
	var names []string
	for _, command := range root.Commands() {
		if !command.Hidden {
			names = append(names, command.Name())
		}
	}
	text := fmt.Sprintf("lightcone: command is %q, want one of %s", name, strings.Join(names, ", "))
	rest := c.Args[slices.Index(c.Args, name)+1:]
	if _, _, err := c.Catalog.Open(name); err == nil {
		return errors.New(text + c.offer(root, slices.Concat([]string{"run", name}, rest)))
	}
	near := nearestWord(name, names)
	if meant, ok := commandSynonyms[name]; ok {
		near = meant
	}
	if near == "" {
		return errors.New(text)
	}
	return errors.New(text + "; nearest is " + near + c.offer(root, slices.Concat([]string{near}, rest)))
}

// commandsForProtocols maps the commands that take no protocol to those that do the same job for one.
var commandsForProtocols = map[string]string{"test": "hunt", "check": "hunt", "availability": "stress", "help": "list"}

// wrongCommand returns an error if the only argument of such a command is a protocol, and is no file, package or command.
func (c *command) wrongCommand(cmd *cobra.Command, args []string) error {
	right := commandsForProtocols[cmd.Name()]
	if right == "" || cmd.Parent() != cmd.Root() || len(args) != 1 || !c.isProtocol(args[0]) {
		return nil
	}
	name := args[0]
	_, missing := os.Stat(name)
	topic, _, _ := cmd.Root().Find(args)
	switch {
	case missing == nil, cmd.Name() == "help" && topic != cmd.Root():
		return nil
	case cmd.Name() == "test" && exec.Command("go", "list", name).Run() == nil:
		return nil
	}
	if s, _, err := c.Catalog.Open(name); right == "stress" && (err != nil || s.Clients == nil) {
		right = "tolerates"
	}
	return fmt.Errorf("lightcone: %s is a protocol, which %s does not take; try: %s", name, cmd.Name(), c.CommandOn(right, name))
}

// commandSynonyms maps other words for a command to its name.
var commandSynonyms = map[string]string{"simulate": "run", "sim": "run", "start": "run", "ls": "list", "diff": "compare", "fuzz": "hunt", "init": "new", "draw": "trace"}

// nearestWord returns the name that a word begins, or that differs from it by a slip. It returns "" if there is none.
func nearestWord(word string, names []string) string {
	const shortestPrefix = 2
	if i := slices.IndexFunc(names, func(name string) bool { return len(word) >= shortestPrefix && strings.HasPrefix(name, word) }); i >= 0 {
		return names[i]
	}
	return nearest.Name(word, names)
}

// offer returns the further lines of an error for a guess at a command line: that line with its unknown flags replaced,
// or else the reason why it would be refused too. It returns "" if a flag has no replacement.
func (c *command) offer(root *cobra.Command, args []string) string {
	cmd, _, err := root.Find(args)
	if err != nil {
		return ""
	}
	cmd.InitDefaultHelpFlag() // it also merges the inherited flags
	fixed := c.withKnownFlags(cmd, args)
	if fixed == nil {
		return ""
	}
	if err := c.refusal(fixed); err != nil {
		return "\nthe nearest command line is refused too:\n" + err.Error() + examplesOf(cmd)
	}
	return c.try(fixed)
}

// refusal returns an error if none of the scenarios of a command line accepts its settings. One is enough, since compare
// gives a parameter only to the protocols that have it.
func (c *command) refusal(args []string) (err error) {
	var sets []string
	for _, f := range settings.Flags {
		for _, value := range valuesOf(args, f.Name) {
			override, err := f.Override(value)
			if err != nil {
				return fmt.Errorf("--%s is %q, want %w", f.Name, value, err)
			}
			sets = append(sets, override)
		}
	}
	sets = append(sets, valuesOf(args, "set")...)
	for _, s := range c.namedScenarios(args) {
		if _, err = s.With(sets...); err == nil {
			return nil
		}
	}
	return err
}

// valuesOf returns the values that a command line gives a flag.
func valuesOf(args []string, name string) (values []string) {
	for i, arg := range args {
		if value, ok := strings.CutPrefix(arg, "--"+name+"="); ok {
			values = append(values, value)
		} else if arg == "--"+name && i+1 < len(args) {
			values = append(values, args[i+1])
		}
	}
	return values
}

// try returns a further line of an error, with a command to try.
func (c *command) try(args []string) string {
	words := []string{c.Invocation}
	for _, arg := range args {
		words = append(words, sweep.ShellQuoted(arg))
	}
	return "\ntry: " + strings.Join(words, " ")
}

// unknownFlag returns the error for a flag that a command lacks.
func (c *command) unknownFlag(cmd *cobra.Command, name string) error {
	if !cmd.HasParent() && len(c.Args) > 0 && !strings.HasPrefix(c.Args[0], "-") {
		return c.unknownCommand(cmd, c.Args)
	}
	text := "lightcone: unknown flag: --" + name
	args := slices.Clone(c.Args)
	if args[0] == "run" && (name == "vary" || name == "seeds" || name == "runs") { // --set would accept these keys, and run would ignore them
		args[0] = "sweep"
	}
	if offer := c.offer(cmd.Root(), args); offer != "" {
		return errors.New(text + offer)
	}
	return errors.New(text + examplesOf(cmd))
}

// examplesOf returns further lines of an error, with the first examples of a command.
func examplesOf(cmd *cobra.Command) string {
	if cmd.Example == "" {
		return ""
	}
	const shown = 3
	lines := strings.Split(cmd.Example, "\n")
	return "\nfor example:\n" + strings.Join(lines[:min(len(lines), shown)], "\n")
}

// withKnownFlags returns the command line with each unknown flag replaced, either by --set with the key of that name or by
// the flag that it misspells. It returns nil if a flag has no replacement.
func (c *command) withKnownFlags(cmd *cobra.Command, args []string) []string {
	var names []string
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			names = append(names, f.Name)
		}
	})
	var fixed []string
	for i := 0; i < len(args); i++ {
		flag, isFlag := strings.CutPrefix(args[i], "--")
		name, value, hasValue := strings.Cut(flag, "=")
		if !isFlag || name == "" || cmd.Flags().Lookup(name) != nil {
			fixed = append(fixed, args[i])
			continue
		}
		takesNext := !hasValue && i+1 < len(args) && !strings.HasPrefix(args[i+1], "--")
		switch {
		case takesNext:
			value = args[i+1]
		case !hasValue:
			value = "true"
		}
		firstLevel, isList := firstLevelOf(cmd, value)
		key, isExact := c.keyFor(cmd, args, name, firstLevel)
		near := nearestWord(name, names)
		switch {
		case key != "" && (isExact || near == ""):
			if isList {
				fixed = append(fixed, "--vary", key+"="+value)
			} else {
				fixed = append(fixed, asFlag(cmd, key, value)...)
			}
			if takesNext {
				i++
			}
		case near != "":
			fixed = append(fixed, "--"+near+strings.TrimPrefix(flag, name))
		default:
			return nil
		}
	}
	return fixed
}

// firstLevelOf returns the first of several plain values such as 1,2, if the command can vary a key over them. Otherwise it
// returns the whole value.
func firstLevelOf(cmd *cobra.Command, value string) (first string, isList bool) {
	if cmd.Flags().Lookup("vary") == nil || strings.ContainsAny(value, "([{") {
		return value, false
	}
	first, _, isList = strings.Cut(value, ",")
	return first, isList
}

// asFlag returns the arguments that set a key: its own flag if it has one, and otherwise --set.
func asFlag(cmd *cobra.Command, key, value string) []string {
	for _, f := range settings.Flags {
		if override, _ := f.Override(value); override == key+"="+value && cmd.Flags().Lookup(f.Name) != nil {
			return []string{"--" + f.Name, value}
		}
	}
	return []string{"--set", key + "=" + value}
}

// keyFor returns the key that an unknown flag may mean, and that accepts its value in one of the command line's scenarios.
// isExact is false if the flag is a synonym of the key. key is "" if there is none.
func (c *command) keyFor(cmd *cobra.Command, args []string, name, value string) (key string, isExact bool) {
	if cmd.Flags().Lookup("set") == nil || cmd.Name() == "compare" && name == "protocol" {
		return "", false
	}
	for _, s := range c.namedScenarios(args) {
		for _, key := range c.Catalog.KeysLike(name, s.Protocol) {
			if _, err := s.With(key + "=" + value); err == nil {
				return key, strings.HasSuffix("."+key, "."+name)
			}
		}
	}
	// The value may need other settings, or be wrong. The error of the whole command line will then say so.
	for _, s := range c.namedScenarios(args) {
		if keys := c.Catalog.KeysLike(name, s.Protocol); len(keys) > 0 && strings.HasSuffix("."+keys[0], "."+name) {
			return keys[0], true
		}
	}
	return "", false
}

// namedScenarios returns the scenarios that the arguments before the first flag name, or that --protocol names.
func (c *command) namedScenarios(args []string) (all []*scenario.Scenario) {
	for i, arg := range args[1:] {
		catalog := c.Catalog
		if args[i] == "--protocol" {
			catalog = catalog.StartersFirst()
		} else if strings.HasPrefix(args[i], "-") || strings.HasPrefix(arg, "-") {
			continue
		}
		if s, _, err := catalog.Open(arg); err == nil {
			all = append(all, s)
		}
	}
	if all == nil && cli.HasScenario(".") {
		if s, _, err := c.Catalog.Open("."); err == nil {
			all = append(all, s)
		}
	}
	return all
}
