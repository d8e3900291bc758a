package settings

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"lightcone/internal/analysis/limit"
	"lightcone/internal/input/document"
	"lightcone/internal/text/prose"
)

// This file turns the flags that describe a deployment into overrides. The scenario validates the names and the numbers.

// A flagItem is one NAME=VALUE of a flag such as --sites.
type flagItem struct{ name, value string }

// flagItemSyntax admits no character that has a meaning in YAML's flow style. It admits all letters, so that the
// scenario's error can name one that is not allowed.
var flagItemSyntax = regexp.MustCompile(`^\s*([\w\pL\pM. -]*[\w\pL\pM])\s*(?:[=:]\s*([\w.µ+ -]*[\wµ]))?\s*$`)

// flagItems splits a list such as east=2,west=1. An item without = has only a name. ok is false if the syntax is wrong.
func flagItems(text string) (items []flagItem, ok bool) {
	for item := range strings.SplitSeq(text, ",") {
		parts := flagItemSyntax.FindStringSubmatch(item)
		if parts == nil {
			return nil, false
		}
		items = append(items, flagItem{parts[1], parts[2]})
	}
	return items, true
}

// isYAML reports whether the value of a flag is written as in a file.
func isYAML(value string) bool { return strings.HasPrefix(value, "{") || strings.HasPrefix(value, "[") }

func setsSites(value string) (string, error) {
	sites, err := sitesMapping(value)
	return "sites=" + sites, err
}

// sitesMapping returns the value of the key sites for a value of --sites. A site without a number has one server.
func sitesMapping(value string) (string, error) {
	if isYAML(value) {
		return value, nil
	}
	items, ok := flagItems(value)
	if !ok {
		return "", errors.New("sites with their servers, as in --sites east=2,west=1")
	}
	var order []string
	servers := map[string]string{}
	zones := map[string][]string{}
	for _, item := range items {
		site, zone, hasZone := strings.Cut(item.name, ".")
		count := cmp.Or(item.value, "1")
		switch {
		case !slices.Contains(order, site):
			order = append(order, site)
		case !hasZone || servers[site] != "":
			return "", fmt.Errorf("%s once, or each of its zones once, as in %[1]s.a=2,%[1]s.b=1", site)
		}
		if hasZone {
			zones[site] = append(zones[site], zone+": "+count)
		} else {
			servers[site] = count
		}
	}
	entry := func(site string) string { return site + ": " + cmp.Or(servers[site], flowMapping(zones[site])) }
	return flowMapping(prose.Strings(order, entry)), nil
}

func flowMapping(entries []string) string { return "{" + strings.Join(entries, ", ") + "}" }

// variedSites returns the factor that a repeated --sites stands for. Its levels are labeled as the user typed them.
func variedSites(values []string) (setting, error) {
	var cases []string
	for i, value := range values {
		sites, err := sitesMapping(value)
		if err != nil {
			return setting{}, fmt.Errorf("lightcone: --sites is %q, want %w", value, err)
		}
		if slices.Contains(values[:i], value) {
			return setting{}, fmt.Errorf("lightcone: got --sites %s twice, want different layouts", value)
		}
		cases = append(cases, document.Quoted(value)+": {sites: "+sites+"}")
	}
	return setting{
		override: "vary.sites={cases: " + flowMapping(cases) + "}",
		typed:    "--sites " + strings.Join(values, " --sites "),
	}, nil
}

// takeSiteFactors removes the factors sites and rtt from --vary, and returns them as settings. A command reads its scenario
// before it adds the factors of --vary, and each of these two keys is invalid without the other.
func takeSiteFactors(cmd *cobra.Command) (settings []setting) {
	flag := cmd.Flags().Lookup("vary")
	if flag == nil {
		return nil
	}
	list := flag.Value.(pflag.SliceValue)
	var others []string
	for _, factor := range list.GetSlice() {
		key, levels, _ := strings.Cut(factor, "=")
		if from, to, _ := limit.Cut(levels); isSearch(cmd, levels) {
			levels = fmt.Sprintf("{from: %s, to: %s}", from, to)
		}
		if levels = levelsAsYAML(levels); levels != "" && (key == "sites" || key == "rtt") {
			settings = append(settings, setting{"vary." + key + "=" + levels, "--vary " + factor})
		} else {
			others = append(others, factor)
		}
	}
	_ = list.Replace(others) // a list of strings takes any value
	return settings
}

// levelsAsYAML returns the levels of --vary as a file has them. It returns "" for invalid ones, which the sweep reports.
func levelsAsYAML(levels string) string {
	levels = strings.TrimSpace(levels)
	list, problems := document.Parse("", []byte("["+levels+"]"))
	switch {
	case list == nil || len(problems) > 0 || len(list.Items) == 0:
		return ""
	case len(list.Items) == 1 && isYAML(levels): // already a list, a range or cases
		return levels
	}
	return "[" + levels + "]"
}

func setsRoundTrips(value string) (string, error) {
	if isYAML(value) || !strings.ContainsAny(value, ",=:") {
		return "rtt=" + value, nil
	}
	items, ok := flagItems(value)
	if !ok {
		return "", errors.New("one round trip, or one for each pair of sites, as in --rtt 30ms or --rtt east-west=60ms,default=30ms")
	}
	entry := func(item flagItem) string {
		if item.value == "" { // a time without a pair
			return "default: " + item.name
		}
		return item.name + ": " + item.value
	}
	return "rtt=" + flowMapping(prose.Strings(items, entry)), nil
}

// setsList returns the override of a key that takes one name or several.
func setsList(key string) func(string) (string, error) {
	return func(value string) (string, error) {
		if strings.Contains(value, ",") && !isYAML(value) {
			value = flowList(value)
		}
		return key + "=" + value, nil
	}
}

func flowList(items string) string {
	return "[" + strings.Join(prose.Strings(strings.Split(items, ","), strings.TrimSpace), ", ") + "]"
}

func setsClients(value string) (string, error) {
	if _, err := strconv.Atoi(value); err == nil {
		return "clients.count=" + value, nil // the clients keep their other settings
	}
	if isYAML(value) {
		return "clients=" + value, nil
	}
	if numberList.MatchString(value) {
		return "", fmt.Errorf("sites or one number; a sweep compares several numbers, as in --vary clients.count=%s", value)
	}
	return "clients=" + flowList(value), nil
}

var numberList = regexp.MustCompile(`^\d+(,\d+)+$`)
