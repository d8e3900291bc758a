package command

import (
	"io"
	"math/bits"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
	"lightcone/cmd/internal/cli/settings"
	"lightcone/experiments/scenario"
	"lightcone/experiments/sweep"
	"lightcone/internal/text/prose"
)

// This file finds the nearest command line that is accepted. The user must still type it, so it may be a guess.

// A typedFlag is a flag with its value.
type typedFlag struct {
	name, value string
	words       []string // as on the command line; nil if the flag is left out
}

func (f typedFlag) needsSweep() bool {
	return f.name == "vary" || f.name == "seeds" || f.name == "runs" || f.name == "nodes" && strings.Contains(f.value, ",")
}

// commandLine is a command line whose flags can be replaced one by one.
type commandLine struct {
	cmd   *cobra.Command
	start []string // the command and its arguments
	flags []typedFlag
}

// mostRepairedFlags bounds the search, which may try every subset of the flags.
const mostRepairedFlags = 8

// A limitError refuses an input for its size. It gets no offer, since checking each part of such an input takes seconds.
type limitError interface {
	error
	OverLimit()
}

// offer returns the further lines of an error, with the accepted command line that is nearest to args. It returns "" if the
// flags are not the cause of the error.
func (c *command) offer(args []string) string {
	typed, ok := c.splitLine(args)
	if !ok || len(typed.flags) > mostRepairedFlags {
		return ""
	}
	line, ok := c.largestAcceptedPart(typed)
	if !ok {
		return ""
	}
	c.restoreFlags(line, typed.flags)

	var leftOut []string
	for i, f := range typed.flags {
		if line.flags[i].words != nil {
			continue
		}
		if f.name == "set" || f.name == "vary" { // the error of a key says what to write
			return ""
		}
		leftOut = append(leftOut, "--"+f.name)
	}
	if slices.Equal(line.words(), typed.words()) && line.start[0] == c.Args[0] {
		return ""
	}
	if c.refusesGrid(line.words()) { // leaving out --seeds does not fix an error in the grid of a file
		return ""
	}
	text := c.Invocation + " " + strings.Join(prose.Strings(line.words(), sweep.ShellQuoted), " ")
	if leftOut != nil {
		return "\ntry without " + prose.And(leftOut) + ": " + text
	}
	return "\ntry: " + text
}

// splitLine returns false if args do not start with a command, or pass flags on to another program.
func (c *command) splitLine(args []string) (line commandLine, ok bool) {
	cmd, _, err := c.silentCopy().root().Find(args)
	if err != nil || !cmd.HasParent() || slices.Contains(args, "--") {
		return line, false
	}
	cmd.InitDefaultHelpFlag() // it also merges the inherited flags
	line.cmd = cmd
	for i := 0; i < len(args); i++ {
		flag, isFlag := strings.CutPrefix(args[i], "--")
		if !isFlag {
			line.start = append(line.start, args[i])
			continue
		}
		name, value, hasValue := strings.Cut(flag, "=")
		words := []string{args[i]}
		known := cmd.Flags().Lookup(name)
		isSwitch := known != nil && known.NoOptDefVal != ""
		if known == nil && len(line.start) == 1 && i+1 < len(args) { // as in run --quiet raft
			_, _, err := c.Catalog.Open(args[i+1])
			isSwitch = err == nil
		}
		if !hasValue && !isSwitch && i+1 < len(args) && !strings.HasPrefix(args[i+1], "--") {
			i++
			value = args[i]
			words = append(words, value)
		}
		line.flags = append(line.flags, typedFlag{name, value, words})
	}
	if args[0] == "run" && slices.ContainsFunc(line.flags, typedFlag.needsSweep) {
		return c.splitLine(slices.Concat([]string{"sweep"}, args[1:]))
	}
	return line, true
}

func (l commandLine) words() []string {
	words := slices.Clone(l.start)
	for _, f := range l.flags {
		words = append(words, f.words...)
	}
	return words
}

// largestAcceptedPart leaves out the fewest flags. It tries subsets, since flags such as --sites and --rtt need each other.
func (c *command) largestAcceptedPart(typed commandLine) (commandLine, bool) {
	if typed.cmd.Flags().Lookup("crash") != nil && c.namedScenarios(typed.words()) == nil { // the scenario itself is at fault
		return typed, false
	}
	for count := 0; count <= len(typed.flags); count++ {
		for leftOut := range uint(1) << len(typed.flags) {
			if bits.OnesCount(leftOut) != count {
				continue
			}
			part := typed
			part.flags = slices.Clone(typed.flags)
			for i := range part.flags {
				if leftOut&(1<<i) != 0 {
					part.flags[i].words = nil
				}
			}
			if c.accepts(part.words()) {
				return part, true
			}
		}
	}
	return typed, false
}

