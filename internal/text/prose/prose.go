// Package prose formats counts, lists and paragraphs for messages to users. It imports only the standard library, so
// any package may use it.
package prose

import (
	"fmt"
	"strings"
	"unicode/utf8"
)

// Count returns a number and a regular noun that agrees with it: "1 job" or "2 jobs".
func Count[N int | uint64](n N, noun string) string {
	switch {
	case n == 1:
	case strings.HasSuffix(noun, "ss"), strings.HasSuffix(noun, "sh"):
		noun += "es"
	default:
		noun += "s"
	}
	return fmt.Sprintf("%d %s", n, noun)
}

// And joins items as in "a, b and c".
func And(items []string) string {
	last := len(items) - 1
	if last < 1 {
		return strings.Join(items, "")
	}
	return strings.Join(items[:last], ", ") + " and " + items[last]
}

// First lists the first n items and counts the rest, as in "a, b and 5 others". If only one item is left, First lists
// that too.
func First(items []string, n int) string {
	if len(items) <= n+1 {
		return strings.Join(items, ", ")
	}
	return fmt.Sprintf("%s and %d others", strings.Join(items[:n], ", "), len(items)-n)
}

// Few is like [And] for at most n items, and like [First] for more.
func Few(items []string, n int) string {
	if len(items) <= n {
		return And(items)
	}
	return First(items, n-1)
}

// Truncated returns the first n items, followed by "and 5 more" if there are others.
func Truncated(items []string, n int) []string {
	if len(items) <= n {
		return items
	}
	return append(items[:n:n], fmt.Sprintf("and %d more", len(items)-n))
}

// Strings returns the text of each item.
func Strings[T any](items []T, text func(T) string) []string {
	texts := make([]string, len(items))
	for i, item := range items {
		texts[i] = text(item)
	}
	return texts
}

// Wrap breaks text between words into the longest lines that fit. Every line but the first starts with indent. A word
// that does not fit gets a line of its own. A text without words gives one empty line.
func Wrap(text, indent string, fits func(line string) bool) []string {
	var lines []string
	line := ""
	for word := range strings.FieldsSeq(text) {
		switch longer := line + " " + word; {
		case line == "":
			line = word
		case fits(longer):
			line = longer
		default:
			lines = append(lines, line)
			line = indent + word
		}
	}
	return append(lines, line)
}

// AtMost returns a function for [Wrap] that accepts lines of at most n characters.
func AtMost(n int) func(line string) bool {
	return func(line string) bool { return utf8.RuneCountInString(line) <= n }
}

// Capitalized returns a text with a capital first letter, unless it begins with the name of a node.
func Capitalized(text string) string {
	if at := NodeID.FindStringIndex(text); text == "" || at != nil && at[0] == 0 {
		return text
	}
	return strings.ToUpper(text[:1]) + text[1:]
}
