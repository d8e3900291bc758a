// Package actions parses and edits the actions of package sim, guided by sim.ActionKinds. It has the only parser of
// their text, which comes from fault plans and traces.
package actions

import (
	"math"
	"reflect"
	"slices"
	"strings"

	"lightcone/sim"
)

// Parse returns the action with the given text, or nil. The node FirstRole+i stands for roles[i].
func Parse(text string) (a sim.Action, roles []string) {
	p := Parser{Rest: text}
	a = p.Action()
	if p.Err != nil || p.Peek() != "" {
		return nil, nil
	}
	return a, p.Roles
}

// OfEvent returns the action of a Custom event in a trace, or nil if its text is no action on nodes.
func OfEvent(text string) sim.Action {
	if a, roles := Parse(text); a != nil && roles == nil {
		return a
	}
	// Names and message types may contain the separator of a sim.Picked, so each place is tried.
	for i := range len(text) {
		if picked, ok := strings.CutPrefix(text[i:], ": "); ok {
			if a, roles := Parse(picked); a != nil && roles == nil {
				return sim.Picked{By: unparsed(text[:i]), Action: a}
			}
		}
	}
	return nil
}

// unparsed stands for an action of which only the text is known.
type unparsed string

func (u unparsed) Apply(*sim.Control) { panic("actions: " + string(u) + " cannot be applied") }
func (u unparsed) String() string     { return string(u) }

// WithoutName cuts the name off the text of a lasting fault that OfEvent cannot read, for example because hosts have
// replaced its nodes.
func WithoutName(text string) string {
	text, _, _ = strings.Cut(text, " as ")
	return text
}

// kinds lists the kinds of actions that have a syntax.
var kinds = slices.DeleteFunc(sim.ActionKinds(), func(k sim.ActionKind) bool { return k.Syntax == "" })

// verb returns the first word of a kind's syntax.
func verb(kind *sim.ActionKind) string { return kind.Syntax[:strings.IndexByte(kind.Syntax, ' ')] }

// verbs lists the words that can start an action.
func verbs() string {
	var all []string
	for i := range kinds {
		if v := verb(&kinds[i]); !slices.Contains(all, v) {
			all = append(all, v)
		}
	}
	last := len(all) - 1
	return strings.Join(all[:last], ", ") + " or " + all[last]
}

// Action reads an action by trying each syntax that starts with its verb. If none matches, it reports the error from
// the longest partial match.
func (p *Parser) Action() sim.Action {
	first := p.Peek()
	before := *p
	before.Roles = slices.Clip(p.Roles)
	var act sim.Action
	best := -1
	for i := range kinds {
		if verb(&kinds[i]) != first {
			continue
		}
		q := before
		a := q.follow(&kinds[i])
		if fits := q.fits(); fits > best {
			*p, best, act = q, fits, a
		}
	}
	if best < 0 {
		p.Fail(verbs())
	}
	return act
}

// fits scores the parse that p has just attempted, so that Action can pick the best syntax. A complete match scores
// highest, followed by the attempt that read the most input.
func (p *Parser) fits() int {
	const all, byte, wrong, plain = 1 << 40, 4, 2, 1
	fits := 0
	switch over := p.over(); {
	case p.Err != nil:
		fits = wrong // a specific error is more useful than "trailing text"
	case over:
		fits = all
	}
	if len(p.Roles) == 0 {
		fits += plain // a word parsed as a role name may really be a keyword in another syntax
	}
	return fits + byte*p.read
}

// over reports whether an action can end here: at the end of the line or, if the action names a role, before a "for",
// "until" or "rebooting" clause.
func (p *Parser) over() bool {
	next := p.Peek()
	return next == "" || len(p.Roles) > 0 && (next == "for" || next == "until" || next == "rebooting")
}

// follow reads an action of one kind.
func (p *Parser) follow(kind *sim.ActionKind) sim.Action {
	fields := reflect.New(reflect.TypeOf(kind.Zero)).Elem()
	absent := false // whether the input lacks the current optional clause
	for word := range strings.FieldsSeq(kind.Syntax) {
		word, opens := strings.CutPrefix(word, "[")
		word, closes := strings.CutSuffix(word, "]")
		field, isField := strings.CutPrefix(word, "$")
		if opens {
			absent = !p.startsClause(word)
		}
		switch {
		case absent || p.Err != nil:
		case !isField:
			p.Expect(word)
		case field == "Links":
			p.links(fields)
		default:
			fields.FieldByName(field).Set(reflect.ValueOf(p.value(kind, field)))
		}
		if closes {
			absent = false
		}
	}
	return fields.Interface().(sim.Action)
}

// startsClause reports whether the input goes on with the optional clause that has the given first word.
func (p *Parser) startsClause(word string) bool {
	next := p.Peek()
	switch word {
	case "$Name":
		return next != "" && next != "{"
	case "$Key":
		return strings.HasPrefix(next, `"`)
	case "$Undetected":
		return next == "undetected"
	case "$Own":
		return next == "own"
	}
	return next == word
}

// value reads the value of a field.
func (p *Parser) value(kind *sim.ActionKind, field string) any {
	switch field {
	case "Node":
		return p.node()
	case "From", "To", "Peers", "With":
		return p.Nodes()
	case "OneWay":
		return p.oneWay()
	case "Name":
		return p.word("a name, without special characters")
	case "How":
		if _, lies := kind.Zero.(sim.Lie); lies {
			return p.word("a liar, such as twofaced")
		}
		return p.word("an action, such as crash")
	case "Operation":
		return p.word("an operation, such as transfer")
	case "Version":
		return p.word("a version, such as v2")
	case "Type":
		return p.messageType()
	case "Key":
		return p.quoted()
	case "Undetected":
		return p.Clause("undetected")
	case "Own":
		return p.Clause("own")
	case "P", "Loss":
		return p.share()
	case "Max", "After", "Skip":
		return p.Count()
	case "Factor":
		return p.number()
	case "PPM":
		return p.ppm()
	case "By":
		return p.Span("a duration, such as -300ms", math.MinInt64)
	case "Work", "Delay", "Jitter", "Grace", "For":
		return p.Span(WantSpan, 0)
	}
	panic("actions: no way to read the field " + field)
}

// links reads a set of links: "all", or two sides, one of which may be "all".
func (p *Parser) links(fields reflect.Value) {
	from := p.side()
	if next := p.Peek(); from == nil && next != "|" && next != "-/>" {
		return
	}
	oneWay := p.oneWay()
	at := *p
	to := p.side()
	if oneWay && from == nil && to == nil {
		at.Fail("a side, such as {n0}")
		p.Err = at.Err
	}
	fields.FieldByName("From").Set(reflect.ValueOf(from))
	fields.FieldByName("OneWay").SetBool(oneWay)
	fields.FieldByName("To").Set(reflect.ValueOf(to))
}