// restoreFlags gives each flag that a line lacks its first spelling that is accepted, if there is one.
func (c *command) restoreFlags(line commandLine, typed []typedFlag) {
	scenarios := c.namedScenarios(line.words())
	// The unknown flags come first: --crash 6 may be right once --nodez 7 is corrected.
	for _, restoresKnown := range []bool{false, true} {
		for i, f := range typed {
			isKnown := line.cmd.Flags().Lookup(f.name) != nil
			if line.flags[i].words != nil || isKnown != restoresKnown {
				continue
			}
			for _, words := range spellings(line.cmd, scenarios, f) {
				line.flags[i].words = words
				if c.accepts(line.words()) {
					break
				}
				line.flags[i].words = nil
			}
		}
	}
}

// silentCopy returns an invocation whose flags and output do not affect this one.
func (c *command) silentCopy() *command {
	return &command{&cli.Env{Catalog: c.Catalog, Name: c.Name, Out: io.Discard, Err: io.Discard}}
}

// A request is what a command line with valid flags asks for.
type request struct {
	catalog   *scenario.Catalog
	scenarios []string // empty if the command takes no scenario
	options   sweep.Options
	runsGrid  bool
}

// parse returns false if the flags or the arguments of a command line are not valid.
func (c *command) parse(args []string) (r request, ok bool) {
	trial := c.silentCopy()
	root := trial.root()
	cmd, _, _ := root.Find(args)
	_, rest, _ := root.Find(settings.KeysAsFlags(trial.Env, cmd, args))
	cmd.InitDefaultHelpFlag()
	if cmd.ParseFlags(rest) != nil {
		return r, false
	}
	flags := cmd.Flags()
	if flags.Lookup("crash") == nil { // only the commands for scenarios have that flag
		return r, true
	}
	r.scenarios = flags.Args()
	if cmd.ValidateArgs(r.scenarios) != nil || cmd.PreRunE(cmd, r.scenarios) != nil {
		return r, false
	}
	r.options.Set, _ = flags.GetStringArray("set")
	if flags.Lookup("vary") != nil {
		r.options.Vary, _ = flags.GetStringArray("vary")
		r.options.Seeds, _ = flags.GetString("seeds")
		r.options.Full, _ = flags.GetBool("full")
		isHunt, _ := flags.GetBool("hunt")
		r.runsGrid = !isHunt
	}
	r.catalog = c.Catalog
	if trial.Protocol != "" {
		r.catalog = r.catalog.StartersFirst()
		r.scenarios = []string{trial.Protocol}
	}
	if len(r.scenarios) == 0 && cli.HasScenario(".") {
		r.scenarios = []string{"."}
	}
	return r, true
}

// anyScenario reports whether a scenario of the request is valid, or whether it has none. One scenario is enough, since
// compare gives a parameter only to the protocols that have it.
func (r request) anyScenario(isValid func(name string) bool) bool {
	return len(r.scenarios) == 0 || slices.ContainsFunc(r.scenarios, isValid)
}

func (r request) opens(name string) bool {
	_, _, err := r.catalog.Open(name, r.options.Set...)
	return err == nil
}

func (r request) hasValidGrid(name string) bool {
	_, err := sweep.New(r.catalog, name, r.options)
	return err == nil
}

// accepts reports whether a command line has valid flags, which fit its scenario. It checks the grid only if --vary or
// --seeds is given, since a large grid is too slow to check for every subset of the flags.
func (c *command) accepts(args []string) bool {
	r, ok := c.parse(args)
	if !ok {
		return false
	}
	if len(r.options.Vary) > 0 || r.options.Seeds != "" {
		return r.anyScenario(r.hasValidGrid)
	}
	return r.anyScenario(r.opens)
}

// refusesGrid reports whether an accepted command line would run a grid that has an error.
func (c *command) refusesGrid(args []string) bool {
	r, _ := c.parse(args)
	return r.runsGrid && !r.anyScenario(r.hasValidGrid)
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

// examplesOf returns further lines of an error, with the first examples of a command.
func examplesOf(cmd *cobra.Command) string {
	if cmd.Example == "" {
		return ""
	}
	const shown = 3
	lines := strings.Split(cmd.Example, "\n")
	return "\nfor example:\n" + strings.Join(lines[:min(len(lines), shown)], "\n")
}
