package dist

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lightcone/internal/text/spell"
)

// ParseError is one error in the text of a distribution.
type ParseError struct {
	Offset int    // in bytes from the start of the text
	Got    string // what was found, quoted if it is input text
	Want   string // what was expected
}

func (e *ParseError) Error() string {
	return fmt.Sprintf("dist: offset %d: got %s, want %s", e.Offset, e.Got, e.Want)
}

// Limits of Parse.
const (
	maxText  = 1 << 20 // bytes
	maxItems = 1 << 14 // distributions and numbers
	maxDepth = 32      // levels of nesting
)

// Parse parses a distribution whose values have the given unit:
//
//	dist  = term { ("+" | "-") term }            at most one term is not constant
//	term  = value | factor "*" term | name "(" arguments ")" | "(" dist ")"
//
// A factor with a unit multiplies a unitless distribution, as in 1ms * poisson(mean=3). Arguments may be positional or
// named, and the package documentation lists the distributions. A value of 0 needs no unit.
//
// The error is one *[ParseError] or several joined, in text order: every invalid parameter up to the first syntax
// error, and then that syntax error.
func Parse(text string, unit Unit) (Dist, error) {
	if len(text) > maxText {
		return nil, &ParseError{maxText, fmt.Sprintf("%d bytes", len(text)), fmt.Sprintf("at most %d", maxText)}
	}
	p := &parser{text: text}
	p.advance()
	n, err := p.distribution(unit)
	if err == nil && p.tok.kind != endToken {
		err = p.unexpected(`"+", "-" or the end`)
	}
	if e := (*ParseError)(nil); errors.As(err, &e) {
		p.problems = append(p.problems, e)
	}
	if len(p.problems) > 0 {
		return nil, p.joined()
	}
	return n.distribution, nil
}

// joined returns the errors in text order.
func (p *parser) joined() error {
	slices.SortStableFunc(p.problems, func(a, b *ParseError) int { return a.Offset - b.Offset })
	errs := make([]error, len(p.problems))
	for i, e := range p.problems {
		errs[i] = e
	}
	return errors.Join(errs...)
}

// parser is a recursive descent parser with one token of lookahead.
type parser struct {
	text     string
	tok      token
	end      int // the end offset of tok
	nest     int // calls of term in progress
	items    int
	problems []*ParseError // distributions that are well formed but invalid
}

// node is a parsed distribution.
type node struct {
	distribution Dist
	token        token // its first token
	depth        int   // its nesting depth
}

func (p *parser) advance() { p.tok, p.end = scan(p.text, p.end) }

func (p *parser) is(mark string) bool { return p.tok.kind == markToken && p.tok.text == mark }

func (p *parser) unexpected(want string) error {
	return &ParseError{p.tok.offset, p.tok.quoted(), want}
}

func (p *parser) expect(mark string) error {
	if !p.is(mark) {
		return p.unexpected(strconv.Quote(mark))
	}
	p.advance()
	return nil
}

// count counts one more parsed distribution or number, and returns an error if there are more than maxItems.
func (p *parser) count() error {
	p.items++
	if p.items > maxItems {
		return p.unexpected(fmt.Sprintf("at most %d distributions and numbers", maxItems))
	}
	return nil
}

// over returns the syntax tree node for a distribution that wraps others, such as a mixture. It returns an error if the
// nesting is too deep.
func (p *parser) over(first token, distribution Dist, depth int) (node, error) {
	depth++
	if depth > maxDepth {
		return node{}, &ParseError{first.offset, first.quoted(), fmt.Sprintf("distributions nested at most %d deep", maxDepth)}
	}
	return node{distribution: distribution, token: first, depth: depth}, nil
}

func (p *parser) distribution(u Unit) (node, error) {
	left, err := p.term(u)
	for err == nil && (p.is("+") || p.is("-")) {
		minus := p.is("-")
		p.advance()
		var right node
		if right, err = p.term(u); err == nil {
			left, err = p.join(left, right, minus)
		}
	}
	return left, err
}

