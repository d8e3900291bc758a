package document

import (
	"regexp"
	"strings"
)

// patternWords describes the patterns of the keys that people write. Types with a syntax of their own, such as
// Duration, report their own errors.
var patternWords = map[string]string{
	`^[a-z0-9-]+$`:          "lowercase letters, digits and dashes",
	`^[a-z0-9][a-z0-9.-]*$`: "lowercase letters, digits, dashes and dots, with a letter or digit first",

	`^[A-Za-z0-9_-][A-Za-z0-9_.-]*[.](csv|txt|prom|om)$`: "a file name without spaces or a folder that ends in .csv, .txt, .prom or .om",
}

// wantMatch returns the "want" part of the error for a text that does not match a pattern. It suggests a similar name
// if there is one.
func wantMatch(pattern *regexp.Regexp, text string) string {
	want, ok := patternWords[pattern.String()]
	if !ok {
		return "a string that matches " + pattern.String()
	}
	isSeparator := func(r rune) bool { return r == ' ' || r == '\t' || strings.ContainsRune("-_,:;/()", r) }
	name := strings.Join(strings.FieldsFunc(strings.ToLower(text), isSeparator), "-")
	if pattern.MatchString(name) {
		want += ", such as " + Shorten(name, 60)
	}
	return want
}
