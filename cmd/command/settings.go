package command

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"lightcone/experiments/document"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/setup/precedence"
	"lightcone/internal/text/prose"
)

// A settingFlag is a flag that stands for --set with a common key.
type settingFlag struct {
	name, usage string
	repeatable  bool
	// override returns the key=value for a value of the flag. The error is the "want" part of a message.
	override func(value string) (string, error)
}

// settingFlags come before --set, in this order.
var settingFlags = []settingFlag{
	{name: "nodes", usage: "`number` of nodes", override: setsKey("nodes")},
	{name: "sites", usage: "`servers` in each site, such as east=2,west=1; sea.a=2 names a zone, and a server can be a learner or a witness: west=1+learner", override: setsSites},
	{name: "rtt", usage: "round-trip `time` between sites: 30ms, or east-west=60ms,default=30ms; AWS region names need none", override: setsRoundTrips},
	{name: "leader", usage: "`sites` in which the leader is placed, the best first: east, or east,central", override: setsList("leader")},
	{name: "clients", usage: "`sites` that have a client, such as east,west (default: all), or the number of clients", override: setsClients},
	{name: "failures", usage: "random crashes as `down for/every`, such as server=1h/90d,zone=4h/2y,site=8h/5y; stress computes the downtime per year", override: setsFailures},
	{name: "duration", usage: "virtual `time` to simulate, such as 30s", override: setsKey("duration")},
	{name: "network", usage: "`network`: lan, wan, 'sync(delta=10ms)', 'partial(gst=20s)' or async", override: setsKey("network")},
	{name: "latency", usage: "one-way `delay` of messages, such as 5ms or 10ms..50ms", override: setsKey("network.latency")},
	{name: "loss", usage: "`share` of messages that are lost, such as 1%", override: setsKey("network.loss")},
	{name: "drift", usage: "`drift` of the clocks in ppm, % or ms/s: a range such as -50ppm..50ppm, or one for each node, such as 50ppm,-50ppm", override: setsDrift},
	{name: "crash", usage: "crash `NODES[@AT[+FOR]]`, such as leader, a site, 2@10s or 0,1@10s+5s; by default at a third of the run, for good", repeatable: true, override: addsFault("crash")},
	{name: "partition", usage: "cut off `NODES[@AT[+FOR]]`, as for --crash; 0,1/2,3,4 or east/west names both sides", repeatable: true, override: addsFault("partition")},
}

func setsKey(key string) func(string) (string, error) {
	return func(value string) (string, error) { return key + "=" + value, nil }
}

func setsDrift(value string) (string, error) {
	if strings.Contains(value, ",") && !strings.ContainsAny(value, "([") {
		value = "[" + value + "]"
	}
	return "clocks.drift=" + value, nil
}

// faultFlag matches NODES[@AT[+FOR]], where NODES may have two sides.
var faultFlag = regexp.MustCompile(`^([\w.-]+(?:,[\w.-]+)*)(?:/([\w.-]+(?:,[\w.-]+)*))?(?:@([\w.µ ]+)(?:\+([\w.µ ]+))?)?$`)

func addsFault(kind string) func(string) (string, error) {
	return func(value string) (string, error) {
		parts := faultFlag.FindStringSubmatch(value)
		if parts == nil || parts[2] != "" && kind != "partition" {
			return "", fmt.Errorf("a role, a site or node numbers, and perhaps a time and a length, as in --%[1]s leader or --%[1]s 0,1@10s+5s", kind)
		}
		nodes, otherSide, at, length := parts[1], parts[2], parts[3], parts[4]
		switch {
		case otherSide != "":
			nodes = fmt.Sprintf("[[%s], [%s]]", nodes, otherSide)
		case strings.Contains(nodes, ","):
			nodes = "[" + nodes + "]"
		}
		keys := kind + ": " + strings.ReplaceAll(strings.ReplaceAll(nodes, ", ", ","), ",", ", ")
		if at != "" {
			keys += ", at: " + at
		}
		if length != "" {
			keys += ", for: " + length
		}
		return "faults[]={" + keys + "}", nil
	}
}

// sweepingCommands take a repeated --sites as a factor.
var sweepingCommands = []string{"sweep", "compare", "stress", "plan", "show"}

// addSettingFlags gives a command the settingFlags. The command stress chooses its own faults and their times.
func addSettingFlags(cmd *cobra.Command) {
	for _, f := range settingFlags {
		if cmd.Name() != "stress" || !slices.Contains([]string{"duration", "crash", "partition"}, f.name) {
			cmd.Flags().StringArray(f.name, nil, f.usage)
		}
	}
}

// A setting is an override, with the flag and the value that the user typed for it.
type setting struct{ override, typed string }

// gatherSettings replaces the values of --set by all the settings of the command line, in the order of precedence.
func (c *command) gatherSettings(cmd *cobra.Command, hasSettingFlags bool) error {
	var settings []setting
	if hasSettingFlags {
		var err error
		if settings, err = flagSettings(cmd); err != nil {
			return usage(cmd, err)
		}
		settings = append(settings, takeSiteFactors(cmd)...)
	}
	for _, s := range settings {
		c.typedAs = append(c.typedAs, "--set "+s.override+": ", s.typed+": ")
	}
	set := cmd.Flags().Lookup("set")
	list := set.Value.(pflag.SliceValue)
	for _, override := range list.GetSlice() {
		settings = append(settings, setting{override, "--set " + override})
	}
	if settings == nil {
		return nil
	}
	settings = precedence.Order(settings, func(s setting) string { return precedence.Path(s.override) })
	c.warnOfRepeatedKeys(settings)
	set.Changed = true
	return list.Replace(prose.Strings(settings, func(s setting) string { return s.override }))
}

