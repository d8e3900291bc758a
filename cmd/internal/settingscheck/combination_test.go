package settingscheck

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"lightcone/internal/text/quote"
)

// source says where the user wrote a setting.
type source string

const (
	inFile     source = "key in a file"
	asFlag     source = "flag"
	asFlags    source = "repeated flag"
	asSet      source = "--set"
	asVary     source = "--vary"
	inVary     source = "factor in a file"
	inCase     source = "case"
	asArgument source = "argument" // a protocol of compare
)

// A setting is one value that the user gives to a key.
type setting struct {
	*knob
	choice int // the index of the value
	source source
}

func (s setting) value() string { return s.values[s.choice] }

func (s setting) override() string { return s.key + "=" + s.value() }

// describesSitesInFile reports whether the setting takes the place of a file's nodes and network.
func (s setting) describesSitesInFile() bool {
	return s.replaces != nil && slices.Contains([]source{inFile, inVary, inCase}, s.source)
}

// A factor has levels, each with the settings that it makes. Only a case can have more or fewer than one.
type factor struct {
	source source
	levels [][]setting
}

// values returns the levels of a factor that varies one key.
func (f factor) values() (values []string) {
	for _, level := range f.levels {
		values = append(values, level[0].value())
	}
	return values
}

// list returns the values as YAML.
func (f factor) list() string { return "[" + strings.Join(f.values(), ", ") + "]" }

func (f factor) key() string { return f.levels[0][0].key }

// A combination is a command line, with the file that it reads.
type combination struct {
	command  string // a subcommand, or planHunt
	subject  string // a protocol, a built-in study or fileName; "" for compare
	protocol string // the subject's
	seed     int    // the first
	seeds    int    // how many
	swarm    bool   // hunt a file with --swarm

	// settings hold for all points. Unless the subject is a file, the first is the duration, which keeps the runs short.
	settings []setting
	factors  []factor
}

const (
	planHunt = "plan --hunt"
	fileName = "mine.yaml"
)

func (c combination) hunts() bool { return c.command == "hunt" || c.command == planHunt }

// sweeps reports whether the combination describes a sweep. What show prints is a sweep if it has factors.
func (c combination) sweeps() bool {
	return slices.Contains([]string{"sweep", "plan", "compare"}, c.command) || len(c.factors) > 0
}

// as returns the same settings for another command.
func (c combination) as(command string) combination {
	c.command = command
	return c
}

// args returns the command line, without the flags that only select the output.
func (c combination) args() []string {
	args := strings.Fields(c.command)
	if c.subject != "" {
		args = append(args, c.subject)
	}
	for _, f := range c.factors {
		switch {
		case f.source == asArgument:
			args = append(args, f.values()...)
		case f.source == asFlags:
			for _, level := range f.levels {
				args = append(args, "--"+level[0].flag, level[0].typed[level[0].choice])
			}
		case f.source == asVary && c.command == "show": // show has no --vary
			args = append(args, "--set", "vary."+f.key()+"="+f.list())
		case f.source == asVary && strings.ContainsAny(strings.Join(f.values(), ""), "{["): // commas alone would be ambiguous
			args = append(args, "--vary", f.key()+"="+f.list())
		case f.source == asVary:
			args = append(args, "--vary", f.key()+"="+strings.Join(f.values(), ","))
		}
	}
	for _, s := range c.settings {
		switch {
		case s.source == asSet:
			args = append(args, "--set", s.override())
		case s.source == asFlag && s.typed != nil:
			args = append(args, "--"+s.flag, s.typed[s.choice])
		case s.source == asFlag:
			args = append(args, "--"+s.flag, s.value())
		}
	}
	return append(args, c.seedArgs()...)
}

