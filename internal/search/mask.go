package search

import (
	"regexp"
	"strings"
	"sync"
	"unicode"

	"lightcone/internal/text/spell"
)

// Mask removes from a text what differs between runs and between edits. Numbers, durations, dates, addresses, random IDs and
// quoted characters become N, and the line numbers of Go files are dropped. Names such as G1a and Inv2 stay.
// Masking twice changes nothing more.
func Mask(text string) string {
	masked := make([]byte, 0, len(text))
	for text != "" {
		length := wordLength(text)
		if length == 0 {
			masked = append(masked, text[0])
			text = text[1:]
			continue
		}
		word := maskWord(text[:length])
		text = text[length:]
		switch {
		case word == "N" && endsWith(masked, ".go:"):
			masked = masked[:len(masked)-1]
		case word == "N" && (endsWith(masked, "N.") || endsWith(masked, "N,")): // the rest of one number
			masked = masked[:len(masked)-1]
		case word == "N" && endsWith(masked, " -"): // a sign
			masked[len(masked)-1] = 'N'
		default:
			masked = append(masked, word...)
		}
	}
	return maskCharacters(maskDates(string(masked)))
}

var (
	// quotedCharacter matches a character as %q and %#U print it, once its digits have been masked.
	quotedCharacter = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`\B'(\\'|\\\w+|\\\\|[^'\\])'\B`) })
	// parserState matches where encoding/json has met a wrong character, which depends on the garbage and not on the bug.
	parserState = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`(invalid character 'N') (looking for|after|in|at start of) (object key:value pair|[^:;,]*)`)
	})
	// placeholder matches what masking leaves in place of a number or a value.
	placeholder = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`(^|[^A-Z])N\b|\b_\b`) })
)

// maskCharacters masks the characters that a parser quotes from damaged data.
func maskCharacters(text string) string {
	if !strings.Contains(text, "'") {
		return text
	}
	text = quotedCharacter().ReplaceAllString(text, "'N'")
	return parserState().ReplaceAllString(text, "$1")
}

func isMasked(text string) bool { return placeholder().MatchString(text) }

// longestIdentity is in bytes. A message may hold a whole buffer, and a list of known failures must still have room for it.
const longestIdentity = 1000

// Identity returns the stable form of a symptom, as one line of printable text. Failures are grouped, and known, by their
// identity. The identity of an identity is that identity.
func Identity(symptom string) string {
	printable := func(r rune) rune {
		if unicode.IsControl(r) && !unicode.IsSpace(r) || r == '\ufeff' {
			return '?'
		}
		return r
	}
	text := strings.Map(printable, strings.ToValidUTF8(symptom, "?"))
	for {
		shorter := Mask(strings.Join(strings.Fields(text), " "))
		shorter = strings.ToValidUTF8(shorter[:min(len(shorter), longestIdentity)], "")
		if shorter == text {
			return text
		}
		text = shorter
	}
}

func endsWith(text []byte, suffix string) bool {
	return len(text) >= len(suffix) && string(text[len(text)-len(suffix):]) == suffix
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }
func isUpper(c byte) bool { return 'A' <= c && c <= 'Z' }
func isLower(c byte) bool { return 'a' <= c && c <= 'z' }

// wordLength returns the number of bytes in the letters and digits that start a text.
func wordLength(text string) (n int) {
	for n < len(text) {
		switch c := text[n]; {
		case isDigit(c) || isUpper(c) || isLower(c):
			n++
		case strings.HasPrefix(text[n:], "µ"):
			n += len("µ")
		default:
			return n
		}
	}
	return n
}

// maskWord masks a word of letters and digits.
func maskWord(word string) string {
	const digits = "0123456789"
	const shortestID = 8
	firstDigit := strings.IndexAny(word, digits)
	if firstDigit < 0 && strings.Count(word, "N") > 1 && strings.Trim(word, "abcdefN") == "" {
		return "N" // hexadecimal bytes whose digits were masked one by one, as in the text of a program's panic
	}
	if firstDigit < 0 {
		return word
	}
	name := word[:firstDigit]
	rest := word[firstDigit:]
	isHex := strings.Trim(word, digits+"abcdef") == ""
	isCapitalized := name != "" && isUpper(name[0]) && name[1:] == strings.ToLower(name[1:])
	switch {
	case name == "", isHex && len(word) >= shortestID:
		return "N"
	case isCapitalized && len(rest) <= 2: // G1a
		return word
	case strings.Trim(rest, digits) == "" && name[1:] == strings.ToLower(name[1:]): // key17
		return name + "N"
	}
	return "N"
}

// values matches strings, slices, maps and structs, which mostly differ from run to run.
var values = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`"(\\.|[^"\\])*"|\[.*\]|\{.*\}`) })

// CauseOf returns the stable part of the first line of a message that the code under test has written, such as an error. It
// is shorter than an [Identity], and also leaves out the values that the message prints.
func CauseOf(message string) string {
	const longest = 160
	line, _, _ := strings.Cut(strings.TrimSpace(message), "\n")
	masked := Identity(values().ReplaceAllString(maskCharacters(line), "_"))
	return Identity(spell.Shorten(masked, longest, "..."))
}
