package reliability

import (
	"slices"
	"strings"
)

// logic reports whether name, followed by a parenthesis, is the operator not or xor, and returns the operator. Older
// diagrams may have components with these names, so not(mttf=9h) could be a component or a negation. The attributes
// inside the parentheses decide.
func (p *parser) logic(name token) (op, bool) {
	op := opNot
	switch {
	case name.literal || name.text != "not" && name.text != "xor":
		return 0, false
	case name.text == "xor":
		op = opXor
	}
	given := p.givenAttributes()
	switch {
	case given == nil:
		return op, true
	case op == opXor || p.partCalledNot:
		return 0, false // the xor of one component is that component
	case len(given) == 1 && given[0] == "a":
		p.sawNot = true
		return op, true // negating an item named a is the same as negating a component with availability a
	}
	p.sawNot = true
	inside := strings.Join(given, "=..., ") + "=..."
	p.wrong(name, "not("+inside+")", "not(part("+inside+")) to negate a component, or \"not\"("+inside+") for a component with this name")
	return 0, false
}

// givenAttributes returns the attribute names inside the next parentheses. It returns nil if the contents cannot be a
// component's attributes and must be items, as in xor(a=0.1, b=0.2).
func (p *parser) givenAttributes() []string {
	var names []string
	probabilities := 0
	for i := p.i + 1; i+3 < len(p.tokens); i += 4 {
		name, value, end := p.tokens[i], i+2, p.tokens[i+3]
		if name.kind != nameToken || name.literal || !slices.Contains(attributeNames, name.text) || slices.Contains(names, name.text) || !p.tokens[i+1].is("=") || p.tokens[value].kind != numberToken {
			return nil
		}
		names = append(names, name.text)
		if len(name.text) == 1 {
			probabilities++
		}
		switch {
		case probabilities > 1:
			return nil
		case end.is(")"):
			return names
		case !end.is(","):
			return nil
		}
	}
	return nil
}

// isPartCalledNot reports whether the text uses not as a component name that is defined only by not(a=...).
func (p *parser) isPartCalledNot(statements []*expr) bool {
	used, defined := false, false
	var visit func(e *expr)
	visit = func(e *expr) {
		used = used || e.kind == exprName && e.at.text == "not"
		defined = defined || e.name.text == "not" && (e.name != e.at || e.at.literal)
		if e.domain != nil {
			visit(e.domain)
		}
		for _, k := range e.kids {
			visit(k)
		}
	}
	for _, e := range statements {
		visit(e)
	}
	return p.sawNot && used && !defined
}