// seedArgs returns the flags that select the seeds.
func (c combination) seedArgs() []string {
	seeds := fmt.Sprintf("%d..%d", c.seed, c.seed+c.seeds-1)
	switch {
	case c.command == "show":
		return nil
	case c.command == "run" || c.command == "trace":
		return []string{"--seed", strconv.Itoa(c.seed)}
	case c.swarm:
		return []string{"--seeds", seeds, "--swarm"}
	}
	return []string{"--seeds", seeds}
}

// file returns the text of the scenario file, or "" if the subject is built in.
func (c combination) file() string {
	if c.subject != fileName {
		return ""
	}
	keys := map[string]string{"protocol": c.protocol, "nodes": "3", "duration": "2s", "network": "lan", "timers": "auto", "clients": "3"}
	if slices.ContainsFunc(c.points()[0], setting.describesSitesInFile) {
		delete(keys, "nodes")
		delete(keys, "network")
	}
	for _, s := range c.settings {
		if s.source != inFile {
			continue
		}
		section, name, isNested := strings.Cut(s.key, ".")
		switch {
		case !isNested:
			keys[section] = s.value()
		case section == "clients" && name != "count": // the count is required
			keys[section] = fmt.Sprintf("{count: 3, %s: %s}", name, s.value())
		default:
			keys[section] = fmt.Sprintf("{%s: %s}", name, s.value())
		}
	}
	if vary := c.varySection(); vary != "" {
		keys["vary"] = vary
	}
	var text strings.Builder
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		fmt.Fprintf(&text, "%s: %s\n", key, keys[key])
	}
	return text.String()
}

// varySection returns the factors that are written in the file, or "" if it has none.
func (c combination) varySection() string {
	var factors []string
	for _, f := range c.factors {
		switch f.source {
		case inVary:
			factors = append(factors, fmt.Sprintf("%q: %s", f.key(), f.list()))
		case inCase:
			var cases []string
			for i, level := range f.levels {
				var keys []string
				for _, s := range level {
					keys = append(keys, fmt.Sprintf("%q: %s", s.key, s.value()))
				}
				cases = append(cases, fmt.Sprintf("%c: {%s}", 'a'+i, strings.Join(keys, ", ")))
			}
			factors = append(factors, "setup: {cases: {"+strings.Join(cases, ", ")+"}}")
		}
	}
	if factors == nil {
		return ""
	}
	return "{" + strings.Join(factors, ", ") + "}"
}

// String returns the command line as a shell takes it, followed by the file.
func (c combination) String() string {
	line := commandLine(c.args())
	if file := c.file(); file != "" {
		line += "\nwith " + fileName + ":\n" + file
	}
	return line
}

func commandLine(args []string) string {
	line := "lightcone"
	for _, arg := range args {
		line += " " + quote.ShellUnlessPlain(arg, "_.-:/+=,%@")
	}
	return line
}

// points returns, for each point of the grid, all settings that the user made for it.
func (c combination) points() [][]setting {
	points := [][]setting{c.settings}
	for _, f := range c.factors {
		var crossed [][]setting
		for _, point := range points {
			for _, level := range f.levels {
				crossed = append(crossed, slices.Concat(point, level))
			}
		}
		points = crossed
	}
	return points
}

// shorter returns the combinations that lack one factor or one setting of c.
func (c combination) shorter() (list []combination) {
	for i, f := range c.factors {
		if f.source != asArgument {
			d := c
			d.factors = without(c.factors, i)
			list = append(list, d)
		}
		if f.source != inCase {
			continue
		}
		for j, level := range f.levels {
			for k := range level {
				d := c
				d.factors = slices.Clone(c.factors)
				d.factors[i].levels = slices.Clone(f.levels)
				d.factors[i].levels[j] = without(level, k)
				list = append(list, d)
			}
		}
	}
	for i := range c.settings {
		keepsRunsShort := i == 0 && c.subject != fileName
		if !keepsRunsShort {
			d := c
			d.settings = without(c.settings, i)
			list = append(list, d)
		}
	}
	return list
}

func without[T any](list []T, i int) []T { return slices.Concat(list[:i], list[i+1:]) }