// join returns left + right or left - right, where one operand must be constant.
func (p *parser) join(left, right node, minus bool) (node, error) {
	var s Shifted
	if c, ok := right.distribution.(Constant); ok {
		s = Shifted{left.distribution, c.Value}
		if minus {
			s.By = 0 - c.Value
		}
	} else if c, ok := left.distribution.(Constant); ok && !minus {
		s = Shifted{right.distribution, c.Value}
	} else {
		return node{}, &ParseError{right.token.offset, right.token.quoted(), "a constant: the sum of two random values is not supported"}
	}
	p.report(s.check(), left.token, nil)
	return p.over(left.token, s, max(left.depth, right.depth))
}

func (p *parser) term(u Unit) (node, error) {
	p.nest++
	if p.nest > 4*maxDepth {
		return node{}, p.unexpected(fmt.Sprintf("distributions nested at most %d deep", maxDepth))
	}
	defer func() { p.nest-- }()
	switch {
	case p.is("("):
		p.advance()
		n, err := p.distribution(u)
		if err == nil {
			err = p.expect(")")
		}
		return n, err
	case p.tok.kind == numberToken || p.is("-"):
		return p.literal(u)
	case p.tok.kind == nameToken:
		return p.named(u)
	}
	return node{}, p.unexpected("a distribution such as exponential(mean=...), or " + u.want())
}

// literal reads a constant, or a factor and the term that it multiplies.
func (p *parser) literal(u Unit) (node, error) {
	first := p.tok
	a, err := p.sign()
	if err != nil {
		return node{}, err
	}
	if p.is("*") {
		p.advance()
		return p.scaled(first, a, u, p.term)
	}
	v, err := a.in(u)
	if err != nil {
		return node{}, err
	}
	c := Constant{v}
	p.report(c.Validate(), first, nil)
	return node{distribution: c, token: first}, nil
}

// scaled reads the distribution that the factor a multiplies.
func (p *parser) scaled(first token, a argument, u Unit, read func(Unit) (node, error)) (node, error) {
	unitOfFactor, distributionUnit := Numbers, u
	if a.number.suffix != "" && a.number.suffix != "%" {
		unitOfFactor, distributionUnit = u, Numbers
	}
	by, err := a.in(unitOfFactor)
	if err != nil {
		return node{}, err
	}
	n, err := read(distributionUnit)
	if err != nil || by == 1 && isCount(n.distribution) {
		return n, err
	}
	s := Scaled{by, n.distribution}
	a.name = "by"
	p.report(s.check(), first, []argument{a})
	return p.over(first, s, n.depth)
}

// named reads a named distribution.
func (p *parser) named(u Unit) (node, error) {
	name := p.tok
	f, simple := formOf(name.text)
	read := p.composite(name.text)
	if err := p.count(); err != nil {
		return node{}, err
	}
	switch {
	case !simple && read == nil:
		return node{}, p.unexpected(oneOf("a distribution", name.text, Names()))
	case simple && f.counts && u != Numbers:
		return node{}, p.unexpected(fmt.Sprintf("a distribution of %v: %s gives counts, so add a unit as in %s * %s(...)",
			u, f.name, appendValue(nil, 1, u), f.name))
	}
	p.advance()
	if err := p.expect("("); err != nil {
		return node{}, err
	}
	if !simple {
		return read(name, u)
	}
	arguments, err := p.arguments(f.params, u)
	if err != nil {
		return node{}, err
	}
	values := make([]float64, len(arguments))
	for i, a := range arguments {
		values[i] = a.value
	}
	d, err := f.make(values)
	p.report(err, name, arguments)
	return node{distribution: d, token: name, depth: 1}, nil
}

// report converts a distribution's validation errors to parse errors at the positions of its arguments.
func (p *parser) report(err error, distribution token, arguments []argument) {
	var joined interface{ Unwrap() []error }
	var one *problem
	switch {
	case err == nil:
	case errors.As(err, &joined):
		for _, e := range joined.Unwrap() {
			p.report(e, distribution, arguments)
		}
	case errors.As(err, &one):
		for _, a := range arguments {
			if strings.EqualFold(a.name, one.field) {
				p.problems = append(p.problems, &ParseError{a.offset, strconv.Quote(spell.Clip(a.text, maxShown)), one.want})
				return
			}
		}
		p.problems = append(p.problems, &ParseError{distribution.offset, distribution.quoted(), one.want})
	default:
		p.problems = append(p.problems, &ParseError{distribution.offset, distribution.quoted(), strings.TrimPrefix(err.Error(), "dist: ")})
	}
}
