package actions

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"lightcone/internal/input/amount"
	"lightcone/internal/text/spell"
	"lightcone/sim"
)

// Parser reads the words of one line. Each brace is a separate word.
type Parser struct {
	Rest  string   // the unread input
	Roles []string // the roles seen so far in place of nodes
	Err   *Problem // the first error

	read int // bytes read
}

// Problem is a syntax error.
type Problem struct {
	Column int    // in bytes, from 1
	Got    string // the offending word; empty at the end of the line
	Want   string
}

// MaxShown is the maximum number of bytes of an offending word that are shown.
const MaxShown = 40

// WantSpan says in an error that a duration is expected.
const WantSpan = "a duration, such as 10ms"

// Blanks are the characters between words.
const Blanks = " \t\r\n"

// Peek returns the next word, or "" at the end of the line.
func (p *Parser) Peek() string {
	trimmed := strings.TrimLeft(p.Rest, Blanks)
	p.read += len(p.Rest) - len(trimmed)
	p.Rest = trimmed
	switch end := strings.IndexAny(trimmed, Blanks+"{}"); {
	case end < 0:
		return trimmed
	case end == 0:
		return trimmed[:1]
	default:
		return trimmed[:end]
	}
}

// Next reads the next word.
func (p *Parser) Next() string {
	word := p.Peek()
	p.Rest = p.Rest[len(word):]
	p.read += len(word)
	return word
}

// Fail records an error at the next word.
func (p *Parser) Fail(want string) {
	if p.Err == nil {
		got := spell.Clip(p.Peek(), MaxShown)
		p.Err = &Problem{Column: p.read + 1, Got: got, Want: want}
	}
}

// Expect reads the given words.
func (p *Parser) Expect(words ...string) {
	for _, w := range words {
		if p.Peek() != w {
			p.Fail(strconv.Quote(w))
			return
		}
		p.Next()
	}
}

// Clause consumes the next word if it equals word, and reports whether it did.
func (p *Parser) Clause(word string) bool {
	if p.Err != nil || p.Peek() != word {
		return false
	}
	p.Next()
	return true
}

// Span reads a duration that is no shorter than least.
func (p *Parser) Span(want string, least time.Duration) time.Duration {
	d, rest := p.lasts()
	if rest == nil || d < least {
		p.Fail(want)
		return 0
	}
	*p = *rest
	return d
}

// lasts reads a duration of one or more words, such as 1.5s or 2 days 3 h. It returns the parser state after the
// duration, or nil if there is none.
func (p *Parser) lasts() (d time.Duration, rest *Parser) {
	const limit = 8 // words
	text, q := "", *p
	for range limit {
		word := q.Peek()
		if word == "" || rest != nil && strings.Trim(word[:1], "0123456789.") != "" {
			break
		}
		text += " " + q.Next()
		if longer, err := amount.Duration(strings.TrimSpace(text)); err == nil {
			behind := q
			d, rest = longer, &behind
		}
	}
	return d, rest
}

// node reads a node, or a role, for which it returns a placeholder.
func (p *Parser) node() sim.NodeID {
	if IsRoleName(p.Peek()) {
		p.Roles = append(p.Roles, p.Next())
		return FirstRole + sim.NodeID(len(p.Roles)-1)
	}
	digits, ok := strings.CutPrefix(p.Peek(), "n")
	id, err := strconv.ParseUint(digits, 10, 31)
	if !ok || err != nil {
		p.Fail("a node, such as n0")
		return 0
	}
	p.Next()
	return sim.NodeID(id)
}

// Count reads a whole number that is not negative.
func (p *Parser) Count() int {
	k, err := amount.Whole(p.Peek())
	if err != nil || k < 0 || k > math.MaxInt32 {
		p.Fail("a number, such as 3")
		return 0
	}
	p.Next()
	return int(k)
}

// Nodes reads a set of nodes in braces.
func (p *Parser) Nodes() []sim.NodeID {
	var ids []sim.NodeID
	p.Expect("{")
	for p.Err == nil && p.Peek() != "}" {
		ids = append(ids, p.node())
	}
	p.Expect("}")
	return ids
}

// word reads a name.
func (p *Parser) word(want string) string {
	switch word := p.Peek(); {
	case word == "{" || word == "":
		p.Fail(want)
	case !IsPlainName(word):
		p.Fail("a name, without special characters")
	default:
		return p.Next()
	}
	return ""
}

// oneWay reads the separator between two sides, and reports whether it is one-way.
func (p *Parser) oneWay() bool {
	switch p.Peek() {
	case "|", "-/>":
		return p.Next() == "-/>"
	}
	p.Fail(`"|" or "-/>"`)
	return false
}

// side reads a set of nodes, or returns nil for "all".
func (p *Parser) side() []sim.NodeID {
	if p.Clause("all") {
		return nil
	}
	return p.Nodes()
}

// messageType reads the name of a message type. The position decides, so the name may equal a keyword, a role or a node.
func (p *Parser) messageType() string {
	if strings.HasPrefix(p.Peek(), `"`) {
		return p.quoted()
	}
	return p.word("a message type, such as Prepare")
}

// quoted reads a Go-quoted string.
func (p *Parser) quoted() string {
	p.Peek()
	q, err := strconv.QuotedPrefix(p.Rest)
	if err != nil {
		p.Fail(`a text in quotes, such as "term"`)
		return ""
	}
	p.Rest = p.Rest[len(q):]
	p.read += len(q)
	s, _ := strconv.Unquote(q) // cannot fail after QuotedPrefix
	return s
}

// ppm reads a clock drift rate, such as -200ppm.
func (p *Parser) ppm() int {
	digits, unit, _ := amount.Split(p.Peek())
	n, err := amount.Whole(digits)
	if unit != "ppm" || err != nil || int64(int32(n)) != n {
		p.Fail("parts per million, such as -200ppm")
		return 0
	}
	p.Next()
	return int(n)
}

// share reads a number or a percentage.
func (p *Parser) share() float64 {
	text, apart := p.Peek(), false
	if q := *p; q.Next() != "" && q.Peek() == "%" {
		text, apart = text+"%", true
	}
	x, err := amount.Share(text)
	if err != nil || x < 0 {
		return p.number()
	}
	p.Next()
	if apart {
		p.Next()
	}
	return x
}

// number reads a nonnegative number.
func (p *Parser) number() float64 {
	x, err := amount.Number(p.Peek())
	if err != nil || x < 0 {
		p.Fail("a number, such as 0.3")
		return 0
	}
	p.Next()
	return x
}

// FirstRole is the placeholder NodeID for the first role in an action. It is above every real node ID, and all NodeIDs from it upward have the
// same number of digits.
const FirstRole sim.NodeID = 2_000_000_000

// grammar lists the plan keywords, which cannot be role names.
var grammar = [...]string{"after", "all", "as", "at", "by", "for", "from", "of", "to", "until", "up", "with"}

// IsRoleName reports whether a word can stand for a role.
func IsRoleName(word string) bool {
	return len(word) > 1 && len(word) <= 40 && strings.Trim(word, "abcdefghijklmnopqrstuvwxyz-") == "" && word[0] != '-' && !slices.Contains(grammar[:], word)
}

// IsPlainName reports whether a name can be written in a plan. The empty name can.
func IsPlainName(name string) bool {
	return utf8.ValidString(name) && !strings.ContainsFunc(name, func(r rune) bool {
		return r == '{' || r == '}' || r == '#' || unicode.IsSpace(r) || !unicode.IsPrint(r)
	})
}
