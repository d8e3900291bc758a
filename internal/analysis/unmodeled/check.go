package unmodeled

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// Checker receives the problems of an entry. Its paths are relative to the entry.
type Checker struct {
	Params      any                                     // the protocol's parameters; nil if the settings cannot be checked
	LacksLeader bool                                    // the protocol has no leading role
	Bad         func(path, got, want string)            // an empty got stands for the value at the path
	OneOf       func(got string, names []string) string // words the choices, with the nearest one
}

// Check reports what the schema cannot.
func (g Gap) Check(c Checker) {
	if (g.Faults == nil) == (g.Cases == nil) {
		c.Bad("", "an entry with both faults and cases, or neither", "either faults or cases")
	}
	for i, kind := range g.Faults {
		if !slices.Contains(Kinds(), kind) {
			c.Bad(fmt.Sprintf(".faults[%d]", i), "", c.OneOf(kind, Kinds()))
		}
	}
	for i, setting := range g.If.Settings {
		if want := wantOfSetting(c, setting); want != "" {
			c.Bad(fmt.Sprintf(".if.settings[%d]", i), "", want)
		}
	}
	isAboutFault := g.If.Hits != "" || g.If.AtOnce > 0 || g.If.SiteLoses != "" || g.If.ExceptOneSite || g.If.Partial || g.If.EarlyRestart
	switch {
	case g.Cases != nil && (isAboutFault || g.FailoverAdds > 0):
		c.Bad(".cases", "cases",
			"faults, since hits, at-once, site-loses, except-one-site, partial, early-restart and failover-adds are about a fault")
	case c.LacksLeader && (g.FailoverAdds > 0 || g.If.EarlyRestart || g.If.Hits == hitsLeader):
		c.Bad("", "an entry about the leader", "no failover-adds, early-restart or hits: leader, since the protocol has no leader")
	case g.If.EarlyRestart && g.FailoverAdds > 0:
		c.Bad(".failover-adds", "this key with early-restart", "only one of them, since such a restart has no failover")
	case g.If.ExceptOneSite && (g.If.EarlyRestart || g.FailoverAdds > 0):
		c.Bad(".if.except-one-site", "this condition with early-restart or failover-adds", "it in an entry of its own")
	case g.If.Partial && !slices.Equal(g.Faults, []string{partition}):
		c.Bad(".if.partial", "this condition on other faults", "faults: [partition]")
	case g.If.EarlyRestart && !slices.Equal(g.Faults, []string{crash}):
		c.Bad(".if.early-restart", "this condition on other faults", "faults: [crash]")
	}
}

// wantOfSetting says what a setting should be, or returns "" if it is valid. A misspelled one would never hold, and hide its gap.
func wantOfSetting(c Checker, setting string) string {
	name, value, hasValue := strings.Cut(setting, "=")
	if !hasValue {
		return "a parameter and its value, such as replication=sync"
	}
	all := parametersOf(c.Params)
	if all == nil {
		return ""
	}
	var names []string
	for _, p := range all {
		if p.name == name {
			return p.want(c, value)
		}
		names = append(names, p.name)
	}
	return "a parameter that is a word, a whole number or true or false: " + c.OneOf(name, names)
}

// A parameter is one whose values can be compared as text.
type parameter struct {
	name    string
	value   reflect.Value
	choices []string // nil if its schema lists none
}

func parametersOf(params any) (all []parameter) {
	v := reflect.Indirect(reflect.ValueOf(params))
	if v.Kind() != reflect.Struct {
		return nil
	}
	for field, value := range v.Fields() {
		p := parameter{value: value}
		p.name, _, _ = strings.Cut(field.Tag.Get("yaml"), ",")
		for option := range strings.SplitSeq(field.Tag.Get("jsonschema"), ",") {
			if choice, ok := strings.CutPrefix(option, "enum="); ok {
				p.choices = append(p.choices, choice)
			}
		}
		if value.Kind() == reflect.Bool {
			p.choices = []string{"true", "false"}
		}
		isText := value.Kind() == reflect.String || value.Kind() == reflect.Bool || value.Kind() == reflect.Int
		if isText && field.IsExported() && p.name != "" && p.name != "-" {
			all = append(all, p)
		}
	}
	return all
}

func (p parameter) want(c Checker, value string) string {
	if p.choices != nil && !slices.Contains(p.choices, value) {
		return p.name + " with " + c.OneOf(value, p.choices)
	}
	if _, err := strconv.Atoi(value); err != nil && p.value.Kind() == reflect.Int {
		return p.name + " with a whole number"
	}
	return ""
}

func (s Setup) hasSetting(setting string) bool {
	name, value, _ := strings.Cut(setting, "=")
	return slices.ContainsFunc(parametersOf(s.Params), func(p parameter) bool {
		return p.name == name && fmt.Sprint(p.value) == value
	})
}
