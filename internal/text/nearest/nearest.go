// Package nearest suggests the name that a user has misspelled.
package nearest

import (
	"slices"
	"strings"

	"lightcone/internal/text/spell"
)

// Name returns the likeliest name with the smallest Damerau-Levenshtein distance from got. It returns "" if that
// distance is more than a third of the name's length and more than 1.
func Name(got string, names []string) string {
	best, least := "", 1<<30
	for _, name := range names {
		if len(got) > 2*len(name)+4 {
			continue
		}
		d := spell.Distance(strings.ToLower(got), strings.ToLower(name))
		if d < least || d == least && likeness(got, name) > likeness(got, best) {
			best = name
			least = d
		}
	}
	if least > max(1, len(best)/3) {
		return ""
	}
	return best
}

// likeness breaks a tie in distance. People swap letters more often than they add one, and seldom get the first letter wrong.
func likeness(got, name string) int {
	letters := func(word string) []byte { return slices.Sorted(slices.Values([]byte(word))) }
	switch {
	case slices.Equal(letters(got), letters(name)):
		return 2
	case got != "" && strings.HasPrefix(name, got[:1]):
		return 1
	}
	return 0
}
