package document

import (
	"slices"
	"strings"

	"lightcone/internal/text/nearest"
)

// OneOf returns the "want" part of the error for an unknown name: "one of a, b, c", and the nearest name if one is
// close.
func OneOf(got string, names []string) string {
	want := listOf(names)
	if near := nearest.Name(got, names); near != "" && len(names) > 1 {
		want += "; nearest is " + near
	}
	return want
}

// listOf is like OneOf without the nearest name.
func listOf(names []string) string {
	if len(names) == 1 {
		return names[0]
	}
	return "one of " + List(names)
}

// List joins names with commas, or with semicolons if a name has a comma. It truncates a long list.
func List(names []string) string {
	if len(names) == 0 {
		return "(there are none)"
	}
	if len(names) > 24 {
		names = append(append([]string{}, names[:20]...), "...")
	}
	if i := slices.Index(names, ""); i >= 0 {
		names = slices.Concat(names[:i], []string{`""`}, names[i+1:])
	}
	sep := ", "
	if slices.ContainsFunc(names, func(name string) bool { return strings.Contains(name, sep) }) {
		sep = "; "
	}
	return strings.Join(names, sep)
}
