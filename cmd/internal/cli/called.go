package cli

import (
	"path"
	"path/filepath"
	"regexp"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"lightcone/experiments/scenario"
	"lightcone/internal/sweep"
	"lightcone/internal/text/quote"
)

// byGoRun matches the path of a program started by go run: a temporary directory, or an entry of the build cache.
var byGoRun = regexp.MustCompile(`/go-build|/[0-9a-f]{64}-d/`)

// ProgramName returns the program's name and the command line that starts it again, which is the typed path or a go run
// command.
func ProgramName(typed string) (name, again string) {
	built, _ := debug.ReadBuildInfo()
	if built != nil && built.Path == ModulePath()+"/cmd/"+scenario.Lightcone {
		return scenario.Lightcone, scenario.Lightcone
	}
	name = strings.TrimSuffix(filepath.Base(typed), ".exe")
	if !byGoRun.MatchString(filepath.ToSlash(typed)) {
		if runtime.GOOS == "windows" { // its shells take a quoted path for a string
			return name, typed
		}
		return name, quote.ShellUnlessPlain(typed, "-_./+:@")
	}
	if built == nil || built.Path == "command-line-arguments" { // go run was given files, not a package
		return name, "go run ."
	}
	return path.Base(built.Path), "go run " + built.Path
}

// CommandOn returns a subcommand with a file, a directory or a study as its argument, ready to be pasted into a shell.
func (c *Env) CommandOn(subcommand, name string) string {
	if name == c.Protocol && name != "" {
		return c.Invocation + " " + subcommand + " --protocol " + name
	}
	return c.Invocation + " " + subcommand + " " + PathArgument(name)
}

// PathArgument writes a path so that a shell keeps it whole, and no command takes it for a flag.
func PathArgument(name string) string {
	if strings.HasPrefix(name, "-") {
		name = "./" + name
	}
	return sweep.ShellQuoted(filepath.ToSlash(name)) // on Windows, a plain path then needs no quotes
}

// RenameInHelp replaces "lightcone" with the program's own name in the help of cmd and its subcommands.
func (c *Env) RenameInHelp(cmd *cobra.Command) {
	for _, text := range []*string{&cmd.Long, &cmd.Example} {
		*text = strings.ReplaceAll(*text, scenario.Lightcone+" ", c.Name+" ")
	}
	cmd.Flags().VisitAll(func(f *pflag.Flag) { f.Usage = strings.ReplaceAll(f.Usage, scenario.Lightcone+" ", c.Name+" ") })
	for _, sub := range cmd.Commands() {
		c.RenameInHelp(sub)
	}
}

// packagePrefix matches the names of the Go packages with which a line of an error can start.
var packagePrefix = regexp.MustCompile(`(?m)^((lightcone|experiments|reliability|batch|scenario|site|sim|network|fault|clock|workload|` +
	`dist|table|figure|report|swarm|programs|protocols|rare|renewal|explore|check|trace): )+`)

// WithOwnName starts each line of an error with the program's own name, in place of that of a Go package.
func (c *Env) WithOwnName(text string) string {
	return packagePrefix.ReplaceAllLiteralString(text, c.Name+": ")
}
