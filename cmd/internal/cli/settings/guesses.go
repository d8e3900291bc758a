package settings

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"lightcone/cmd/internal/cli"
	"lightcone/cmd/internal/scenarios/aliases"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/limit"
	"lightcone/internal/input/document"
	"lightcone/internal/setup/precedence"
)

// This file rewrites the flags that have only one meaning into their full form, before anything else reads them.

// seedCommands take --seed and --runs for --seeds.
var seedCommands = []string{"hunt", "sweep", "compare", "stress"}

func addSeedFlags(cmd *cobra.Command) {
	cmd.Flags().Uint64("seed", 0, "run only this seed or, with --runs, start at it")
	if cmd.Flags().Lookup("runs") == nil {
		cmd.Flags().Int("runs", 0, "number of seeds, like --seeds with a count")
	}
}

// spellSeeds turns --seed and --runs into --seeds.
func spellSeeds(cmd *cobra.Command) error {
	flags := cmd.Flags()
	hasSeed := flags.Changed("seed")
	hasRuns := flags.Changed("runs")
	if !hasSeed && (!hasRuns || cmd.Name() == "hunt") {
		return nil
	}
	first, _ := flags.GetUint64("seed")
	runs := 1
	if hasRuns {
		runs, _ = flags.GetInt("runs")
	}
	switch {
	case flags.Changed("seeds"):
		return errors.New("lightcone: got --seeds with --seed or --runs, want only one of them")
	case runs < 1 || uint64(runs-1) > math.MaxUint64-first:
		return fmt.Errorf("lightcone: --runs is %d, want at least 1, and no more than there are seeds", runs)
	case !hasSeed:
		return flags.Set("seeds", fmt.Sprint(runs))
	}
	flags.Lookup("runs").Changed = false
	return flags.Set("seeds", fmt.Sprintf("%d..%d", first, first+uint64(runs-1)))
}

// flagSynonyms maps the words that our own output uses for a setting to its flag.
var flagSynonyms = map[string]string{"delay": "latency", "delays": "latency", "clock-drift": "drift", "servers": "nodes"}

func usualFlagName(_ *pflag.FlagSet, name string) pflag.NormalizedName {
	return pflag.NormalizedName(cmp.Or(flagSynonyms[name], name))
}

// listFlags take one value, so a list can only be the levels of a factor.
var listFlags = []string{"nodes", "duration", "network", "latency", "loss"}

// oneNumber matches a value whose comma may be a decimal or a thousands separator, such as 0,5, 1,5ms or 1,000.
var oneNumber = regexp.MustCompile(`^(0,\d+|\d+,\d+[^,.\d]+|\d+(,0\d\d)+)$`)

// isList reports whether the value of a flag can only be several values.
func isList(value string) bool {
	outside := value
	for parenthesis.MatchString(outside) { // distributions can be nested
		outside = parenthesis.ReplaceAllString(outside, "")
	}
	levels, _ := document.Parse("", []byte("["+outside+"]"))
	return levels != nil && len(levels.Items) > 1 && !oneNumber.MatchString(value)
}

// isSearch reports whether a value is a range, in a command that has both --vary and a goal.
func isSearch(cmd *cobra.Command, value string) bool {
	_, _, isRange := limit.Cut(value)
	return isRange && listOf(cmd, "vary") != nil && cmd.Flags().Changed("goal")
}

