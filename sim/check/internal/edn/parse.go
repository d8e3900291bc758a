package edn

import (
	"errors"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// MaxNesting is the maximum nesting depth of values.
const MaxNesting = 64

// ErrNested reports that values are nested deeper than MaxNesting.
var ErrNested = fmt.Errorf("values nested deeper than %d, want less nesting", MaxNesting)

// Parser reads a sequence of EDN values.
type Parser struct {
	Text  string
	At    int // the offset of the next byte
	Line  int
	words map[string]any // interned keywords
}

// Skip skips white space, commas, comments and discarded (#_) values.
func (p *Parser) Skip(depth int) error {
	for p.blank(); strings.HasPrefix(p.Text[p.At:], "#_"); p.blank() {
		p.At += 2
		if _, err := p.Value(depth + 1); err != nil {
			return Unfinished(err)
		}
	}
	return nil
}

// blank skips white space, commas and comments.
func (p *Parser) blank() {
	for p.At < len(p.Text) {
		switch c := p.Text[p.At]; {
		case c == '\n':
			p.Line++
		case c == ';':
			for p.At+1 < len(p.Text) && p.Text[p.At+1] != '\n' {
				p.At++
			}
		case c != ' ' && c != '\t' && c != '\r' && c != ',' && c != '\f':
			return
		}
		p.At++
	}
}

// Value reads the next value. It returns io.EOF at the end of the text.
func (p *Parser) Value(depth int) (Value, error) {
	if depth > MaxNesting {
		return Value{Line: p.Line}, ErrNested
	}
	if err := p.Skip(depth); err != nil {
		return Value{Line: p.Line}, err
	}
	v := Value{Line: p.Line}
	if p.At == len(p.Text) {
		return v, io.EOF
	}
	rest := p.Text[p.At:]
	var err error
	switch c := rest[0]; {
	case c == '{':
		p.At++
		v.Any, err = p.mapping(depth)
	case c == '[' || c == '(':
		p.At++
		end := byte(']')
		if c == '(' {
			end = ')'
		}
		v.Any, err = p.list(end, depth)
	case strings.HasPrefix(rest, "#{"):
		p.At += 2
		var list []Value
		list, err = p.list('}', depth)
		v.Any = Set(list)
	case strings.HasPrefix(rest, "##"): // ##Inf, ##-Inf, ##NaN
		p.At += 2
		v.Any = Other("##" + p.Token())
	case strings.HasPrefix(rest, `#"`): // Clojure's pattern, whose escapes are not those of a string
		pattern := clojurePattern.FindString(rest)
		if pattern == "" {
			return v, Unfinished(io.EOF)
		}
		p.At += len(pattern)
		p.Line += strings.Count(pattern, "\n")
		v.Any = Other(pattern)
	case c == '#': // a tag
		p.At++
		tag := p.Token()
		v, err = p.Value(depth + 1)
		if text, ok := v.Any.(string); ok {
			v.Any = Tagged{tag, text}
		}
		err = Unfinished(err)
	case c == '^': // Clojure metadata for the next value
		p.At++
		if _, err = p.Value(depth + 1); err == nil {
			v, err = p.Value(depth + 1)
		}
		err = Unfinished(err)
	case c == '\\':
		v.Any, err = p.character()
	case c == '"':
		p.At++
		v.Any, err = p.str()
	case c == ']' || c == ')' || c == '}':
		err = fmt.Errorf("%q has no opening bracket", c)
	default:
		v.Any, err = p.atom(p.Token())
	}
	return v, err
}

// Unfinished converts io.EOF into an error about a truncated value.
func Unfinished(err error) error {
	if err == io.EOF {
		return errors.New("the text ends in the middle of a value")
	}
	return err
}

func (p *Parser) list(end byte, depth int) ([]Value, error) {
	return p.ListTo([]Value{}, end, depth)
}

// ListTo appends values to list until the closing delimiter end.
func (p *Parser) ListTo(list []Value, end byte, depth int) ([]Value, error) {
	for {
		if done, err := p.closes(end, depth); done || err != nil {
			return list, err
		}
		v, err := p.Value(depth + 1)
		if err != nil {
			return nil, Unfinished(err)
		}
		list = append(list, v)
	}
}

// closes reports whether the closing delimiter comes next, and consumes it if so.
func (p *Parser) closes(end byte, depth int) (bool, error) {
	if err := p.Skip(depth); err != nil {
		return false, err
	}
	if p.At < len(p.Text) && p.Text[p.At] == end {
		p.At++
		return true, nil
	}
	return false, nil
}

// character reads a character such as \a, \newline or \(. Its first rune may be a delimiter.
func (p *Parser) character() (Other, error) {
	_, size := utf8.DecodeRuneInString(p.Text[p.At+1:])
	if size == 0 {
		return "", Unfinished(io.EOF)
	}
	start := p.At
	p.At += 1 + size
	p.Token()
	return Other(p.Text[start:p.At]), nil
}

func (p *Parser) mapping(depth int) (map[string]Value, error) {
	list, err := p.list('}', depth)
	if err != nil {
		return nil, err
	}
	if len(list)%2 != 0 {
		return nil, fmt.Errorf("a map with an odd number of elements (%d), want key-value pairs", len(list))
	}
	m := make(map[string]Value, len(list)/2)
	for i := 0; i < len(list); i += 2 {
		k := list[i].Written()
		if _, twice := m[k]; twice {
			return nil, fmt.Errorf("a map with the duplicate key %s", k)
		}
		m[k] = list[i+1]
	}
	return m, nil
}

// str reads a string up to its closing quote.
func (p *Parser) str() (string, error) {
	var b strings.Builder
	for p.At < len(p.Text) {
		c := p.Text[p.At]
		p.At++
		switch c {
		case '"':
			return b.String(), nil
		case '\n':
			p.Line++
		case '\\':
			if err := p.escape(&b); err != nil {
				return "", err
			}
			continue
		}
		b.WriteByte(c)
	}
	return "", Unfinished(io.EOF)
}

// escape reads the escape sequence after a backslash.
func (p *Parser) escape(b *strings.Builder) error {
	if p.At == len(p.Text) {
		return Unfinished(io.EOF)
	}
	c := p.Text[p.At]
	p.At++
	if c == 'u' {
		n, err := strconv.ParseUint(p.Text[p.At:min(p.At+4, len(p.Text))], 16, 16)
		if err != nil || p.At+4 > len(p.Text) {
			return errors.New("the escape \\u without four hexadecimal digits")
		}
		p.At += 4
		p.codePoint(b, rune(n))
		return nil
	}
	i := strings.IndexByte(escapes, c)
	if i < 0 {
		return fmt.Errorf("the escape \\%c, want one of \\\" \\\\ \\n \\r \\t \\b \\f \\uXXXX", c)
	}
	b.WriteByte(escaped[i])
	return nil
}

// codePoint writes the character for a \u escape, consuming a second escape if the two form a surrogate pair. An
// unpaired surrogate is encoded like any other code point, so that distinct surrogates stay distinct.
func (p *Parser) codePoint(b *strings.Builder, r rune) {
	if !utf16.IsSurrogate(r) {
		b.WriteRune(r)
		return
	}
	if next := p.Text[p.At:]; len(next) >= 6 && next[:2] == `\u` {
		low, _ := strconv.ParseUint(next[2:6], 16, 16)
		if both := utf16.DecodeRune(r, rune(low)); both != utf8.RuneError {
			p.At += 6
			b.WriteRune(both)
			return
		}
	}
	b.Write([]byte{0xE0 | byte(r>>12), 0x80 | byte(r>>6)&0x3F, 0x80 | byte(r)&0x3F})
}

// The characters that may follow a backslash, and their meanings.
const (
	escapes = `"\nrtbf`
	escaped = "\"\\\n\r\t\b\f"
)

// Token reads up to the next delimiter.
func (p *Parser) Token() string {
	start := p.At
	for p.At < len(p.Text) && strings.IndexByte(" \t\r\n\f,;\"()[]{}", p.Text[p.At]) < 0 {
		p.At++
	}
	return p.Text[start:p.At]
}

// atom converts a token to a value.
func (p *Parser) atom(t string) (any, error) {
	if len(t) < 2 || t[0] != ':' {
		return atom(t)
	}
	word, ok := p.words[t]
	if !ok {
		word = Keyword(t)
		if p.words == nil {
			p.words = map[string]any{}
		}
		if len(p.words) < 1000 {
			p.words[t] = word
		}
	}
	return word, nil
}

// atom converts a token that is not a keyword to a value.
func atom(t string) (any, error) {
	switch {
	case t == "nil":
		return nil, nil
	case t == "true" || t == "false":
		return t == "true", nil
	}
	if n, err := strconv.ParseInt(strings.TrimSuffix(t, "N"), 10, 64); err == nil {
		return n, nil
	}
	if t == "" {
		return nil, errors.New("an invalid value")
	}
	return Other(t), nil
}

var clojurePattern = regexp.MustCompile(`(?s)^#"([^"\\]|\\.)*"`)
