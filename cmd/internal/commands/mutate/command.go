// Package mutate implements the command mutate. Package internal/mutate runs the mutants.
package mutate

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"regexp"
	"slices"
	"syscall"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
	"lightcone/internal/mutate"
	"lightcone/sim"
)

// command is one invocation.
type command struct {
	*cli.Env
	mutate.Options
	verbose, asJSON bool
}

// Command returns the command mutate.
func Command(env *cli.Env) *cobra.Command {
	c := &command{Env: env}
	cmd := &cobra.Command{
		Use:   "mutate PACKAGE",
		Short: "List the changes to a protocol that its hunts do not notice",
		Long: `Change one thing at a time in the handlers of a Go package, run its hunts, and list the changes that they do not notice.
No file of the package is edited. The command needs Go.

Exit codes: 0 whatever is found; 1 the code fails without any change; 2 an error; 4 interrupted.`,
		Example: `  lightcone mutate ./lock
  lightcone mutate ./store --run TestStore --mutants 100`,
		Args: cli.ExactArgs(1, "a package, such as ./lock"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if cmd.Flags().Changed("mutants") && c.Mutants < 1 {
				return cli.Usage(cmd, fmt.Errorf("lightcone: --mutants is %d, want at least 1", c.Mutants))
			}
			if _, err := regexp.Compile(c.Run); err != nil {
				return cli.Usage(cmd, fmt.Errorf("lightcone: --run: %w", err))
			}
			c.Package = args[0]
			return c.audit()
		},
	}
	f := cmd.Flags()
	f.StringVar(&c.Run, "run", "", "run only the tests that match this regular expression")
	f.StringVar(&c.Tags, "tags", "", "build tags, separated by commas")
	f.IntVar(&c.Mutants, "mutants", 0, "try only this many changes, spread evenly over the package (default all)")
	f.BoolVarP(&c.verbose, "verbose", "v", false, "also list every change with its verdict")
	f.BoolVar(&c.asJSON, "json", false, "print the findings and every change as JSON")
	return cmd
}

func (c *command) audit() error {
	ctx, release := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer release()
	line, stop := c.StartProgress()
	c.Progress = line
	audit, err := mutate.Run(ctx, c.Options)
	stop()
	switch {
	case err != nil && ctx.Err() != nil:
		fmt.Fprintln(c.Err, "lightcone mutate: interrupted before the first change was tried")
		c.Code = cli.ExitUndecided
		return nil
	case err != nil:
		return fmt.Errorf("lightcone mutate: %w", err)
	}
	if audit.Interrupted {
		c.Code = cli.ExitUndecided
	}
	if audit.Failure != "" || slices.ContainsFunc(audit.Results, func(r *mutate.Result) bool { return r.Bug != nil }) {
		c.Code = cli.ExitCode(sim.Violation)
	}
	if c.asJSON {
		return c.printJSON(audit)
	}
	c.print(audit)
	return nil
}
