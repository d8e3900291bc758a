package reliability

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
)

// Limits of Parse.
const (
	maxText   = 1 << 23 // bytes
	maxName   = 100     // bytes
	maxErrors = 100
	maxSteps  = 4 * maxBlocks // steps to build blocks from the text
)

// Parse parses the text form of a diagram:
//
//	diagram    = { statement ( ";" | end of line ) }      # starts a comment
//	statement  = item                                     the system, a definition, or a group
//	item       = [ name "=" ] block
//	block      = number                                   a component with this availability: 0.999, 99.9%
//	           | name                                     the component or block with this name, shared
//	           | name "(" attributes ")"                  a named component
//	           | "part" "(" attributes ")"                an unnamed component
//	           | count "*" item                           independent copies
//	           | kind "(" ... ")"
//	           | "(" item ")"
//	attributes = a= | u= | mttf= , mttr=                  availability, unavailability (or q=), or mean times in
//	                                                      ms, s, min (or m), h, d or y; at most two attributes;
//	                                                      mttf alone means never repaired
//	           | mtbf= | lambda= | mu=                    mtbf or lambda in place of mttf, and mu in place of mttr
//
// mtbf is the mean operating time between failures. It excludes the repair, and so equals mttf. lambda is 1/mttf and mu
// is 1/mttr; they are rates such as 0.001/h, 2/y or 5/1e6h, and a plain number is per hour.
//
// These are the kinds of blocks. Items are separated by commas.
//
//	series(items)  parallel(items)  kofn(k, items)  majority(items)
//	vote(threshold, weight: item, ...)                    the working items' weights must reach the threshold
//	bridge(a, b, c, d, e)                                 a, b and c, d are two paths; e joins their midpoints
//	network(from, to, x-y: item, x->y: item, x: item)     two-way links, one-way links, vertices that can fail
//	separated(from, to, ...)                              no path of failed links connects the terminals
//	grid(rows, columns, items)                            one whole row works, and one item in every row
//	not(item)  xor(items)                                 the item does not work; an odd number of items work
//	standby(items, switch=s, dormant=f)                   one unit is active, and the spares take over in turn
//	common(beta=b, gamma=c, ..., items)                   identical components with common causes (Greek letters)
//	in(domain, items)                                     items that are down when their domain is down
//
// Inside not and xor, a=0.9 is an item named a. A component may itself be named not or xor: "not"(mttf=9h). To negate
// an unnamed component, write not(part(mttf=9h)). The ambiguous form not(mttf=9h) is rejected unless not is used as a
// name elsewhere.
//
// The items of standby are components with mttf alone, which occur nowhere else. switch is 1 and dormant is 0 unless
// they are given; see [StandbyGroup]. A component may itself be named standby: standby(mttf=9h).
//
// A name is a letter or _ followed by letters, digits, _ and ., or any text in double quotes.
//
// The system is the one statement that is neither a definition nor a group. If there is none, it is the last
// definition. Statements may come in any order. Every use of a name refers to the same component or block, so nothing
// is counted twice.
//
// "n * item" makes n copies of everything written inside the item. If the item is a name, its definition is copied.
// Names that are used but not defined inside it are shared by the copies. The copies of a component named node are
// called node.1, node.2 and so on, and cannot be referred to elsewhere.
//
// common and in expand to their items, so they can stand for several blocks. They apply to a name wherever it is used:
// after "in(zone=0.999, a, b)" on a line of its own, a and b are in that zone everywhere.
//
// The error, if any, is one *ParseError or several joined in text order.
func Parse(text string) (*Diagram, error) {
	if len(text) > maxText {
		return nil, &ParseError{1, 1, fmt.Sprintf("%d bytes", len(text)), fmt.Sprintf("at most %d", maxText)}
	}
	p := &parser{tokens: tokens(text)}
	statements := p.statements()
	if p.isPartCalledNot(statements) {
		p = &parser{tokens: p.tokens, partCalledNot: true}
		statements = p.statements()
	}
	if p.broken {
		return nil, p.joined()
	}
	return p.resolve(statements)
}

// exprKind is the kind of an expression.
type exprKind uint8

const (
	exprPart exprKind = iota
	exprName
	exprCopies
	exprBlock
	exprGroup // common or in
	exprStandby
)

