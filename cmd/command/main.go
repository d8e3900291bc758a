// Package command implements the lightcone command line. To build the command with your own protocols added, call [Main] from
// your main function. [Run] executes one command line without exiting, for tests.
package command

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"lightcone/cmd/internal/cli"
	"lightcone/cmd/internal/cli/settings"
	"lightcone/cmd/internal/commands/availability"
	"lightcone/cmd/internal/commands/bugs"
	"lightcone/cmd/internal/commands/check"
	"lightcone/cmd/internal/commands/explore"
	"lightcone/cmd/internal/commands/gotest"
	"lightcone/cmd/internal/commands/importing"
	"lightcone/cmd/internal/commands/lab"
	"lightcone/cmd/internal/commands/list"
	"lightcone/cmd/internal/commands/mutate"
	"lightcone/cmd/internal/commands/page"
	"lightcone/cmd/internal/commands/plot"
	"lightcone/cmd/internal/commands/scaffold"
	"lightcone/cmd/internal/commands/stress"
	"lightcone/cmd/internal/commands/tolerates"
	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/text/slip"
	"lightcone/protocols/declare"
)

// Main runs the lightcone command line with your own protocols added to the built-in ones, and then exits. Call it from
// your main function, as in the example.
func Main(own ...declare.Protocol) {
	name, again := cli.ProgramName(os.Args[0])
	catalog, err := experiments.With(own...)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(cli.ExitUsage)
	}
	cli.SetGCPercent(cli.GarbageOfMany)
	c := &command{&cli.Env{Catalog: catalog.For(name).OpeningOnce(), Name: name, Invocation: again, Own: own, Out: os.Stdout, Err: os.Stderr}}
	go c.GuardMemory()
	cli.Exit(c.execute(os.Args[1:]))
}

// Run executes a command line with the protocols and studies of a catalog, and returns the exit code.
func Run(catalog *scenario.Catalog, args []string, stdout, stderr io.Writer) int {
	c := &command{&cli.Env{Catalog: catalog.OpeningOnce(), Name: catalog.Program(), Invocation: catalog.Program(), Out: stdout, Err: stderr}}
	return c.execute(args)
}

func (c *command) execute(args []string) int {
	c.Args = args
	c.Width() // measure the screen before any output is redirected
	lostOutput := func() error { return nil }
	if len(args) == 0 || args[0] != "lab" { // the grader's process needs the file itself
		lostOutput = c.WatchOutput()
	}
	root := c.root()
	if len(args) > 0 && args[0] == "test" {
		test, _, _ := root.Find(args[:1])
		args = gotest.GoStyle(test, args)
	}
	if cmd, _, err := root.Find(args); err == nil {
		args = settings.KeysAsFlags(c.Env, cmd, args)
	}
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error { return cli.Usage(cmd, c.flagError(cmd, err)) })
	root.SetArgs(append([]string{}, args...)) // cobra would read os.Args in place of nil
	cmd, err := root.ExecuteC()
	if dir := c.EarlierRepros; dir != "" { // only now, since a later save may replace a repro that an earlier one has kept
		c.Note("%s had the repros of other failures, which are now in %s", dir, filepath.Join(dir, "earlier-N.json"))
	}
	if err == nil {
		err = lostOutput()
	}
	if err != nil {
		text := c.ErrorText(err)
		offer := c.offer(err)
		if offer == "" && isUnknownFlag(err) && cmd.HasParent() {
			offer = examplesOf(cmd)
		}
		fmt.Fprintln(c.Err, c.WithOwnName(text+offer))
		var hint cli.UsageError
		if errors.As(err, &hint) {
			fmt.Fprintf(c.Err, "see %s --help\n", hint.Command)
		}
		return cli.ExitUsage
	}
	return c.Code
}

// command is one invocation.
type command struct{ *cli.Env }

func (c *command) root() *cobra.Command {
	root := &cobra.Command{
		Use:   c.Name,
		Short: "A deterministic simulator for distributed protocols",
		Example: `  lightcone run raft --crash leader
  lightcone compare primary-backup quorum raft --crash leader
  lightcone sweep raft --vary nodes=3,5,7
  lightcone show raft > raft.yaml`,
		PersistentPreRunE: c.wrongCommand,
		Version:           scenario.Version,
		SilenceErrors:     true,
		SilenceUsage:      true,
		Args:              cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				return cli.Usage(cmd, c.unknownCommand(cmd, args))
			}
			return cmd.Help()
		},
	}
	root.SetHelpFunc(c.help)
	root.SetOut(c.Out)
	root.SetErr(c.Err)
	addGroup(root, "test", "Test a protocol:",
		c.run(),
		c.hunt(),
		tolerates.Command(c.Env),
		mutate.Command(c.Env),
		c.replay(),
		scaffold.Command(c.Env),
		explore.Command(c.Env),
		check.Command(c.Env),
		c.maelstrom(),
	)
	addGroup(root, "measure", "Run an experiment:",
		c.sweep(),
		availability.Command(c.Env),
		c.compare(),
		importing.Command(c.Env),
		stress.Command(c.Env),
		c.plan(),
		c.merge(),
	)
	addGroup(root, "teach", "Teach and learn:",
		page.ServeCommand(c.Env),
		page.Command(c.Env),
		list.ClassicsCommand(c.Env),
		bugs.Command(c.Env),
		lab.Command(c.Env),
	)
	addGroup(root, "go", "Test existing Go code:", gotest.Command(c.Env))
	addGroup(root, "view", "View results and references:",
		c.trace(),
		plot.Command(c.Env),
		list.Command(c.Env),
		c.show(),
		list.SchemaCommand(c.Env),
		c.version(),
	)
	root.SetCompletionCommandGroupID("view")
	settings.AddFlags(c.Env, root)
	cli.TakeTyped(root)
	c.RenameInHelp(root)
	return root
}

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
		refusal := fmt.Errorf("lightcone: --%s is %q, want %s", f.Name, value.GetValue(), flagValues[f.Value.Type()])
		if f.Value.Type() == "duration" {
			return &slip.Error{Err: refusal, Edit: slip.Unit(value.GetValue(), "s")}
		}
		return refusal
	}
	return fmt.Errorf("lightcone: %w", err)
}

func (c *command) version() *cobra.Command {
	return &cobra.Command{
		Use:     "version",
		Short:   "Print the version",
		Example: "  lightcone version",
		Args:    cli.ExactArgs(0, "none"),
		Run:     func(*cobra.Command, []string) { fmt.Fprintf(c.Out, "%s version %s\n", c.Name, scenario.Version) },
	}
}
