// Package command implements the lightcone command line. To build the command with your own protocols added, call [Main] from
// your main function. [Run] executes one command line without exiting, for tests.
package command

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"lightcone/experiments"
	"lightcone/experiments/maelstrom"
	"lightcone/experiments/programs"
	"lightcone/experiments/scenario"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Exit codes.
const (
	exitPass           = 0
	exitFailed         = 1 // a property or a check failed
	exitUsage          = 2 // the command line, the scenario or the output directory is invalid
	exitNondeterminism = 3 // two runs of the same seed differed
	exitUndecided      = 4 // a limit was reached, or a checker gave up
)

// Main runs the lightcone command line with your own protocols added to the built-in ones, and then exits. Call it from
// your main function, as in the example.
func Main(own ...declare.Protocol) {
	name, again := called(os.Args[0])
	catalog, err := experiments.With(own...)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(exitUsage)
	}
	collect(garbageOfMany)
	c := &command{catalog: catalog.For(name), name: name, again: again, own: own, out: os.Stdout, err: os.Stderr}
	go c.guardMemory()
	exit(c.execute(os.Args[1:]))
}

// exit ends the process and its children.
func exit(code int) {
	maelstrom.Shutdown() // an interrupt abandons runs in flight
	programs.Shutdown()
	os.Exit(code)
}

// Run executes a command line with the protocols and studies of a catalog, and returns the exit code.
func Run(catalog *scenario.Catalog, args []string, stdout, stderr io.Writer) int {
	c := &command{catalog: catalog, name: catalog.Program(), again: catalog.Program(), out: stdout, err: stderr}
	return c.execute(args)
}

func (c *command) execute(args []string) int {
	c.args = args
	root := c.root()
	if len(args) > 0 && args[0] == "test" {
		test, _, _ := root.Find(args[:1])
		args = goStyle(test, args)
	}
	root.SetArgs(args)
	if err := root.Execute(); err != nil {
		fmt.Fprintln(c.err, c.ours(strings.NewReplacer(c.typedAs...).Replace(err.Error())))
		var hint usageError
		if errors.As(err, &hint) {
			fmt.Fprintf(c.err, "see %s --help\n", hint.command)
		}
		return exitUsage
	}
	return c.code
}

// command holds the state of one invocation.
type command struct {
	catalog  *scenario.Catalog  // the available protocols and studies
	name     string             // the program's name
	again    string             // the command line that starts the program, for use in printed commands
	own      []declare.Protocol // the protocols passed to Main
	out, err io.Writer
	code     int

	args     []string // the command line, without the program
	protocol string   // the value of --protocol
	typedAs  []string // pairs of the place of an override in an error, and of the flag that the user typed for it

	undrawn      []string      // the notes on missing pictures that were printed; a run is saved again once it is minimized
	interruption *interruption // nil unless the command is interruptible
}

// usageError reports an invalid command line.
type usageError struct {
	command string
	err     error
}

func (e usageError) Error() string { return e.err.Error() }

func (c *command) root() *cobra.Command {
	root := &cobra.Command{
		Use:   c.name,
		Short: "A deterministic simulator for distributed protocols",
		Long: `Lightcone is a deterministic simulator for distributed protocols. Start with one of these:

  lightcone run raft --crash leader                            run a protocol, here with a fault
  lightcone compare primary-backup quorum raft --crash leader  compare protocols
  lightcone sweep raft --vary nodes=3,5,7                      vary a setting
  lightcone show raft > raft.yaml                              get the scenario, to edit and run
  lightcone list                                               see the protocols, and what else there is

It simulates drifting clocks, synchronous, partially synchronous and asynchronous networks, and faults. The same scenario
and seed always produce the same run. Protocols also run under plain go test; the command new sets that up.

Exit codes: 0 pass; 1 a check failed; 2 invalid command line or scenario; 3 nondeterminism; 4 limit reached or undecided.`,
		Version:       scenario.Version,
		SilenceErrors: true,
		SilenceUsage:  true,
		Args:          cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				return usage(cmd, c.unknownCommand(cmd, args))
			}
			return cmd.Help()
		},
	}
	root.SetOut(c.out)
	root.SetErr(c.err)
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error { return usage(cmd, c.flagError(cmd, err)) })
	addGroup(root, "test", "Test a protocol:", c.run(), c.hunt(), c.tolerates(), c.replay(), c.new(), c.explore(), c.check(), c.maelstrom())
	addGroup(root, "measure", "Run an experiment:", c.sweep(), c.availability(), c.compare(), c.importTraces(), c.stress(), c.plan(), c.merge())
	addGroup(root, "teach", "Teach and learn:", c.serve(), c.page(), c.classics(), c.bugs(), c.lab())
	addGroup(root, "go", "Test existing Go code:", c.goTest())
	addGroup(root, "view", "View results and references:", c.trace(), c.plot(), c.list(), c.show(), c.schema(), c.version())
	c.addScenarioFlags(root)
	takeTyped(root)
	acceptFormerFlags(root)
	c.rename(root)
	return root
}

func usage(cmd *cobra.Command, err error) error { return usageError{cmd.CommandPath(), err} }

// flagValues describes the valid values for each type of flag.
var flagValues = map[string]string{
	"uint64": "a whole number from 0 to 18446744073709551615", "int": "a whole number", "duration": "a duration such as 150ms",
	"bool": "true or false",
}

// flagError rewrites a flag parsing error in the form "got X, want Y".
func (c *command) flagError(cmd *cobra.Command, err error) error {
	var unknown *pflag.NotExistError
	if errors.As(err, &unknown) && unknown.GetSpecifiedShortnames() == "" {
		return c.unknownFlag(cmd, unknown.GetSpecifiedName())
	}
	var value *pflag.InvalidValueError
	if errors.As(err, &value) {
		f := value.GetFlag()
		return fmt.Errorf("lightcone: --%s is %q, want %s", f.Name, value.GetValue(), flagValues[f.Value.Type()])
	}
	return fmt.Errorf("lightcone: %w", err)
}

func (c *command) version() *cobra.Command {
	return &cobra.Command{
		Use:     "version",
		Short:   "Print the version",
		Example: "  lightcone version",
		Args:    exactly(0, "none"),
		Run:     func(*cobra.Command, []string) { fmt.Fprintf(c.out, "%s version %s\n", c.name, scenario.Version) },
	}
}

// exactly requires n arguments. The parameter what describes them in the error.
func exactly(n int, what string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) != n {
			return usage(cmd, fmt.Errorf("lightcone: %s has %d arguments, want %s", cmd.Name(), len(args), what))
		}
		return nil
	}
}

// exitCode returns the exit code for a verdict.
func exitCode(v sim.Verdict) int {
	switch v {
	case sim.Pass, sim.Unseen:
		return exitPass
	case sim.Undecided, sim.LimitReached:
		return exitUndecided
	case sim.Nondeterminism:
		return exitNondeterminism
	}
	return exitFailed
}

// parentCommand returns a command that only holds subcommands. want lists them in the error for any other argument.
func parentCommand(name, short, want string, subcommands ...*cobra.Command) *cobra.Command {
	cmd := &cobra.Command{
		Use:     name,
		Short:   short,
		Example: examples[name],
		Args:    cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				return usage(cmd, fmt.Errorf("lightcone: %s command is %q, want %s", name, args[0], want))
			}
			return cmd.Help()
		},
	}
	cmd.AddCommand(subcommands...)
	return cmd
}
