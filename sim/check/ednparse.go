package check

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// ednValue is an EDN value (github.com/edn-format/edn). It holds nil, bool, int64, string, ednKeyword, []ednValue for
// vectors and lists, ednSet for sets, map[string]ednValue for maps (keyed by literal), or ednOther.
type ednValue struct {
	any
	line int
}

type (
	ednKeyword string // includes the colon
	ednOther   string // a symbol, float, ratio or character, as written
	ednSet     []ednValue
	// ednTagged is a string with a tag, such as #uuid "...". The tags of collections name record types, and are dropped.
	ednTagged struct{ tag, text string }
)

func (v ednValue) String() string {
	switch x := v.any.(type) {
	case nil:
		return "nil"
	case string:
		return strconv.Quote(x)
	case []ednValue:
		return fmt.Sprintf("a vector of %d", len(x))
	case ednTagged:
		return v.written()
	case ednSet:
		return fmt.Sprintf("a set of %d", len(x))
	case map[string]ednValue:
		return fmt.Sprintf("a map of %d", len(x))
	}
	return fmt.Sprint(v.any)
}

// text formats the value as plain text, for use as a name, a time or a table cell. A string loses its quotes, and 5.0
// becomes 5.
func (v ednValue) text() string {
	switch x := v.any.(type) {
	case string:
		return x
	case ednTagged:
		return x.text
	case ednOther:
		return shortest(string(x))
	}
	return v.written()
}

// written returns the value's EDN literal. Two values are equal if and only if their literals are equal.
func (v ednValue) written() string {
	switch x := v.any.(type) {
	case ednKeyword:
		return string(x)
	case string:
		return ednText(x)
	case ednTagged:
		return "#" + x.tag + " " + ednText(x.text)
	case ednOther:
		return canonicalNumber(string(x))
	case []ednValue:
		return "[" + strings.Join(writtenAll(x), " ") + "]"
	case ednSet:
		all := writtenAll(x)
		slices.Sort(all)
		return "#{" + strings.Join(all, " ") + "}"
	case map[string]ednValue:
		all := make([]string, 0, len(x))
		for k, e := range x { //det:ok sorted below
			all = append(all, k+" "+e.written())
		}
		slices.Sort(all)
		return "{" + strings.Join(all, ", ") + "}"
	}
	return v.String()
}

// shortest removes trailing zeros from a decimal number: 5.0 becomes 5, and 1.50M becomes 1.5. Anything else is
// returned unchanged.
func shortest(s string) string {
	whole, part, ok := strings.Cut(strings.TrimSuffix(s, "M"), ".")
	digits := strings.TrimPrefix(whole, "-")
	if !ok || digits == "" || part == "" || strings.Trim(digits+part, "0123456789") != "" {
		return s
	}
	part = strings.TrimRight(part, "0")
	if part != "" {
		return whole + "." + part
	}
	if strings.Trim(digits, "0") == "" {
		return "0"
	}
	return whole
}

func writtenAll(list []ednValue) []string {
	all := make([]string, len(list))
	for i := range list {
		all[i] = list[i].written()
	}
	return all
}

// maxNesting is the maximum nesting depth of values.
const maxNesting = 64

var errNested = fmt.Errorf("values nested deeper than %d, want less nesting", maxNesting)

// ednParser reads a sequence of EDN values.
type ednParser struct {
	text  string
	at    int
	line  int
	words map[string]any // interned keywords
}

// skip skips white space, commas, comments and discarded (#_) values.
func (p *ednParser) skip(depth int) error {
	for p.blank(); strings.HasPrefix(p.text[p.at:], "#_"); p.blank() {
		p.at += 2
		if _, err := p.value(depth + 1); err != nil {
			return unfinished(err)
		}
	}
	return nil
}

// blank skips white space, commas and comments.
func (p *ednParser) blank() {
	for p.at < len(p.text) {
		switch c := p.text[p.at]; {
		case c == '\n':
			p.line++
		case c == ';':
			for p.at+1 < len(p.text) && p.text[p.at+1] != '\n' {
				p.at++
			}
		case c != ' ' && c != '\t' && c != '\r' && c != ',' && c != '\f':
			return
		}
		p.at++
	}
}