// flagSettings returns the settings that the settingFlags of a command line stand for.
func flagSettings(cmd *cobra.Command) (settings []setting, err error) {
	for _, f := range settingFlags {
		flag := cmd.Flags().Lookup(f.name)
		if flag == nil {
			continue
		}
		values := flag.Value.(pflag.SliceValue).GetSlice()
		if f.name == "sites" && len(values) > 1 && slices.Contains(sweepingCommands, cmd.Name()) {
			layouts, err := variedSites(values)
			if err != nil {
				return nil, err
			}
			settings = append(settings, layouts)
			continue
		}
		if len(values) > 1 && !f.repeatable {
			return nil, fmt.Errorf("lightcone: got --%s %d times, want it once; a sweep can compare values with --vary", f.name, len(values))
		}
		for _, value := range values {
			override, err := f.override(value)
			if err != nil {
				return nil, fmt.Errorf("lightcone: --%s is %q, want %w", f.name, value, err)
			}
			settings = append(settings, setting{override, "--" + f.name + " " + value})
		}
	}
	return settings, nil
}

// warnOfRepeatedKeys names each setting whose key another one sets too, and wins. Items of lists are left out, since a
// path such as faults[-1].at can name another item each time.
func (c *command) warnOfRepeatedKeys(settings []setting) {
	for i, s := range settings {
		for _, later := range slices.Backward(settings[i+1:]) {
			if path := precedence.Path(later.override); s.gives(path) {
				if later.override != s.override && !strings.ContainsAny(path, "[+") {
					fmt.Fprintln(c.err, wrapped(fmt.Sprintf("warning: %s has no effect on %s, since %s sets it too", s.typed, path, later.typed)))
				}
				break
			}
		}
	}
}

// gives reports whether a setting gives a key a value, under any of its names or inside a mapping.
func (s setting) gives(path string) bool {
	o, _ := document.ParseOverride(s.override)
	switch {
	case o.Value == nil: // reading the scenario reports that
		return false
	case precedence.Contains(o.Path, path):
		return o.Value.Given(path[len(o.Path)+1:]) != nil
	}
	return o.Path == path || slices.Contains(document.OtherNames(o.Path), path)
}

// addProtocolFlag lets --protocol NAME take the place of a command's scenario argument.
func (c *command) addProtocolFlag(cmd *cobra.Command) {
	cmd.Flags().StringVar(&c.protocol, "protocol", "", "use the starter scenario of the protocol with this `name`, even if a built-in scenario or a file has that name")
	checkArgs, run := cmd.Args, cmd.RunE
	cmd.Args = func(cmd *cobra.Command, args []string) error {
		switch {
		case c.protocol != "" && len(args) > 0:
			return usage(cmd, fmt.Errorf("lightcone: got both %s and --protocol, want one of them; to change a scenario's protocol, use --set protocol=%s", args[0], c.protocol))
		case c.protocol != "" || checkArgs == nil:
			return nil
		}
		return checkArgs(cmd, args)
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if c.protocol == "" {
			return run(cmd, args)
		}
		if _, err := c.catalog.Starter(c.protocol); err != nil {
			return err
		}
		c.catalog = c.catalog.StartersFirst()
		return run(cmd, []string{c.protocol})
	}
}

// addScenarioFlags adds the flags of this file to the commands that take a scenario.
func (c *command) addScenarioFlags(root *cobra.Command) {
	for _, cmd := range root.Commands() {
		name := cmd.Name()
		takesSettings := slices.Contains([]string{"run", "sweep", "hunt", "trace", "plan", "show", "stress"}, name)
		hasSettingFlags := takesSettings || name == "compare"
		if hasSettingFlags {
			addSettingFlags(cmd)
		}
		if cmd.Flags().Lookup("set") != nil {
			cmd.PreRunE = func(cmd *cobra.Command, _ []string) error { return c.gatherSettings(cmd, hasSettingFlags) }
		}
		if takesSettings || name == "explore" {
			c.addProtocolFlag(cmd)
		}
	}
}

// warnOfSetup prints the warnings that a scenario has before any run. It is for commands that write a file and run nothing.
func (c *command) warnOfSetup(s *scenario.Scenario) {
	for _, note := range s.ClassifiedReservations() {
		if note.Class == caveats.Setup {
			fmt.Fprintln(c.err, wrapped("warning: "+note.Text))
		}
	}
}

// derivedLines returns the values that the short forms of a scenario have chosen, as lines of output.
func derivedLines(derived []string) string {
	if len(derived) == 0 {
		return ""
	}
	return wrapped("derived: "+strings.Join(derived, "; ")) + "\n"
}

// isStarter reports whether a scenario is the starter of its protocol, perhaps with overrides.
func isStarter(s *scenario.Scenario) bool {
	if _, err := s.Catalog().Starter(s.Name); err != nil {
		return false
	}
	starter, _, err := s.Catalog().StartersFirst().Open(s.Name, s.Set()...) // reading respells values such as 10%, and may raise the duration
	return err == nil && starter.Source() == s.Source()
}
