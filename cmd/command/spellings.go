package command

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"lightcone/cmd/internal/cli/settings"
	"lightcone/experiments/document"
	"lightcone/experiments/scenario"
	"lightcone/internal/text/nearest"
)

// spellings returns what a refused flag may mean, the likeliest first. Most of the results are invalid; the caller tries them.
func spellings(cmd *cobra.Command, scenarios []*scenario.Scenario, f typedFlag) [][]string {
	all := [][]string{f.words} // it may only have needed another flag
	switch {
	case f.name == "crash" || f.name == "partition":
		return append(all, withOtherTargets(f, scenarios)...)
	case f.value == "" && cmd.Flags().Lookup(f.name) != nil:
		return nil
	case f.name == "set" || f.name == "vary": // a top-level key may hide a parameter of the same name
		return append(all, []string{"--" + f.name, "params." + f.value})
	case cmd.Flags().Lookup(f.name) != nil:
		network := nearest.Name(f.value, []string{"lan", "wan", "sync", "partial", "async"})
		unit := "s"
		if f.name == "latency" || f.name == "rtt" {
			unit = "ms"
		}
		for _, value := range []string{f.value + unit, f.value + "%", cmp.Or(network, f.value)} {
			all = append(all, []string{"--" + f.name, value})
		}
		return append(all, []string{"--vary", f.name + "=" + f.value}) // a value such as 0,5% may have been a list
	}
	addKey := func(key string) {
		for _, value := range valuesLike(f.value) {
			all = append(all, settingOf(cmd, key, value))
		}
	}
	for _, s := range scenarios {
		for _, key := range s.Catalog().KeysLike(f.name, s.Protocol) {
			if strings.HasSuffix("."+key, "."+f.name) {
				addKey(key)
				all = append(all, slices.Concat([]string{"--nodes", f.value}, f.words)) // a count may exceed the default size
			}
		}
	}
	if near := nearestWord(f.name, flagNames(cmd)); near != "" {
		words := slices.Clone(f.words)
		words[0] = strings.Replace(words[0], f.name, near, 1)
		all = append(all, words)
	}
	for _, s := range scenarios {
		for _, key := range keysMeantBy(f, s) {
			addKey(key)
		}
	}
	for _, fault := range faultsMeantBy(f) {
		all = append(all, []string{"--set", fault})
	}
	return all
}

func flagNames(cmd *cobra.Command) (names []string) {
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			names = append(names, f.Name)
		}
	})
	return names
}

// keysMeantBy returns the synonyms and the plural of a flag's name. If its value is a word, as in --mode async, every parameter
// follows, since the word may be a choice of only one.
func keysMeantBy(f typedFlag, s *scenario.Scenario) []string {
	keys := slices.Concat(s.Catalog().KeysLike(f.name, s.Protocol), s.Catalog().KeysLike(f.name+"s", s.Protocol))
	if f.value == "" || strings.ContainsAny(f.value, "0123456789") {
		return keys
	}
	params := document.ParamsFormulaic(s.Params)
	for _, name := range slices.Sorted(maps.Keys(params)) {
		if choice, _ := params[name].(string); choice != "" {
			keys = append(keys, "params."+strings.ReplaceAll(name, "_", "-"))
		}
	}
	return keys
}

// valuesLike returns a value as it is, as a rate, as a list, and as the integers of a range.
func valuesLike(value string) []string {
	if value == "" {
		return []string{"true"}
	}
	values := []string{value, strings.ReplaceAll(value, ",", "/s,") + "/s", "[" + value + "]"}
	const mostLevels = 20
	var low, high uint16
	if _, err := fmt.Sscanf(value, "%d..%d\n", &low, &high); err == nil && low < high && high-low < mostLevels {
		values = append(values, integers(int(low), int(high)))
	}
	return values
}

// settingOf returns the arguments that set a key: --vary for several values, its own flag if it has one, and otherwise --set.
func settingOf(cmd *cobra.Command, key, value string) []string {
	if cmd.Flags().Lookup("vary") != nil && strings.Contains(value, ",") && !strings.ContainsAny(value, "([{") {
		return []string{"--vary", key + "=" + value}
	}
	for _, f := range settings.Flags {
		if override, _ := f.Override(value); override == key+"="+value && cmd.Flags().Lookup(f.Name) != nil {
			return []string{"--" + f.Name, value}
		}
	}
	return []string{"--set", key + "=" + value}
}

// withOtherTargets returns --crash or --partition for the nearest role, the leader and node 0, at the time that the user gave.
func withOtherTargets(f typedFlag, scenarios []*scenario.Scenario) (all [][]string) {
	when := f.value[strings.IndexByte(f.value, '@')+1:]
	first, last, _ := strings.Cut(when, "..")
	from, errFrom := time.ParseDuration(first)
	to, errTo := time.ParseDuration(last)
	if errFrom == nil && errTo == nil {
		when = fmt.Sprintf("%v+%v", from, to-from)
	}
	own, _, hasTime := strings.Cut(f.value, "@")
	times := []string{"@" + when, ""}
	if hasTime {
		times = []string{"@" + when, "@" + when + "s", ""}
	}
	targets := []string{own}
	for _, s := range scenarios {
		targets = append(targets, nearest.Name(own, s.Declaration().Roles))
	}
	for _, target := range append(targets, "leader", "0") {
		for _, at := range times {
			all = append(all, []string{"--" + f.name, target + at})
		}
	}
	return all
}

// faultsMeantBy reads the name of a flag as a kind of fault, and its value as the node. Traitors are counted instead, and spare
// node 0, which usually leads. They replace the traitor that a scenario may have.
func faultsMeantBy(f typedFlag) []string {
	if f.name != "byzantine" && f.name != "traitors" {
		return []string{fmt.Sprintf("faults[]={%s: %s}", f.name, cmp.Or(f.value, "0"))}
	}
	count, err := strconv.ParseUint(cmp.Or(f.value, "1"), 10, 8)
	if err != nil || count == 0 {
		return nil
	}
	return []string{fmt.Sprintf("faults=[{kind: lie, nodes: [%s], how: twofaced, at: 0s}]", integers(1, int(count)))}
}

// integers lists a range, with commas.
func integers(first, last int) string {
	var all []string
	for i := first; i <= last; i++ {
		all = append(all, strconv.Itoa(i))
	}
	return strings.Join(all, ",")
}
