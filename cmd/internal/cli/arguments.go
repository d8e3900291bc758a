package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"

	"github.com/spf13/cobra"

	"lightcone/experiments/scenario"
)

// UsageError reports an invalid command line.
type UsageError struct {
	Command string
	err     error
}

func (e UsageError) Error() string { return e.err.Error() }

func (e UsageError) Unwrap() error { return e.err }

// Usage marks an error as one in the command line, so that a hint to --help follows it.
func Usage(cmd *cobra.Command, err error) error { return UsageError{cmd.CommandPath(), err} }

// ExactArgs requires n arguments. The parameter what describes them in the error.
func ExactArgs(n int, what string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) != n {
			return Usage(cmd, fmt.Errorf("lightcone: %s has %d arguments, want %s", cmd.Name(), len(args), what))
		}
		return nil
	}
}

// ParentCommand returns a command that only holds subcommands. want lists them in the error for any other argument.
func ParentCommand(name, short, want string, subcommands ...*cobra.Command) *cobra.Command {
	cmd := &cobra.Command{
		Use:   name,
		Short: short,
		Args:  cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				return Usage(cmd, fmt.Errorf("lightcone: %s command is %q, want %s", name, args[0], want))
			}
			return cmd.Help()
		},
	}
	cmd.AddCommand(subcommands...)
	return cmd
}

// OneScenario requires one argument, or none if the current directory has a scenario file.
func OneScenario(cmd *cobra.Command, args []string) error {
	if len(args) == 0 && HasScenario(".") {
		return nil
	}
	return ExactArgs(1, "1: a protocol such as raft, a scenario file, a folder or a built-in name; none if there is a "+scenario.Declared+" here")(cmd, args)
}

// HasScenario reports whether a folder has a scenario file.
func HasScenario(folder string) bool {
	_, err := os.Stat(filepath.Join(folder, scenario.Declared))
	return err == nil
}

// ScenarioArg returns the scenario argument, which defaults to the current directory.
func ScenarioArg(args []string) string {
	if len(args) == 0 {
		return "."
	}
	return args[0]
}

// Cores returns the number of concurrent runs for a value of --workers.
func Cores(workers int) int {
	if workers > 0 {
		return workers
	}
	return runtime.GOMAXPROCS(0)
}
