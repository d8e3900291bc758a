package edn

import (
	"strings"
	"unicode/utf8"
)

// Decode returns a text without a byte order mark and with line feeds as line ends.
func Decode(data []byte) string {
	text := strings.TrimPrefix(string(data), "\ufeff")
	if strings.IndexByte(text, '\n') < 0 && strings.IndexByte(text, '\r') >= 0 {
		return strings.ReplaceAll(text, "\r", "\n")
	}
	return text
}

// LooksLikeJSON reports whether the first key of the first map is a string followed by a colon.
func LooksLikeJSON(s string) bool {
	s = strings.TrimLeft(s, "[ \t\r\n")
	rest, ok := strings.CutPrefix(s, "{")
	rest = strings.TrimLeft(rest, " \t\r\n")
	if !ok || !strings.HasPrefix(rest, `"`) {
		return false
	}
	end := strings.IndexByte(rest[1:], '"')
	return end >= 0 && strings.HasPrefix(strings.TrimLeft(rest[end+2:], " \t\r\n"), ":") &&
		!strings.HasPrefix(strings.TrimLeft(rest[end+2:], " \t\r\n"), ":type")
}

// WellFormedJSON reports whether JSON is UTF-8 without unpaired surrogates. The decoder replaces anything else by U+FFFD,
// which would make different strings equal.
func WellFormedJSON(text string) bool {
	p := Parser{Text: text}
	for {
		at := strings.IndexByte(text[p.At:], '\\')
		if at < 0 {
			return utf8.ValidString(text)
		}
		p.At += at + 1
		var b strings.Builder
		_ = p.escape(&b) // the decoder has checked the syntax
		if !utf8.ValidString(b.String()) {
			return false
		}
	}
}
