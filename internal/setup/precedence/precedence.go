// Package precedence orders the settings that a user gives for a scenario.
//
// There is one rule: a narrower setting applies after a wider one, whether it comes from a flag, a factor or a case. So
// network.loss changes the network that the setting of network selects, whichever of the two comes first. Otherwise
// settings keep their order, and the last setting of a key wins.
//
// Lists of overrides in saved files are already in the order in which they apply, and must not be ordered again: a swarm
// replaces narrower values on purpose, and versions before 0.9.0 did not have the rule.
package precedence

import (
	"slices"
	"strings"
)

// Contains reports whether the path inner names a part of what outer names. An item that is appended to a list is a part
// of that list.
func Contains(outer, inner string) bool {
	rest, hasPrefix := strings.CutPrefix(inner, outer)
	if !hasPrefix || rest == "" || Appends(outer) || namesFactor(outer) {
		return false
	}
	return strings.ContainsAny(rest[:1], ".[+")
}

// Appends reports whether a setting of a path adds to a list.
func Appends(path string) bool {
	return strings.Contains(path, "[]") || strings.HasSuffix(path, "+")
}

// namesFactor reports whether a path names an entry of a section whose keys are paths themselves. The factor
// vary.network.loss is no part of the factor vary.network.
func namesFactor(path string) bool {
	section, _, hasKey := strings.Cut(path, ".")
	return hasKey && slices.Contains([]string{"vary", "full", "swarm"}, section)
}

// Order returns settings in the order in which they apply. A setting moves only if a later one would replace it. Settings
// such as faults[-1].at depend on their place among the others, so this is not a sort by depth.
func Order[T any](settings []T, path func(T) string) []T {
	var ordered []T
	for _, next := range settings {
		var others, narrower []T
		for _, earlier := range ordered {
			if Contains(path(next), path(earlier)) {
				narrower = append(narrower, earlier)
			} else {
				others = append(others, earlier)
			}
		}
		ordered = slices.Concat(others, []T{next}, narrower)
	}
	return ordered
}

// Sets is [Order] for settings that are written as key=value.
func Sets(sets []string) []string { return Order(sets, Path) }

// Path returns the key of a setting that is written as key=value.
func Path(set string) string {
	path, _, _ := strings.Cut(set, "=")
	return path
}