// expr is a node of the syntax tree.
type expr struct {
	kind  exprKind
	at    token // its first token, after the name
	name  token // the name that the expression defines, if any
	part  Part  // exprPart
	op    op    // exprBlock
	kids  []*expr
	count int // exprCopies: the number of copies; opKofN, opVote, opGrid: the first argument
	cols  int // opGrid
	given token
	half  bool // opKofN: a majority
	// weights holds the weight of each kid, for opVote.
	weights []int
	graph   *graph
	// For a group: its parameters or its domain.
	greek  []float64
	domain *expr

	standby StandbyGroup // exprStandby: its options
}

// parser is a recursive descent parser with one token of lookahead.
type parser struct {
	tokens []token
	i      int
	nest   int
	broken bool // there was a syntax error

	sawNot        bool // saw a not(...) that could be a component
	partCalledNot bool // treat not(...) as a component, because that name is used elsewhere
	problems      []*ParseError
}

func (p *parser) tok() token { return p.tokens[p.i] }

func (p *parser) peek() token { return p.tokens[min(p.i+1, len(p.tokens)-1)] }

func (p *parser) advance() token {
	t := p.tokens[p.i]
	p.i = min(p.i+1, len(p.tokens)-1)
	return t
}

func (t token) is(mark string) bool { return t.kind == markToken && t.text == mark }

// wrong reports a problem at a token.
func (p *parser) wrong(t token, got, want string) {
	if len(p.problems) < maxErrors {
		p.problems = append(p.problems, &ParseError{t.line, t.column, got, want})
	}
}

// unexpected reports the current token and returns nil.
func (p *parser) unexpected(want string) *expr {
	p.broken = true
	p.wrong(p.tok(), p.tok().quoted(), want)
	return nil
}

func (p *parser) expect(mark string) bool {
	if !p.tok().is(mark) {
		p.unexpected(strconv.Quote(mark))
		return false
	}
	p.advance()
	return true
}

// joined returns the problems in text order, without duplicates.
func (p *parser) joined() error {
	slices.SortStableFunc(p.problems, func(a, b *ParseError) int {
		if a.Line != b.Line {
			return a.Line - b.Line
		}
		return a.Column - b.Column
	})
	var errs []error
	for i, e := range p.problems {
		if i == 0 || *e != *p.problems[i-1] {
			errs = append(errs, e)
		}
	}
	if len(errs) == 1 {
		return errs[0]
	}
	return errors.Join(errs...)
}

func (p *parser) statements() []*expr {
	var list []*expr
	for p.tok().kind != endToken {
		if p.tok().kind == separatorToken {
			p.advance()
			continue
		}
		e := p.item()
		if e != nil && p.tok().kind != separatorToken && p.tok().kind != endToken {
			e = p.unexpected(`";", the end of the line or the end`)
		}
		if e == nil {
			p.broken = true
			p.skipTo(func(t token) bool { return t.kind == separatorToken })
			continue
		}
		list = append(list, e)
	}
	return list
}

// skipTo skips to the next token outside nested parentheses for which stop is true.
func (p *parser) skipTo(stop func(token) bool) {
	for depth := 0; p.tok().kind != endToken; p.advance() {
		switch t := p.tok(); {
		case depth == 0 && stop(t):
			return
		case t.is("("):
			depth++
		case t.is(")"):
			depth = max(depth-1, 0)
		}
	}
}

// item reads a block with an optional name.
func (p *parser) item() *expr {
	p.nest++
	if p.nest > maxDepth {
		p.nest--
		return p.unexpected(fmt.Sprintf("blocks nested at most %d deep", maxDepth))
	}
	defer func() { p.nest-- }()
	if p.tok().kind != nameToken || !p.peek().is("=") {
		return p.block()
	}
	name := p.advance()
	p.advance()
	if p.reserved(name) {
		return nil
	}
	e := p.block()
	if e == nil {
		return nil
	}
	if e.name.text != "" {
		p.wrong(name, name.quoted(), fmt.Sprintf("one name: this is already called %q", e.name.text))
		return nil
	}
	e.name = name
	return e
}

func (p *parser) reserved(name token) bool {
	switch {
	case len(name.text) > maxName || name.text == "":
		p.wrong(name, name.quoted(), fmt.Sprintf("a name of 1 to %d bytes", maxName))
	case !name.literal && (kind(name.text) != nil || name.text == "part"):
		p.wrong(name, name.quoted(), "a name that is not a block kind, or a quoted name")
	default:
		return false
	}
	return true
}

const wantBlock = "a block: an availability such as 0.999, a name, or a kind such as series(...)"

