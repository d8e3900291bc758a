package dist

import (
	"strings"

	"lightcone/internal/text/spell"
)

// oneOf lists names for an error message, and suggests the one closest to got if any is close.
func oneOf(what, got string, names []string) string {
	list := what + " (" + strings.Join(names, ", ") + ")"
	if best := Nearest(got, names); best != "" {
		return list + ", the nearest is " + best
	}
	return list
}

// Nearest returns the first name with the smallest edit distance from got. It returns "" if that distance is more than
// half the length of got, or if got is too long to be a name.
func Nearest(got string, names []string) string {
	if len(got) > longestName {
		return ""
	}
	best, distance := "", len(got)/2+1
	for _, name := range names {
		if d := spell.Distance(strings.ToLower(got), name); d < distance {
			best, distance = name, d
		}
	}
	return best
}

// longestName is the length above which Nearest suggests nothing. No valid name is that long.
const longestName = 40
