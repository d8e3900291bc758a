package command

import (
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"lightcone/cmd/internal/cli"
	"lightcone/internal/input/document"
	"lightcone/internal/text/nearest"
	"lightcone/internal/text/prose"
)

// unknownFlagError is the error for a flag that a command lacks. At most one of its suggestions is set.
type unknownFlagError struct {
	name string

	fix      string   // from flagFixes
	commands []string // the other commands for scenarios that have the flag
	flag     string   // the command's flag that it misspells or abbreviates
	keys     []string // the keys of the scenario that it may stand for
}

// commandsForScenarios lists the commands that a flag of another command may lead to, the likeliest first.
var commandsForScenarios = []string{"sweep", "stress", "run", "hunt", "trace"}

// unambiguousFlags say what kind of experiment the user wants. A word such as --time may mean something else in another command.
var unambiguousFlags = []string{"vary", "seeds", "runs", "goal", "metric", "full"}

// flagFixes has the words that people try as flags, if no flag or key has a similar name.
var flagFixes = map[string]string{
	"at":   "the time belongs to the fault, as in --crash leader@10s",
	"kill": "use --crash, as in --crash leader",
}

// unknownFlag returns the error for a flag that a command lacks.
func (c *command) unknownFlag(cmd *cobra.Command, name string) error {
	if !cmd.HasParent() && len(c.Args) > 0 && !strings.HasPrefix(c.Args[0], "-") {
		return c.unknownCommand(cmd, c.Args)
	}
	e := &unknownFlagError{name: name}
	if slices.Contains(flagNames(cmd), "crash") {
		e.fix = flagFixes[name]
	}
	if cmd.Name() == "stress" && name == "duration" {
		e.fix = "stress chooses the duration of each case, so leave the flag out"
	}
	if e.fix != "" {
		return e
	}
	var keys []string
	if takesScenario(cmd) {
		e.commands = commandsWithFlag(cmd.Root(), name)
		keys = c.keysLike(name)
	}
	isKey := slices.ContainsFunc(keys, func(key string) bool { return strings.HasSuffix("."+key, "."+name) })
	if e.commands == nil && !isKey {
		e.flag = nearestFlag(cmd, name)
	}
	if e.commands == nil && e.flag == "" {
		e.keys = keys
	}
	return e
}

func commandsWithFlag(root *cobra.Command, name string) (commands []string) {
	for _, other := range commandsForScenarios {
		if cmd, _, err := root.Find([]string{other}); err == nil && slices.Contains(flagNames(cmd), name) {
			commands = append(commands, other)
		}
	}
	return commands
}

func flagNames(cmd *cobra.Command) (names []string) {
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			names = append(names, f.Name)
		}
	})
	return names
}

// nearestFlag returns the only flag that a word begins, or the one that differs from it by a slip. It returns "" if there is none.
func nearestFlag(cmd *cobra.Command, word string) string {
	names := flagNames(cmd)
	longer := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !strings.HasPrefix(name, word) })
	const shortestPrefix = 2
	if len(longer) == 1 && len(word) >= shortestPrefix {
		return longer[0]
	}
	return nearest.Name(word, names)
}

var usualSections = []string{"params", "clients", "network", "clocks", "disk"}

// keysLike returns the keys that a word may stand for in the scenario that follows the command's name.
func (c *command) keysLike(word string) []string {
	arguments := slices.Clone(c.Args[1:])
	if i := slices.IndexFunc(arguments, func(arg string) bool { return strings.HasPrefix(arg, "-") }); i >= 0 {
		arguments = arguments[:i]
	}
	s, _, err := c.Catalog.Open(cli.ScenarioArg(arguments))
	if err != nil {
		return nil
	}
	keys := c.Catalog.KeysLike(word, s.Protocol)
	if slices.Contains(keys, word) {
		return []string{word}
	}
	isUnusual := func(key string) bool {
		section, name, _ := strings.Cut(key, ".")
		return strings.Contains(name, ".") || name != "" && !slices.Contains(usualSections, section)
	}
	return slices.DeleteFunc(keys, isUnusual)
}

func (e *unknownFlagError) Error() string {
	text := "lightcone: unknown flag: --" + document.Shorten(e.name, 80)
	switch {
	case e.fix != "":
		return text + "; " + e.fix
	case e.commands != nil:
		return text + "; it is a flag of " + prose.And(e.commands)
	case e.flag != "":
		return text + "; nearest is --" + e.flag
	case e.keys != nil:
		return text + "; --set changes a key, such as " + strings.Join(e.keys, " or ")
	}
	return text
}

func (e *unknownFlagError) corrected(args []string) (lines [][]string) {
	for _, other := range e.commands {
		if slices.Contains(unambiguousFlags, e.name) {
			lines = append(lines, slices.Concat([]string{other}, args[1:]))
		}
	}
	i := slices.IndexFunc(args, func(arg string) bool { return arg == "--"+e.name || strings.HasPrefix(arg, "--"+e.name+"=") })
	switch {
	case i < 0:
	case e.flag != "":
		line := slices.Clone(args)
		line[i] = strings.Replace(args[i], e.name, e.flag, 1)
		lines = append(lines, line)
	case e.spellsKey():
		_, value, hasValue := strings.Cut(args[i], "=")
		rest := args[i+1:]
		if !hasValue && len(rest) > 0 && !strings.HasPrefix(rest[0], "--") {
			value = rest[0]
			rest = rest[1:]
		}
		if value != "" {
			lines = append(lines, slices.Concat(args[:i], []string{"--set", e.keys[0] + "=" + value}, rest))
		}
	}
	return lines
}

// spellsKey reports whether the flag is the name of one key. A synonym would be a guess. So would the exact name of a key in a
// section, since the command takes that as a flag unless it has another meaning too.
func (e *unknownFlagError) spellsKey() bool {
	if len(e.keys) != 1 {
		return false
	}
	usual := strings.ReplaceAll(e.name, "_", "-")
	return e.keys[0] == usual || usual != e.name && strings.HasSuffix(e.keys[0], "."+usual)
}

func isUnknownFlag(err error) bool {
	_, isLong := errors.AsType[*unknownFlagError](err)
	_, isShort := errors.AsType[*pflag.NotExistError](err)
	return isLong || isShort
}
