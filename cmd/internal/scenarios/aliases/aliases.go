// Package aliases reads the key aliases of a scenario's file, for the commands that list its names or accept them as flags.
package aliases

import (
	"slices"
	"strings"

	"lightcone/internal/input/document"
)

// Alias is a name that a scenario accepts.
type Alias struct {
	Name    string
	Meaning string // for people, such as "params.timeout; a number counts in units of 1s"
	IsRole  bool   // it is a target of faults, and no setting

	isTranslated bool
}

// Of returns the aliases in a scenario's parsed file, in their order.
func Of(root *document.Value) (list []Alias) {
	if root == nil || root.Get("aliases") == nil {
		return nil
	}
	for _, k := range root.Get("aliases").Keys {
		list = append(list, Alias{
			Name:         k.Name,
			Meaning:      meaning(k.Value),
			IsRole:       k.Value.Key("role") != nil,
			isTranslated: k.Value.Key("means") != nil,
		})
	}
	return list
}

func meaning(entry *document.Value) string {
	text := func(key string) string {
		if v := entry.Get(key); v != nil {
			return v.Raw
		}
		return ""
	}
	switch {
	case text("role") != "":
		return "the fault target " + text("role")
	case text("as") != "":
		return "params." + text("param") + " is " + text("as") + "; a number counts in units of " + text("unit")
	case entry.Get("means") != nil:
		return translations(entry.Get("means"))
	case text("unit") != "":
		return "params." + text("param") + "; a number counts in units of " + text("unit")
	case text("param") != "":
		return "params." + text("param")
	}
	return text("hint")
}

func translations(means *document.Value) string {
	var list []string
	for _, k := range means.Keys {
		if k.Name == "any" {
			list = append(list, strings.ReplaceAll("N means "+k.Value.Raw, "$", "N"))
		} else {
			list = append(list, k.Name+" means "+k.Value.Raw)
		}
	}
	return strings.Join(list, "; ")
}

// HasSetting reports whether a scenario has an alias that can stand under params.
func HasSetting(root *document.Value, name string) bool {
	for _, a := range Of(root) {
		if a.Name == name && !a.IsRole {
			return true
		}
	}
	return false
}

// IsTranslated reports whether a scenario has an alias whose values stand for overrides of other keys.
func IsTranslated(root *document.Value, name string) bool {
	return slices.ContainsFunc(Of(root), func(a Alias) bool { return a.Name == name && a.isTranslated })
}
