package document

import (
	"fmt"
	"slices"
	"strings"

	"github.com/invopop/jsonschema"

	"lightcone/internal/text/spell"
)

// wantParameter returns the "want" part of the error for an unknown parameter. A protocol can have dozens, so it explains only a
// few. meant is the likeliest one, or "".
func wantParameter(protocol string, params *jsonschema.Schema, unknown, meant string) string {
	const limit = 3
	names := parametersLike(params, unknown, meant)
	var explained []string
	for _, name := range names[:min(len(names), limit)] {
		if meaning := firstClause(property(params, name).Description); meaning != "" {
			name += " (" + meaning + ")"
		}
		explained = append(explained, name)
	}
	return fmt.Sprintf("a parameter of %[1]s (lightcone list %[1]s), such as %s", protocol, strings.Join(explained, " or "))
}

// parametersLike returns the parameters that have a word of an unknown name in their own name, and then those that have it in
// their description. Without any, it returns all in the order of their declaration, which starts with the main ones.
func parametersLike(params *jsonschema.Schema, unknown, meant string) []string {
	isAlike := func(text string) bool {
		return slices.ContainsFunc(longWords(unknown), func(typed string) bool {
			return slices.ContainsFunc(longWords(text), func(word string) bool { return isSameWord(typed, word) })
		})
	}
	var all, byName, byMeaning []string
	for p := params.Properties.Oldest(); p != nil; p = p.Next() {
		all = append(all, p.Key)
		switch {
		case p.Key == meant:
			byName = slices.Insert(byName, 0, p.Key)
		case isAlike(p.Key):
			byName = append(byName, p.Key)
		case isAlike(firstClause(p.Value.Description)):
			byMeaning = append(byMeaning, p.Key)
		}
	}
	if like := slices.Concat(byName, byMeaning); len(like) > 0 {
		return like
	}
	return all
}

// isSameWord allows for a plural or a slip, but not in the first letter: batch is not catch.
func isSameWord(a, b string) bool { return a[0] == b[0] && spell.Distance(a, b) <= 1 }

// longWords returns the words of a name or a sentence, without those such as "at" that say nothing about its subject.
func longWords(text string) []string {
	const shortest = 3
	words := strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return strings.ContainsRune(" -_,", r) })
	return slices.DeleteFunc(words, func(word string) bool { return len(word) < shortest })
}

// firstClause returns a description without its details, such as a default or a section of a paper.
func firstClause(description string) string {
	for _, end := range []string{";", ". ", " ("} {
		description, _, _ = strings.Cut(description, end)
	}
	return Shorten(description, 100)
}
