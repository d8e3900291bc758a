package command

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"lightcone/cmd/internal/cli"
	"lightcone/cmd/internal/scenarios/starterhunt"
	"lightcone/experiments/scenario"
	"lightcone/internal/setup/precedence"
)

func addAlsoFlag(cmd *cobra.Command, also *[]string) {
	cmd.Flags().StringSliceVar(also, "also", nil, "in the hunt of a protocol's starter, add these `faults`: "+strings.Join(starterhunt.Requests(), ", "))
}

// getsFaults reports whether a hunt chooses the faults for a scenario. A file never gets any, even if it is a copy of a starter.
func getsFaults(s *scenario.Scenario) bool { return s.IsStarter() && starterhunt.Applies(s) }

// openHunt returns the scenario to hunt, and whether the hunt is a swarm. cmd must have the flag --swarm.
func (c *command) openHunt(cmd *cobra.Command, arg string, sets, also []string) (s *scenario.Scenario, isSwarm bool, err error) {
	s, _, err = c.Catalog.Open(arg, sets...)
	if err != nil {
		return nil, false, err
	}
	c.SayStarters(arg)
	isSwarm = s.Swarm != nil || getsFaults(s)
	if cmd.Flags().Changed("swarm") {
		isSwarm, _ = cmd.Flags().GetBool("swarm")
	}
	if !getsFaults(s) || !isSwarm {
		if also != nil {
			return nil, false, cli.Usage(cmd, errors.New("lightcone: --also needs the swarm hunt of a starter without faults of your own; name a protocol, or add to the key faults"))
		}
		return s, isSwarm, nil
	}
	s, added, err := starterhunt.Of(s, also)
	if err != nil {
		return nil, false, err
	}
	show := c.CommandOn("show", arg) + " --hunt"
	if also != nil {
		show += " --also " + strings.Join(also, ",")
	}
	for _, set := range sets {
		show += " --set " + cli.PathArgument(set)
	}
	// The file has these values too, but only an override keeps a swarm from varying one.
	again := c.CommandOn("hunt", "hunt.yaml") + " --swarm"
	for _, set := range s.Set() {
		if !precedence.Appends(precedence.Path(set)) {
			again += " --set " + cli.PathArgument(set)
		}
	}
	if err := cli.AdmitScenario(s); err != nil { // Acting makes runs
		return nil, false, err
	}
	faults, warnings := starterhunt.Acting(s, added)
	fmt.Fprintln(c.Err, c.Wrapped(fmt.Sprintf("%s: a swarm hunt that adds %s", arg, cmp.Or(faults.String(), "no faults"))))
	for _, warning := range warnings {
		fmt.Fprintln(c.Err, c.Wrapped("warning: "+warning))
	}
	fmt.Fprintf(c.Err, "as a file: %s > hunt.yaml; %s\n", show, again)
	return s, true, nil
}
