// Package nearest suggests the name that a user has misspelled.
package nearest

import (
	"slices"
	"strings"

	"lightcone/sim/spell"
)

// Name returns the first name with the smallest Damerau-Levenshtein distance from got. It returns "" if that
// distance is more than a third of the name's length and more than 1.
func Name(got string, names []string) string {
	best, least := "", 1<<30
	for _, name := range names {
		if len(got) > 2*len(name)+4 {
			continue
		}
		d := spell.Distance(strings.ToLower(got), strings.ToLower(name))
		// Two swapped letters are likelier than a stray one: seesd is seeds, and not seed.
		if d < least || d == least && haveSameLetters(got, name) && !haveSameLetters(got, best) {
			best = name
			least = d
		}
	}
	if least > max(1, len(best)/3) {
		return ""
	}
	return best
}

func haveSameLetters(a, b string) bool {
	return slices.Equal(slices.Sorted(slices.Values([]byte(a))), slices.Sorted(slices.Values([]byte(b))))
}
