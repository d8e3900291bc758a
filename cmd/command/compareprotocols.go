package command

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
	"lightcone/cmd/internal/scenarios/lineup"
	"lightcone/experiments/result"
	"lightcone/internal/text/prose"
	"lightcone/protocols/declare"
)

// namesProtocols reports whether the arguments of compare are protocols or scenarios. A folder of results takes precedence
// over a protocol of its name.
func (c *command) namesProtocols(args []string) bool {
	hasResults := func(arg string) bool {
		_, err := os.Stat(filepath.Join(arg, result.ManifestName))
		return err == nil
	}
	if slices.ContainsFunc(args, hasResults) {
		return false
	}
	return slices.ContainsFunc(args, func(arg string) bool {
		names := prose.Strings(c.Catalog.Protocols(), func(p declare.Protocol) string { return p.Name })
		for _, s := range c.Catalog.Unlisted() {
			names = append(names, s.Name())
		}
		if _, isBuiltIn := c.Catalog.Study(arg); isBuiltIn || c.isProtocol(arg) {
			return true
		}
		info, missing := os.Stat(arg)
		if missing != nil {
			return len(arg) > 3 && nearestWord(arg, names) != "" // a misspelled name
		}
		if info.IsDir() {
			return cli.HasScenario(arg)
		}
		return slices.Contains([]string{".yaml", ".yml"}, filepath.Ext(arg))
	})
}

func (c *command) isProtocol(name string) bool {
	return slices.ContainsFunc(c.Catalog.Protocols(), func(p declare.Protocol) bool { return p.Name == name })
}

// compareProtocols sweeps the starters of protocols, or scenarios, side by side.
func (c *command) compareProtocols(cmd *cobra.Command, names []string, f comparing) error {
	if f.only {
		return cli.Usage(cmd, errors.New("lightcone: --only-differences is for folders of results, and cannot be used with protocols"))
	}
	request := lineup.Request{Protocols: names, Options: f.options}
	if given, _ := cmd.Flags().GetStringArray("nodes"); len(given) > 0 { // the flag is a string array
		replicas, err := strconv.Atoi(given[0])
		if err != nil || replicas < 1 {
			return cli.Usage(cmd, fmt.Errorf("lightcone: --nodes is %q, want the number of replicas, from 1", given[0]))
		}
		request.Replicas = replicas
		flag := slices.Index(f.options.Set, "nodes="+given[0])
		request.Options.Set = slices.Delete(f.options.Set, flag, flag+1)
	}
	w, forStress, err := lineup.Sweep(c.Catalog, request)
	if err != nil {
		return err
	}
	c.SayStarters(names...)
	if forStress != nil {
		fmt.Fprintf(c.Err, "warning: compare does not judge %s; use %s stress for that\n", prose.And(forStress), c.Name)
	}
	if w.Rewritten == "" {
		fmt.Fprintln(c.Err, "warning: study.yaml cannot hold these flags; the report has the command that repeats the sweep")
	}
	if err := possible(w.Scenario.Name, w.Extent()); err != nil {
		return err
	}
	f.isAdHoc = true
	return c.runSweep(w, f.sweeping)
}

// refuseSweepFlags returns an error if a comparison of folders has a flag that only a comparison of protocols takes.
func refuseSweepFlags(cmd *cobra.Command) error {
	if givenBesides(cmd, "metric", "only-differences", "verbose", "json") != "" {
		return cli.Usage(cmd, errors.New("lightcone: the folders have been run already, so only --metric, --only-differences, --verbose and --json apply"))
	}
	return nil
}