// spellLists turns a flag with several values, as in --nodes 3,5,7, into --vary.
func (c *command) spellLists(cmd *cobra.Command) error {
	for _, name := range listFlags {
		values := listOf(cmd, name)
		if values == nil || len(values.GetSlice()) != 1 {
			continue
		}
		value := values.GetSlice()[0]
		switch {
		case isSearch(cmd, value) && (name == "nodes" || name == "loss"): // for the other flags, a range is a distribution
		case !isList(value):
			continue
		case listOf(cmd, "vary") == nil && name == "latency":
			return fmt.Errorf("lightcone: --latency is %q, want one delay, which is for both directions; the fault disturb delays one, "+
				"as in --set 'faults[]={kind: disturb, from: [0], to: [1], one-way: true, delay: 10ms, at: 0s}'", value)
		case listOf(cmd, "vary") == nil:
			err := fmt.Errorf("lightcone: --%s is %q, want one value; the command sweep takes several", name, value)
			return &cli.OtherCommandError{Err: err, Line: slices.Concat([]string{"sweep"}, c.Args[1:])}
		}
		factor := keyOfFlag(name) + "=" + value
		c.RecordFlag("--vary "+factor, "--"+name+" "+value)
		if err := errors.Join(values.Replace(nil), cmd.Flags().Set("vary", factor)); err != nil {
			return err
		}
	}
	return nil
}

var parenthesis = regexp.MustCompile(`\([^()]*\)`)

// listOf returns the values of a repeatable flag, or nil if the command lacks it.
func listOf(cmd *cobra.Command, name string) pflag.SliceValue {
	if flag := cmd.Flags().Lookup(name); flag != nil {
		return flag.Value.(pflag.SliceValue)
	}
	return nil
}

// keyOfFlag returns the key that one of the [Flags] sets, or "" if it adds to a list or there is no such flag.
func keyOfFlag(name string) string {
	for _, f := range Flags {
		if f.Name == name && !f.addsFault {
			override, _ := f.Override("{}")
			return precedence.Path(override)
		}
	}
	return ""
}

// spellKeys gives each key of --set and --vary its full path, as in network.loss for loss.
func (c *command) spellKeys(cmd *cobra.Command, args []string) {
	for _, flag := range []string{"set", "vary"} {
		list := listOf(cmd, flag)
		if list == nil || len(list.GetSlice()) == 0 {
			continue
		}
		settings := list.GetSlice()
		for i, text := range settings {
			key, value, _ := strings.Cut(text, "=")
			namesCases := flag == "vary" && strings.Contains(value, "cases")
			if keyOfFlag(key) == key || namesCases {
				continue
			}
			if paths := c.pathsOf(key, args); len(paths) == 1 {
				settings[i] = paths[0] + text[len(key):]
			}
		}
		_ = list.Replace(settings) // a list of strings takes any value
	}
}

// KeysAsFlags returns a command line in which each flag that is the name of one key, as in --fanout 3, is spelled with --set, or
// with --vary if it has several values. args starts with the command's name.
func KeysAsFlags(env *cli.Env, cmd *cobra.Command, args []string) (spelled []string) {
	c := &command{env}
	firstFlag := slices.IndexFunc(args, func(arg string) bool { return strings.HasPrefix(arg, "-") })
	if firstFlag < 1 || listOf(cmd, "set") == nil || slices.Contains(args, "--") {
		return args
	}
	cmd.InitDefaultHelpFlag()
	for i := 0; i < len(args); i++ {
		flag, isFlag := strings.CutPrefix(args[i], "--")
		name, value, hasValue := strings.Cut(flag, "=")
		takesNext := !hasValue && i+1 < len(args) && !strings.HasPrefix(args[i+1], "--")
		var paths []string
		if isFlag && (hasValue || takesNext) && cmd.Flags().Lookup(name) == nil {
			paths = c.pathsOf(name, args[1:firstFlag])
		}
		if len(paths) != 1 {
			spelled = append(spelled, args[i])
			continue
		}
		if takesNext {
			i++
			value = args[i]
		}
		inFull := []string{"--set", paths[0] + "=" + value}
		if isList(value) && listOf(cmd, "vary") != nil {
			inFull[0] = "--vary"
		}
		spelled = append(spelled, inFull...)
		c.RecordFlag(strings.Join(inFull, " "), "--"+name+" "+value)
	}
	return spelled
}

var plainWord = regexp.MustCompile(`^[A-Za-z][A-Za-z\d-]*$`)

