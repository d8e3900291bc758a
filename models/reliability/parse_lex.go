package reliability

import (
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"
)

// ParseError describes one problem in the text of a diagram.
type ParseError struct {
	Line, Column int    // 1-based; columns count characters
	Got          string // what was found, quoted if it is source text
	Want         string // what was expected
}

func (e *ParseError) Error() string {
	return fmt.Sprintf("reliability: line %d, column %d: got %s, want %s", e.Line, e.Column, e.Got, e.Want)
}

type tokenKind uint8

const (
	endToken       tokenKind = iota
	separatorToken           // a semicolon, or a newline outside parentheses
	numberToken
	nameToken
	markToken // one of ( ) , = : * - ->
	strangeToken
)

// token is a lexical token.
type token struct {
	kind         tokenKind
	text         string // as written
	digits       string // for a number: the text without its unit
	unit         string // for a number
	literal      bool   // for a name: it was quoted, so it is not a block kind
	line, column int
}

// quoted returns the token for an error message.
func (t token) quoted() string {
	switch {
	case t.kind == endToken:
		return "the end"
	case t.kind == separatorToken && t.text == "\n":
		return "the end of the line"
	}
	return strconv.Quote(short(t.text))
}

// short truncates long text for an error message.
func short(s string) string {
	const limit = 60
	if len(s) <= limit {
		return s
	}
	cut := limit
	for cut > 0 && !utf8.RuneStart(s[cut]) {
		cut--
	}
	return s[:cut] + "..."
}

// lexer splits text into tokens.
type lexer struct {
	text         string
	at           int // byte offset
	line, column int // position of at
	depth        int // number of open parentheses
}

// tokens returns all tokens, ending with an endToken.
func tokens(text string) []token {
	l := &lexer{text: text, line: 1, column: 1}
	var list []token
	for {
		t := l.next()
		list = append(list, t)
		if t.kind == endToken {
			return list
		}
	}
}

// take moves past n bytes and returns them.
func (l *lexer) take(n int) string {
	s := l.text[l.at : l.at+n]
	l.at += n
	for len(s) > 0 {
		r, size := utf8.DecodeRuneInString(s)
		s = s[size:]
		l.column++
		if r == '\n' {
			l.line, l.column = l.line+1, 1
		}
	}
	return l.text[l.at-n : l.at]
}

// skip skips spaces, comments, and newlines inside parentheses.
func (l *lexer) skip() {
	for l.at < len(l.text) {
		switch c := l.text[l.at]; {
		case c == ' ' || c == '\t' || c == '\r' || c == '\n' && l.depth > 0:
			l.take(1)
		case c == '#':
			n := 0
			for l.at+n < len(l.text) && l.text[l.at+n] != '\n' {
				n++
			}
			l.take(n)
		default:
			return
		}
	}
}

func (l *lexer) next() token {
	l.skip()
	t := token{line: l.line, column: l.column}
	if l.at == len(l.text) {
		return t
	}
	rest := l.text[l.at:]
	n := 1
	switch c := rest[0]; {
	case isDigit(c) || c == '.':
		n = l.number(&t, rest)
	case isLetter(c):
		t.kind = nameToken
		for n < len(rest) && (isLetter(rest[n]) || isDigit(rest[n]) || rest[n] == '.') {
			n++
		}
	case c == '"':
		return l.literal(t, rest)
	case c == '\n' || c == ';':
		t.kind = separatorToken
	case c == '-' && len(rest) > 1 && rest[1] == '>':
		t.kind, n = markToken, 2
	case c == '(' || c == ')' || c == ',' || c == '=' || c == ':' || c == '*' || c == '-':
		t.kind = markToken
		if c == '(' {
			l.depth++
		} else if c == ')' {
			l.depth = max(l.depth-1, 0)
		}
	default:
		t.kind = strangeToken
		_, n = utf8.DecodeRuneInString(rest)
	}
	t.text = l.take(n)
	return t
}

// literal scans a name in quotes.
func (l *lexer) literal(t token, s string) token {
	quoted, err := strconv.QuotedPrefix(s)
	if err != nil {
		n := strings.IndexByte(s, '\n')
		if n < 0 {
			n = len(s)
		}
		t.kind, t.text = strangeToken, l.take(n)
		return t
	}
	l.take(len(quoted))
	t.kind, t.literal = nameToken, true
	t.text, _ = strconv.Unquote(quoted)
	return t
}

// number scans a number with its unit, or a compound duration such as 1h 30min, and returns its length.
func (l *lexer) number(t *token, s string) int {
	first := numeral(s)
	end := first
	for at, n := 0, first; n > 0; n = numeral(s[at:]) {
		from := at + n + blanks(s[at+n:])
		if at == 0 && strings.HasPrefix(s[from:], "%") {
			end = from + 1
			break
		}
		to := from + word(s[from:])
		if _, ok := unitOf(s[from:to]); !ok {
			break
		}
		end = to
		at = to + blanks(s[to:])
	}
	if first == 0 {
		end = 1
	}
	for end < len(s) && (isLetter(s[end]) || s[end] == '%' || isDigit(s[end])) {
		end++ // not a unit; include it in the error message
	}
	t.kind, t.digits, t.unit = numberToken, s[:first], s[first:end]
	if first == 0 {
		t.kind = strangeToken
	}
	return end
}

// numeral returns the length of the number at the start of s, or 0 if there is none. Digits may be grouped with _.
func numeral(s string) int {
	digits := func(i int) int {
		for from := i; i < len(s) && (isDigit(s[i]) || s[i] == '_' && i > from && i+1 < len(s) && isDigit(s[i+1])); {
			i++
		}
		return i
	}
	i := digits(0)
	count := i
	if i < len(s) && s[i] == '.' {
		end := digits(i + 1)
		count += end - i - 1
		i = end
	}
	if count == 0 {
		return 0
	}
	if i < len(s) && s[i]|0x20 == 'e' {
		j := i + 1
		if j < len(s) && (s[j] == '+' || s[j] == '-') {
			j++
		}
		if n := len(s[j:]) - len(strings.TrimLeft(s[j:], "0123456789")); n > 0 {
			i = j + n
		}
	}
	return i
}

// blanks returns the length of the white space at the start of s.
func blanks(s string) int { return len(s) - len(strings.TrimLeft(s, " \t\u00a0\u202f")) }

// word returns the length of the letters at the start of s.
func word(s string) int {
	i := 0
	for i < len(s) {
		switch {
		case isLetter(s[i]):
			i++
		case strings.HasPrefix(s[i:], "µ") || strings.HasPrefix(s[i:], "μ"):
			i += 2
		default:
			return i
		}
	}
	return i
}

func isDigit(c byte) bool  { return c >= '0' && c <= '9' }
func isLetter(c byte) bool { return c|0x20 >= 'a' && c|0x20 <= 'z' || c == '_' }
