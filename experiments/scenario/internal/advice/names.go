// Package advice turns a scenario's errors into the line that works: a key at its right level, the form of a value, or the
// name that a near miss means.
package advice

import (
	"slices"
	"sort"
	"strings"
	"unicode"

	"github.com/invopop/jsonschema"

	"lightcone/internal/input/document"
	"lightcone/internal/text/spell"
)

// Named is something that users name, with its description.
type Named struct{ Name, About string }

// Nearest returns the name that an unknown word most likely means, or "". It tries misspellings first, then parts of names,
// and then words of descriptions.
func Nearest(word string, known []Named) string {
	word = normal(word)
	const shortestPart = 3
	if len(word) < shortestPart || len(word) > 60 {
		return ""
	}
	squeezed := func(s string) string { return strings.ReplaceAll(s, "-", "") }
	matches := []func(Named) bool{
		func(n Named) bool { return word == initials(n.Name) },
		func(n Named) bool { return spell.Distance(squeezed(word), squeezed(n.Name)) <= 1 },
		func(n Named) bool { return strings.HasPrefix(word, n.Name+"-") || strings.HasSuffix(word, "-"+n.Name) },
		func(n Named) bool { return strings.HasPrefix(n.Name, word) || strings.HasSuffix(n.Name, "-"+word) },
		func(n Named) bool { return spell.Distance(word, n.Name) <= len(n.Name)/3 },
		func(n Named) bool {
			words := strings.FieldsFunc(strings.ToLower(n.About), func(r rune) bool { return !unicode.IsLetter(r) })
			return len(word) > shortestPart && (slices.Contains(words, word) || slices.Contains(words, word+"s"))
		},
	}
	for _, match := range matches {
		if i := slices.IndexFunc(known, match); i >= 0 {
			return known[i].Name
		}
	}
	return ""
}

// initials abbreviates a name, as in 2pc for two-phase-commit.
func initials(name string) (short string) {
	for part := range strings.FieldsSeq(strings.NewReplacer("two-", "2 ", "three-", "3 ", "-", " ").Replace(name)) {
		short += part[:1]
	}
	return short
}

// normal returns a word as keys and names are spelled.
func normal(word string) string {
	return strings.NewReplacer("_", "-", " ", "-").Replace(strings.ToLower(word))
}

// Paths returns the paths of the keys that a scenario of a protocol can have outside of lists. Shallow ones come first,
// and parameters before other keys of their depth.
func Paths(root *jsonschema.Schema, protocol string) []string {
	var paths []string
	var walk func(s *jsonschema.Schema, above string, depth int)
	walk = func(s *jsonschema.Schema, above string, depth int) {
		const deepest = 3
		if s != nil && s.Ref != "" && s.Ref != "#/$defs/Law" {
			s = root.Definitions[strings.TrimPrefix(s.Ref, "#/$defs/")]
		}
		if s == nil || depth > deepest {
			return
		}
		for p := s.Properties.Oldest(); p != nil; p = p.Next() {
			paths = append(paths, above+p.Key)
			isSystem := root.Definitions["params-of-"+p.Key] != nil && p.Key != "clocks" // a protocol has that name too
			if !slices.Contains(document.Sections(), above+p.Key) && !isSystem {
				walk(p.Value, above+p.Key+".", depth+1)
			}
		}
	}
	walk(root.Definitions["params-of-"+protocol], "params.", 2)
	walk(root, "", 1)
	sort.SliceStable(paths, func(i, j int) bool { return strings.Count(paths[i], ".") < strings.Count(paths[j], ".") })
	return paths
}

// Like returns the paths whose last key is a word or, if there is none, a synonym of it.
func Like(word string, paths []string) []string {
	word = normal(word)
	var like []string
	for _, name := range slices.Concat([]string{word}, document.Synonyms(word)) {
		for _, path := range paths {
			if (path == name || strings.HasSuffix(path, "."+name)) && !slices.Contains(like, path) {
				like = append(like, path)
			}
		}
		if name == word && len(like) > 0 {
			break
		}
	}
	return like
}