// pathsOf returns the keys that a word can mean in the scenarios of a command line, if it is no key by itself.
func (c *command) pathsOf(word string, args []string) (paths []string) {
	catalog := c.Catalog
	switch {
	case c.Protocol != "":
		catalog = catalog.StartersFirst()
		args = []string{c.Protocol}
	case len(args) == 0:
		args = []string{cli.ScenarioArg(args)}
	}
	var files []*document.Value
	for _, arg := range args {
		in, err := catalog.Input(arg)
		if err != nil || in.Root == nil { // the command reports that
			return nil
		}
		files = append(files, in.Root)
	}
	if isAlias(word, files) && isTakenByProtocol(catalog, word, files) {
		return []string{word}
	}
	if isAlias(word, files) {
		return []string{"params." + word}
	}
	if !plainWord.MatchString(word) || catalog.HasKey(word) {
		return nil
	}
	for _, file := range files {
		if hasFactor(file, word) {
			return nil
		}
		if key := keyOfFlag(word); key != "" {
			return []string{key}
		}
		protocol := catalog.ProtocolOf(file)
		for _, path := range catalog.KeysLike(word, protocol.Name) {
			isExact := strings.HasSuffix(path, "."+strings.ToLower(word))
			section, _, _ := strings.Cut(path, ".")
			isDeeper := len(paths) > 0 && strings.Count(path, ".") > strings.Count(paths[0], ".")
			if isExact && hasSection(file, section) && !isDeeper && !slices.Contains(paths, path) {
				paths = append(paths, path)
			}
		}
		// A protocol with timers has a timeout of its own, whatever it calls that.
		if slices.Equal(paths, []string{"clients.timeout"}) && len(protocol.Starter.Timers) > 0 {
			return nil
		}
	}
	return paths
}

// hasSection reports whether a scenario's file has a section, or does by default.
func hasSection(file *document.Value, section string) bool {
	comesWithSites := section == "clients" && file.Get("sites") != nil
	return file.Get(section) != nil || comesWithSites || slices.Contains([]string{"params", "network", "clocks", "disk"}, section)
}

// isAlias reports whether a word is an alias of a setting in one of the files, and not the name of a factor.
func isAlias(word string, files []*document.Value) bool {
	return slices.ContainsFunc(files, func(file *document.Value) bool { return aliases.HasSetting(file, word) && !hasFactor(file, word) })
}

// isTakenByProtocol reports whether an alias has another meaning under params, as Kafka's acks does.
func isTakenByProtocol(catalog *scenario.Catalog, word string, files []*document.Value) bool {
	return slices.ContainsFunc(files, func(file *document.Value) bool {
		return aliases.IsTranslated(file, word) && slices.Contains(catalog.KeysLike(word, catalog.ProtocolOf(file).Name), "params."+word)
	})
}

func hasFactor(file *document.Value, name string) bool {
	vary := file.Get("vary")
	return vary != nil && vary.Key(name) != nil
}

var plainCount = regexp.MustCompile(`(^|,)\d+\b`)

// spellReplicas makes --nodes, and nodes in --set and --vary, count replicas, if the scenario gives its replicas and its witnesses separately.
func (c *command) spellReplicas(cmd *cobra.Command, args []string) {
	if cmd.Name() == "compare" { // it counts replicas by itself, for all its scenarios
		return
	}
	countsReplicas := func() bool {
		in, err := c.Catalog.Input(cli.ScenarioArg(args))
		if err != nil || in.Root == nil || c.Protocol != "" {
			return false
		}
		return in.Root.Given("params.witnesses") != nil && strings.Contains(in.Root.Follow("$.nodes").Raw, "replica")
	}
	for flag, prefix := range map[string]string{"nodes": "", "set": "nodes=", "vary": "nodes="} {
		list := listOf(cmd, flag)
		if list == nil {
			continue
		}
		values := list.GetSlice()
		for i, value := range values {
			if counts, ok := strings.CutPrefix(value, prefix); ok && strings.Trim(counts, "0123456789,") == "" && countsReplicas() {
				values[i] = prefix + plainCount.ReplaceAllString(counts, "$0 replicas")
				_ = list.Replace(values) // a list of strings takes any value
			}
		}
	}
}
