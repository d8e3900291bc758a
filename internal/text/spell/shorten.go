package spell

import (
	"strings"
	"unicode"
)

// Shorten truncates s to n characters, including an ellipsis such as "...". It returns s unchanged if s already fits.
func Shorten(s string, n int, ellipsis string) string {
	if len(s) <= n {
		return s
	}
	if r := []rune(s); len(r) > n {
		return string(r[:max(n-len([]rune(ellipsis)), 0)]) + ellipsis
	}
	return s
}

// Line returns s as a single line of at most n characters.
func Line(s string, n int) string {
	return Shorten(strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return ' '
	}, s), n, "...")
}

// Clip returns s if it has at most n bytes. Otherwise it returns the complete characters in the first n bytes, followed
// by "...".
func Clip(s string, n int) string {
	if len(s) <= n {
		return s
	}
	return strings.ToValidUTF8(s[:n], "") + "..."
}
