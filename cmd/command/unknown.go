package command

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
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
		return &cli.OtherCommandError{Err: errors.New(text), Line: slices.Concat([]string{"run", name}, rest)}
	}
	near := nearestWord(name, names)
	if meant, ok := commandSynonyms[name]; ok {
		near = meant
	}
	if near == "" {
		return errors.New(text)
	}
	return &cli.OtherCommandError{Err: errors.New(text + "; nearest is " + near), Line: slices.Concat([]string{near}, rest)}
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
