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
)

// spellings returns what a refused flag may mean, the likeliest first. Most of the results are invalid; the caller tries them.
func spellings(cmd *cobra.Command, scenarios []*scenario.Scenario, f typedFlag) [][]string {
	all := [][]string{f.words} // it may only have needed another flag
	switch {
	case f.name == "crash" || f.name == "partition":
		return append(all, withOtherTargets(f)...)
	case f.name == "set" || f.name == "vary": // a top-level key may hide a parameter of the same name
		return append(all, []string{"--" + f.name, "params." + f.value})
	case cmd.Flags().Lookup(f.name) != nil: // a value such as 0,5% may have been a list
		return append(all, []string{"--vary", f.name + "=" + f.value})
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
		all = append(all, []string{"--set", "faults[]=" + fault})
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
		var levels []string
		for level := int(low); level <= int(high); level++ {
			levels = append(levels, strconv.Itoa(level))
		}
		values = append(values, strings.Join(levels, ","))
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

// withOtherTargets returns --crash or --partition for the leader and for node 0, at the time that the user gave.
func withOtherTargets(f typedFlag) (all [][]string) {
	when := f.value[strings.IndexByte(f.value, '@')+1:]
	first, last, _ := strings.Cut(when, "..")
	from, errFrom := time.ParseDuration(first)
	to, errTo := time.ParseDuration(last)
	if errFrom == nil && errTo == nil {
		when = fmt.Sprintf("%v+%v", from, to-from)
	}
	own, _, _ := strings.Cut(f.value, "@")
	for _, target := range []string{own, "leader", "0"} {
		all = append(all, []string{"--" + f.name, target + "@" + when}, []string{"--" + f.name, target})
	}
	return all
}

// faultsMeantBy reads the name of a flag as a kind of fault, and its value as the node.
func faultsMeantBy(f typedFlag) []string {
	node := cmp.Or(f.value, "0")
	if slices.Contains([]string{"lie", "byzantine", "traitor", "traitors"}, f.name) {
		return []string{fmt.Sprintf("{kind: lie, node: %s, how: twofaced, at: 0s}", node)}
	}
	return []string{fmt.Sprintf("{%s: %s}", f.name, node)}
}