func (p *parser) block() *expr {
	t := p.tok()
	switch {
	case t.kind == numberToken && p.peek().is("*"):
		return p.copies()
	case t.kind == numberToken || t.is("-") && p.peek().kind == numberToken:
		return p.number()
	case t.is("("):
		p.advance()
		e := p.item()
		if e == nil || !p.expect(")") {
			return nil
		}
		return e
	case t.kind != nameToken:
		return p.unexpected(wantBlock)
	}
	p.advance()
	if !p.tok().is("(") {
		if p.reserved(t) {
			return nil
		}
		return &expr{kind: exprName, at: t}
	}
	if read := kind(t.text); read != nil && !t.literal {
		e := &expr{kind: exprBlock, at: t}
		p.advance()
		if !read(p, e) {
			return nil
		}
		return e
	}
	if op, ok := p.logic(t); ok {
		e := &expr{kind: exprBlock, at: t, op: op}
		p.advance()
		if !p.items(e) {
			return nil
		}
		return e
	}
	if p.opensStandby(t) {
		return p.standby(t)
	}
	return p.component(t)
}

// number reads a component given by its availability.
func (p *parser) number() *expr {
	negative := p.tok().is("-")
	at := p.tok()
	if negative {
		p.advance()
	}
	t := p.advance()
	_, q, ok := probability(t, negative)
	if !ok {
		p.wrong(at, signed(t, negative), wantProbabilityFor(t, negative))
	}
	return &expr{kind: exprPart, at: at, part: Part{Q: q}}
}

func signed(t token, negative bool) string {
	if negative {
		return strconv.Quote("-" + short(t.text))
	}
	return t.quoted()
}

// copies reads count * item.
func (p *parser) copies() *expr {
	t := p.advance()
	p.advance()
	n, ok := count(t)
	if !ok || n < 1 || n > maxBlocks {
		p.wrong(t, t.quoted(), fmt.Sprintf("a number of copies from 1 to %d", maxBlocks))
	}
	e := p.item()
	if e == nil {
		return nil
	}
	return &expr{kind: exprCopies, at: t, count: n, kids: []*expr{e}}
}

// arguments calls read for each comma-separated argument, up to the closing parenthesis. It skips arguments that do not
// parse.
func (p *parser) arguments(read func() bool) bool {
	all := true
	for {
		if !read() {
			all = false
			p.skipArgument()
		}
		switch t := p.tok(); {
		case t.is(","):
			p.advance()
		case t.is(")"):
			p.advance()
			return all
		default:
			if all || t.kind != endToken {
				p.unexpected(`"," or ")"`)
			}
			all = false
			p.skipArgument()
			if p.tok().kind == endToken {
				return false
			}
			if p.tok().is(",") {
				p.advance()
			} else if p.tok().is(")") {
				p.advance()
				return false
			}
		}
	}
}

// skipArgument skips to the next comma or closing parenthesis of this list.
func (p *parser) skipArgument() {
	p.skipTo(func(t token) bool { return t.is(",") || t.is(")") })
}

// attributes reads the component called name, up to the closing parenthesis.
func (p *parser) attributes(name token) *expr {
	isPart := name.text == "part" && !name.literal
	if !isPart && p.reserved(name) {
		p.advance()
		p.skipArguments()
		return nil
	}
	p.advance()
	isKey := p.tok().kind == nameToken || attributeOf(p.tok()) != ""
	if !isPart && (!isKey || !p.peek().is("=")) {
		p.wrong(name, name.quoted(), oneOf("a kind of block", name.text))
		p.skipArguments()
		return nil
	}
	e := &expr{kind: exprPart, at: name}
	if !isPart {
		e.name = name
		e.part.Name = name.text
	}
	var a attributes
	if !p.arguments(func() bool { return p.attribute(&a) }) {
		return nil
	}
	part, got, want := a.part()
	if want != "" {
		p.wrong(name, got, want)
	}
	part.Name = e.part.Name
	e.part = part
	return e
}

func (p *parser) skipArguments() {
	for !p.tok().is(")") && p.tok().kind != endToken {
		p.skipArgument()
		if p.tok().is(",") {
			p.advance()
		}
	}
	p.advance()
}

// attributeNames lists the attributes that make not(...) and xor(...) ambiguous. Inside those, the textbook spellings
// are names of items.
var attributeNames = []string{"a", "u", "q", "mttf", "mttr"}

