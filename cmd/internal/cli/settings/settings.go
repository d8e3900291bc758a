package settings

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/input/document"
	"lightcone/internal/setup/precedence"
	"lightcone/internal/text/prose"
)

// A Flag is a flag that stands for --set with a common key.
type Flag struct {
	Name, usage string
	addsFault   bool // only such a flag can be repeated
	// Override returns the key=value for a value of the flag. The error is the "want" part of a message.
	Override func(value string) (string, error)
}

// Flags come before --set, in this order.
var Flags = []Flag{
	{Name: "nodes", usage: "`number` of nodes", Override: setsKey("nodes")},
	{Name: "sites", usage: "`servers` in each site, such as east=2,west=1; sea.a=2 names a zone, and a server can be a learner or a witness: west=1+learner", Override: setsSites},
	{Name: "rtt", usage: "round-trip `time` between sites: 30ms, or east-west=60ms,default=30ms; AWS region names need none", Override: setsRoundTrips},
	{Name: "leader", usage: "`sites` in which the leader is placed, the best first: east, or east,central", Override: setsList("leader")},
	{Name: "clients", usage: "`sites` that have a client, such as east,west (default: all), or the number of clients", Override: setsClients},
	{Name: "failures", usage: "random crashes as `down for/every`, such as server=1h/90d,zone=4h/2y,site=8h/5y; stress computes the downtime per year", Override: setsFailures},
	{Name: "duration", usage: "virtual `time` to simulate, such as 30s", Override: setsKey("duration")},
	{Name: "network", usage: "`network`: lan, wan, 'sync(delta=10ms)', 'partial(gst=20s)' or async", Override: setsKey("network")},
	{Name: "latency", usage: "one-way `delay` of messages, such as 5ms or 10ms..50ms", Override: setsKey("network.latency")},
	{Name: "loss", usage: "`share` of messages that are lost, such as 1%", Override: setsKey("network.loss")},
	{Name: "drift", usage: "`drift` of the clocks in ppm, % or ms/s: a range such as -50ppm..50ppm, or one for each node, such as 50ppm,-50ppm", Override: setsDrift},
	{Name: "crash", usage: "crash `NODES[@AT[+FOR]]`, such as leader, a site, 2@10s or 0,1@10s+5s; by default while the protocol is at work, and for good", addsFault: true, Override: addsFault("crash")},
	{Name: "partition", usage: "cut off `NODES[@AT[+FOR]]`, as for --crash; 0,1/2,3,4 or east/west names the sides", addsFault: true, Override: addsFault("partition")},
	{Name: "isolate", usage: "cut each of `NODES[@AT[+FOR]]` off from all others, as for --crash; a site stays together with its clients", addsFault: true, Override: addsFault("isolate")},
	{Name: "pause", usage: "pause `NODES[@AT[+FOR]]`, as for --crash; they keep their state, and handle their messages afterward", addsFault: true, Override: addsFault("pause")},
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

// target matches a node, a role or a place, such as São Paulo. It admits no character that has a meaning in YAML's flow style.
const target = `[\w\pL\pM.-]+(?:[ '][\w\pL\pM.-]+)*`

// faultFlag matches NODES[@AT[+FOR]], where NODES may have several sides.
var faultFlag = regexp.MustCompile(strings.ReplaceAll(`^(NODE(?:,NODE)*)(?:/(NODE(?:[,/]NODE)*))?(?:@([\w.µ ]+)(?:\+([\w.µ ]+))?)?$`, "NODE", target))

// HasFault reports whether a command line has a flag that adds a fault.
func HasFault(cmd *cobra.Command) bool {
	return slices.ContainsFunc(Flags, func(f Flag) bool { return f.addsFault && cmd.Flags().Changed(f.Name) })
}

func addsFault(kind string) func(string) (string, error) {
	return func(value string) (string, error) {
		parts := faultFlag.FindStringSubmatch(value)
		if parts == nil || parts[2] != "" && kind != "partition" || strings.Contains(parts[1], "..") || value[0] == '-' {
			return "", fmt.Errorf("a role, a site or node numbers, and perhaps a time and a length, as in --%[1]s leader or --%[1]s 0,1@10s+5s", kind)
		}
		nodes, otherSides, at, length := parts[1], parts[2], parts[3], parts[4]
		switch {
		case otherSides != "":
			nodes = fmt.Sprintf("[[%s], [%s]]", nodes, strings.ReplaceAll(otherSides, "/", "], ["))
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

// addSettingFlags gives a command the [Flags]. The command stress chooses its own faults and their times.
func addSettingFlags(cmd *cobra.Command) {
	for _, f := range Flags {
		if cmd.Name() != "stress" || f.Name != "duration" {
			cmd.Flags().StringArray(f.Name, nil, f.usage)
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
			return cli.Usage(cmd, err)
		}
		settings = append(settings, takeSiteFactors(cmd)...)
	}
	for _, s := range settings {
		c.RecordFlag("--set "+s.override, s.typed)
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

// flagSettings returns the settings that the [Flags] of a command line stand for.
func flagSettings(cmd *cobra.Command) (settings []setting, err error) {
	for _, f := range Flags {
		flag := cmd.Flags().Lookup(f.Name)
		if flag == nil {
			continue
		}
		values := flag.Value.(pflag.SliceValue).GetSlice()
		if f.Name == "sites" && len(values) > 1 && slices.Contains(sweepingCommands, cmd.Name()) {
			layouts, err := variedSites(values)
			if err != nil {
				return nil, err
			}
			settings = append(settings, layouts)
			continue
		}
		if len(values) > 1 && !f.addsFault {
			return nil, fmt.Errorf("lightcone: got --%s %d times, want it once; a sweep can compare values with --vary", f.Name, len(values))
		}
		for _, value := range values {
			override, err := f.Override(value)
			if err != nil {
				return nil, fmt.Errorf("lightcone: --%s is %q, want %w", f.Name, value, err)
			}
			settings = append(settings, setting{override, "--" + f.Name + " " + value})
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
					fmt.Fprintln(c.Err, c.Wrapped(fmt.Sprintf("warning: %s has no effect on %s, since %s sets it too", s.typed, path, later.typed)))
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
	cmd.Flags().StringVar(&c.Protocol, "protocol", "", "use the starter scenario of the protocol with this `name`, even if a built-in scenario or a file has that name")
	checkArgs, run := cmd.Args, cmd.RunE
	cmd.Args = func(cmd *cobra.Command, args []string) error {
		switch {
		case c.Protocol != "" && len(args) > 0:
			return cli.Usage(cmd, fmt.Errorf("lightcone: got both %s and --protocol, want one of them; to change a scenario's protocol, use --set protocol=%s", args[0], c.Protocol))
		case c.Protocol != "" || checkArgs == nil:
			return nil
		}
		return checkArgs(cmd, args)
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if c.Protocol == "" {
			return run(cmd, args)
		}
		if _, err := c.Catalog.Starter(c.Protocol); err != nil {
			return err
		}
		c.Catalog = c.Catalog.StartersFirst()
		return run(cmd, []string{c.Protocol})
	}
}

// AddFlags adds the flags of this file to the commands that take a scenario.
func AddFlags(env *cli.Env, root *cobra.Command) {
	c := &command{env}
	for _, cmd := range root.Commands() {
		name := cmd.Name()
		takesSettings := slices.Contains([]string{"run", "sweep", "hunt", "trace", "plan", "show", "stress"}, name)
		hasSettingFlags := takesSettings || name == "compare"
		if hasSettingFlags {
			addSettingFlags(cmd)
		}
		if hasSettingFlags {
			cmd.Flags().SetNormalizeFunc(usualFlagName)
		}
		takesSeeds := slices.Contains(seedCommands, name)
		if takesSeeds {
			addSeedFlags(cmd)
		}
		if cmd.Flags().Lookup("set") != nil {
			cmd.PreRunE = func(cmd *cobra.Command, args []string) error {
				if isHunt(cmd) { // an example with a protocol's name stages one run, which leaves nothing to hunt
					c.Catalog = c.Catalog.StartersFirst()
				}
				err := c.spellLists(cmd)
				if takesSeeds {
					err = errors.Join(err, spellSeeds(cmd))
				}
				if err != nil {
					return cli.Usage(cmd, err)
				}
				c.spellKeys(cmd, args)
				c.spellReplicas(cmd, args)
				return c.gatherSettings(cmd, hasSettingFlags)
			}
		}
		if takesSettings || name == "explore" {
			c.addProtocolFlag(cmd)
		}
	}
}

// isHunt reports whether a command runs, plans or shows a hunt.
func isHunt(cmd *cobra.Command) bool {
	hasFlag, _ := cmd.Flags().GetBool("hunt") // false for a command without it
	return cmd.Name() == "hunt" || hasFlag || cmd.Flags().Changed("also")
}

// WarnOfSetup prints the warnings that a scenario has before any run. It is for commands that write a file and run nothing.
func WarnOfSetup(env *cli.Env, s *scenario.Scenario) {
	c := &command{env}
	for _, note := range s.ClassifiedReservations() {
		if note.Class == caveats.Setup {
			fmt.Fprintln(c.Err, c.Wrapped("warning: "+note.Text))
		}
	}
}

// DerivedLines returns the values that the short forms of a scenario have chosen, as lines of output.
func DerivedLines(c *cli.Env, derived []string) string {
	if len(derived) == 0 {
		return ""
	}
	return c.Wrapped("derived: "+strings.Join(derived, "; ")) + "\n"
}