// value reads the next value. It returns io.EOF at the end of the text.
func (p *ednParser) value(depth int) (ednValue, error) {
	if depth > maxNesting {
		return ednValue{line: p.line}, errNested
	}
	if err := p.skip(depth); err != nil {
		return ednValue{line: p.line}, err
	}
	v := ednValue{line: p.line}
	if p.at == len(p.text) {
		return v, io.EOF
	}
	rest := p.text[p.at:]
	var err error
	switch c := rest[0]; {
	case c == '{':
		p.at++
		v.any, err = p.mapping(depth)
	case c == '[' || c == '(':
		p.at++
		end := byte(']')
		if c == '(' {
			end = ')'
		}
		v.any, err = p.list(end, depth)
	case strings.HasPrefix(rest, "#{"):
		p.at += 2
		var list []ednValue
		list, err = p.list('}', depth)
		v.any = ednSet(list)
	case strings.HasPrefix(rest, "##"): // ##Inf, ##-Inf, ##NaN
		p.at += 2
		v.any = ednOther("##" + p.token())
	case c == '#': // a tag
		p.at++
		tag := p.token()
		v, err = p.value(depth + 1)
		if text, ok := v.any.(string); ok {
			v.any = ednTagged{tag, text}
		}
		err = unfinished(err)
	case c == '^': // Clojure metadata for the next value
		p.at++
		if _, err = p.value(depth + 1); err == nil {
			v, err = p.value(depth + 1)
		}
		err = unfinished(err)
	case c == '\\':
		v.any, err = p.character()
	case c == '"':
		p.at++
		v.any, err = p.str()
	case c == ']' || c == ')' || c == '}':
		err = fmt.Errorf("%q has no opening bracket", c)
	default:
		v.any, err = p.atom(p.token())
	}
	return v, err
}

// unfinished converts io.EOF into an error about a truncated value.
func unfinished(err error) error {
	if err == io.EOF {
		return errors.New("the text ends in the middle of a value")
	}
	return err
}

func (p *ednParser) list(end byte, depth int) ([]ednValue, error) {
	return p.listTo([]ednValue{}, end, depth)
}

// listTo appends values to list until the closing delimiter end.
func (p *ednParser) listTo(list []ednValue, end byte, depth int) ([]ednValue, error) {
	for {
		if done, err := p.closes(end, depth); done || err != nil {
			return list, err
		}
		v, err := p.value(depth + 1)
		if err != nil {
			return nil, unfinished(err)
		}
		list = append(list, v)
	}
}

// closes reports whether the closing delimiter comes next, and consumes it if so.
func (p *ednParser) closes(end byte, depth int) (bool, error) {
	if err := p.skip(depth); err != nil {
		return false, err
	}
	if p.at < len(p.text) && p.text[p.at] == end {
		p.at++
		return true, nil
	}
	return false, nil
}

// character reads a character such as \a, \newline or \(. Its first rune may be a delimiter.
func (p *ednParser) character() (ednOther, error) {
	_, size := utf8.DecodeRuneInString(p.text[p.at+1:])
	if size == 0 {
		return "", unfinished(io.EOF)
	}
	start := p.at
	p.at += 1 + size
	p.token()
	return ednOther(p.text[start:p.at]), nil
}

func (p *ednParser) mapping(depth int) (map[string]ednValue, error) {
	list, err := p.list('}', depth)
	if err != nil {
		return nil, err
	}
	if len(list)%2 != 0 {
		return nil, fmt.Errorf("a map with an odd number of elements (%d), want key-value pairs", len(list))
	}
	m := make(map[string]ednValue, len(list)/2)
	for i := 0; i < len(list); i += 2 {
		k := list[i].written()
		if _, twice := m[k]; twice {
			return nil, fmt.Errorf("a map with the duplicate key %s", k)
		}
		m[k] = list[i+1]
	}
	return m, nil
}

// str reads a string up to its closing quote.
func (p *ednParser) str() (string, error) {
	var b strings.Builder
	for p.at < len(p.text) {
		c := p.text[p.at]
		p.at++
		switch c {
		case '"':
			return b.String(), nil
		case '\n':
			p.line++
		case '\\':
			if err := p.escape(&b); err != nil {
				return "", err
			}
			continue
		}
		b.WriteByte(c)
	}
	return "", unfinished(io.EOF)
}

// escape reads the escape sequence after a backslash.
func (p *ednParser) escape(b *strings.Builder) error {
	if p.at == len(p.text) {
		return unfinished(io.EOF)
	}
	c := p.text[p.at]
	p.at++
	if c == 'u' {
		n, err := strconv.ParseUint(p.text[p.at:min(p.at+4, len(p.text))], 16, 16)
		if err != nil || p.at+4 > len(p.text) {
			return errors.New("the escape \\u without four hexadecimal digits")
		}
		p.at += 4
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
func (p *ednParser) codePoint(b *strings.Builder, r rune) {
	if !utf16.IsSurrogate(r) {
		b.WriteRune(r)
		return
	}
	if next := p.text[p.at:]; len(next) >= 6 && next[:2] == `\u` {
		low, _ := strconv.ParseUint(next[2:6], 16, 16)
		if both := utf16.DecodeRune(r, rune(low)); both != utf8.RuneError {
			p.at += 6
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

// token reads up to the next delimiter.
func (p *ednParser) token() string {
	start := p.at
	for p.at < len(p.text) && strings.IndexByte(" \t\r\n\f,;\"()[]{}", p.text[p.at]) < 0 {
		p.at++
	}
	return p.text[start:p.at]
}

// atom converts a token to a value.
func (p *ednParser) atom(t string) (any, error) {
	if len(t) < 2 || t[0] != ':' {
		return atom(t)
	}
	word, ok := p.words[t]
	if !ok {
		word = ednKeyword(t)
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
	return ednOther(t), nil
}
