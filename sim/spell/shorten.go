package spell

import (
	"strings"
	"unicode"
)

// Shorten returns s if it has at most n characters, else so many, of which the last are an ellipsis such as "...".
func Shorten(s string, n int, ellipsis string) string {
	if len(s) <= n {
		return s
	}
	if r := []rune(s); len(r) > n {
		return string(r[:max(n-len([]rune(ellipsis)), 0)]) + ellipsis
	}
	return s
}

// Line returns s on one line, of at most n characters.
func Line(s string, n int) string {
	return Shorten(strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return ' '
	}, s), n, "...")
}

// Clip returns s if s has at most n bytes, else the whole characters among the first n bytes, followed by "...".
func Clip(s string, n int) string {
	if len(s) <= n {
		return s
	}
	return strings.ToValidUTF8(s[:n], "") + "..."
}
