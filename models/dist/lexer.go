package dist

import (
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"lightcone/internal/input/amount"
	"lightcone/internal/text/spell"
)

// token is one word of the text form.
type token struct {
	kind   tokenKind
	text   string // as written
	digits string // for a number, the text without its suffix
	suffix string // for a number, its unit
	offset int    // the offset of its first byte

	compound string // for a duration of several parts: its plain spelling; digits then holds the nanoseconds
}

type tokenKind uint8

const (
	endToken tokenKind = iota
	numberToken
	nameToken
	markToken // one of ( ) , : = + - *
	strangeToken
)

// quoted returns the token for an error message.
func (t token) quoted() string {
	if t.kind == endToken {
		return "the end"
	}
	return strconv.Quote(spell.Clip(t.text, maxShown))
}

// maxShown is the maximum number of bytes of input that an error quotes.
const maxShown = 60

// scan returns the token at or after offset i, and where it ends.
func scan(s string, i int) (t token, end int) {
	for i < len(s) && isSpace(s[i]) {
		i++
	}
	t.offset = i
	switch {
	case i == len(s):
		return t, i
	case isDigit(s[i]) || s[i] == '.':
		return scanNumber(s, i)
	case isLetter(s, i) > 0:
		t.kind, end = nameToken, skipName(s, i)
	case isMark(s[i]):
		t.kind, end = markToken, i+1
	default:
		_, size := utf8.DecodeRuneInString(s[i:])
		t.kind, end = strangeToken, i+size
	}
	t.text = s[i:end]
	return t, end
}

// scanNumber scans digits, a fraction, an exponent, and the letters of a suffix.
func scanNumber(s string, i int) (t token, end int) {
	t = token{kind: numberToken, offset: i}
	j := skipGroups(s, i)
	count := j - i
	if j < len(s) && s[j] == '.' {
		k := skipGroups(s, j+1)
		count += k - j - 1
		j = k
	}
	if k := skipExponent(s, j); k > j {
		j = k
	}
	end = skipName(s, j)
	t.text, t.digits, t.suffix = s[i:end], strings.ReplaceAll(s[i:j], "_", ""), s[j:end]
	if name, after := unitBehind(s, j); name != "" {
		t.text, t.suffix, end = s[i:after], name, after
	}
	if plain, after := compound(s, i, j); plain != "" {
		d, _ := time.ParseDuration(plain) // compound has checked it
		t.text = s[i:after]
		t.digits = strconv.FormatInt(int64(d), 10)
		t.suffix = "ns"
		t.compound = plain
		end = after
	}
	if count == 0 {
		t.kind, end = strangeToken, max(end, i+1)
		t.text = s[i:end]
	}
	return t, end
}

// compound returns the duration of several parts, such as 1h30m or 1 min 30 s, that starts at offset i, and where it ends.
// Its first number ends at offset j. The result has the syntax of time.ParseDuration, or is "" if there is no such duration.
func compound(s string, i, j int) (plain string, end int) {
	const longest = 100
	for end = j; end < len(s) && end-i < longest; {
		n := isLetter(s, end)
		if n == 0 && !isDigit(s[end]) && s[end] != '.' && s[end] != ' ' {
			break
		}
		end += max(n, 1)
	}
	text := strings.TrimRight(s[i:end], " ")
	if !strings.ContainsAny(s[j:end], "0123456789") {
		return "", i
	}
	if _, err := amount.Duration(text); err != nil {
		return "", i
	}
	plain, _ = amount.PlainDuration(text) // Duration has checked it
	return plain, i + len(text)
}

// unitBehind returns a unit that is separated from its number by spaces, and where the unit ends. It returns "" if
// there is none.
func unitBehind(s string, i int) (name string, end int) {
	from := i
	for from < len(s) && isSpace(s[from]) {
		from++
	}
	end = skipName(s, from)
	if from == i || end == from {
		return "", i
	}
	for u := range Unit(len(suffixes)) {
		if _, ok := u.suffix(s[from:end]); ok {
			return s[from:end], end
		}
	}
	return "", i
}

// skipGroups skips digits and the underscores between them.
func skipGroups(s string, i int) int {
	for {
		j := skipDigits(s, i)
		if j == i || j+1 >= len(s) || s[j] != '_' || !isDigit(s[j+1]) {
			return j
		}
		i = j + 1
	}
}

func skipDigits(s string, i int) int {
	for i < len(s) && isDigit(s[i]) {
		i++
	}
	return i
}

// skipExponent returns the end of e[+-]digits at i, or i.
func skipExponent(s string, i int) int {
	if i == len(s) || s[i]|0x20 != 'e' {
		return i
	}
	j := i + 1
	if j < len(s) && (s[j] == '+' || s[j] == '-') {
		j++
	}
	if k := skipDigits(s, j); k > j {
		return k
	}
	return i
}

func skipName(s string, i int) int {
	for i < len(s) {
		n := isLetter(s, i)
		if n == 0 && !isDigit(s[i]) {
			break
		}
		i += max(n, 1)
	}
	return i
}

// isLetter returns the byte length of the letter at i, or 0 if there is none. Letters are ASCII letters, _, % and both
// micro signs.
func isLetter(s string, i int) int {
	c := s[i]
	if c|0x20 >= 'a' && c|0x20 <= 'z' || c == '_' || c == '%' {
		return 1
	}
	if r, size := utf8.DecodeRuneInString(s[i:]); r == 'µ' || r == 'μ' {
		return size
	}
	return 0
}

func isDigit(c byte) bool { return c >= '0' && c <= '9' }

func isSpace(c byte) bool { return c == ' ' || c == '\t' || c == '\n' || c == '\r' }

func isMark(c byte) bool {
	switch c {
	case '(', ')', ',', ':', '=', '+', '-', '*':
		return true
	}
	return false
}