// attribute reads one attribute of a component.
func (p *parser) attribute(a *attributes) bool {
	name := p.tok()
	key := attributeOf(name)
	if key == "" {
		p.unexpected("one of a=, u=, q=, mttf=, mttr=, mtbf=, lambda=, mu=")
		return false
	}
	p.advance()
	if !p.expect("=") {
		return false
	}
	at, negative := p.tok(), p.tok().is("-")
	if negative {
		p.advance()
	}
	if p.tok().kind != numberToken {
		p.unexpected("a number")
		return false
	}
	t := p.advance()
	if key == "lambda" || key == "mu" {
		t = p.withDenominator(t)
	}
	if want := a.conflict(key); want != "" {
		p.wrong(name, name.quoted(), want)
		return true
	}
	a.set(key, t, negative, func(want string) { p.wrong(at, signed(t, negative), want) })
	return true
}

// attributes holds the attributes given for a component.
type attributes struct {
	q, mttf, mttr                 float64
	hasQ, hasMTTF, hasMTTR, wrong bool
}

// conflict returns the want text of an error if an earlier attribute gave the same quantity, and otherwise "".
func (a *attributes) conflict(name string) string {
	switch name {
	case "mttf", "mtbf", "lambda":
		if a.hasMTTF {
			return "only one of mttf, mtbf and lambda: mtbf excludes the repair, so mtbf = mttf = 1/lambda"
		}
	case "mttr", "mu":
		if a.hasMTTR {
			return "only one of mttr and mu: mttr = 1/mu"
		}
	default:
		if a.hasQ {
			return "each attribute once, and one of a, u and q"
		}
	}
	return ""
}

func (a *attributes) set(name string, t token, negative bool, wrong func(want string)) {
	fail := func(want string) {
		a.wrong = true
		wrong(want)
	}
	var ok bool
	switch name {
	case "lambda":
		a.hasMTTF = true
		a.mttf, ok = meanTimeOfRate(t.text)
		if !ok || negative {
			fail("a failure rate above 0, such as 0.001/h or 2/y")
		}
	case "mu":
		a.hasMTTR = true
		a.mttr, ok = meanTimeOfRate(t.text)
		if !ok || negative {
			fail("a repair rate above 0, such as 0.5/h; omit mu if there is no repair")
		}
	case "mttf", "mtbf":
		a.hasMTTF = true
		a.mttf, ok = duration(t)
		if !ok {
			fail(wantTime)
		} else if negative || a.mttf == 0 {
			fail("a mean time to failure of more than 0")
		}
	case "mttr":
		a.hasMTTR = true
		a.mttr, ok = duration(t)
		if !ok {
			fail(wantTime)
		} else if negative && a.mttr != 0 {
			fail("a mean time to repair of at least 0")
		}
	default:
		a.hasQ = true
		var up float64
		a.q, up, ok = probability(t, negative)
		if !ok {
			fail(wantProbabilityFor(t, negative))
		}
		if name == "a" {
			a.q = up
		}
	}
}

// part returns the component that the attributes describe. If they are invalid, it returns the got and want texts for
// the error.
func (a *attributes) part() (p Part, got, want string) {
	switch {
	case a.wrong:
		return Part{}, "", ""
	case a.hasQ && a.hasMTTF && a.hasMTTR:
		return Part{}, "an availability, mttf and mttr", "two of the three: the third follows"
	case a.hasMTTF && a.hasMTTR:
		p = Part{MTTF: a.mttf, MTTR: a.mttr}
	case a.hasMTTF && !a.hasQ:
		p = Part{MTTF: a.mttf, MTTR: math.Inf(1)}
	case !a.hasQ:
		return Part{}, "mttr or mu alone", "mttf, mtbf or lambda too, or the availability"
	case a.hasMTTF && a.q < 1:
		p = Part{MTTF: a.mttf, MTTR: a.mttf * a.q / (1 - a.q)}
	case a.hasMTTR && a.q > 0 && a.mttr > 0:
		p = Part{MTTF: a.mttr * (1 - a.q) / a.q, MTTR: a.mttr}
	case a.hasMTTF || a.hasMTTR:
		return Part{}, fmt.Sprintf("unavailability %v with a mean time", a.q), "one that gives the other mean time"
	default:
		return Part{Q: a.q}, "", ""
	}
	p = p.settled()
	if p.Validate() != nil {
		return Part{}, fmt.Sprintf("mttf %v h and mttr %v h", p.MTTF, p.MTTR), "mean times that fit in a float64"
	}
	return p, "", ""
}
