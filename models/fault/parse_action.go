package fault

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"lightcone/sim"
	"lightcone/sim/amount"
)

const wantSpan = "a duration, such as 10ms"

const actions = "crash, recover, pause, resume, cut, heal, step, lie, omit, slow, drift, fill, lose, tear, rot, back, disturb or ask"

// action reads an action as the form of its kind has it. Of several forms that begin alike it is the one that fits or, if none
// does, the one that fits for longest: it says what is wrong.
func (p *parser) action() sim.Action {
	verb, before := p.peek(), *p
	before.roles = slices.Clip(p.roles)
	var act sim.Action
	best := -1
	for i := range forms {
		if first, _, _ := strings.Cut(forms[i].text, " "); first == "" || first != verb {
			continue
		}
		q, d := before, deed{}
		q.follow(words(forms[i].text), &d)
		if fits := q.fits(); fits > best {
			*p, best, act = q, fits, forms[i].does(&d)
		}
	}
	if best < 0 {
		p.fail(actions)
	}
	return act
}

// fits is how well a form fits that has been followed.
func (p *parser) fits() int {
	const all, byte, wrong, plain = 1 << 40, 4, 2, 1
	fits := 0
	switch over := p.over(); {
	case p.err != nil:
		fits = wrong // which says more than that the line goes on
	case over:
		fits = all
	}
	if len(p.roles) == 0 {
		fits += plain // a word that could be a role may be one of another form
	}
	return fits + byte*p.read
}

// over reports whether an action can end here: where the line does, or says how long whoever has a role is struck.
func (p *parser) over() bool {
	next := p.peek()
	return next == "" || len(p.roles) > 0 && (next == "for" || next == "until")
}

// follow reads the words of a form's text: those in capitals say what stands there, and what is in brackets may be left out.
func (p *parser) follow(words []string, d *deed) {
	for i := 0; i < len(words) && p.err == nil; i++ {
		if clause, ok := strings.CutPrefix(words[i], "["); ok && p.peek() != clause {
			for !strings.HasSuffix(words[i], "]") {
				i++
			}
			continue
		}
		word := strings.Trim(words[i], "[]")
		if read := said[word]; read != nil {
			read(p, d)
		} else {
			p.expect(word)
		}
	}
}

// said are the words in capitals of the forms' texts, each with what reads it.
var said = map[string]func(*parser, *deed){
	"NODE":      func(p *parser, d *deed) { d.node = p.node() },
	"PEERS":     func(p *parser, d *deed) { d.Peers = p.nodes() },
	"NAME":      func(p *parser, d *deed) { d.name = p.word("a name, without special characters") },
	"CUT":       func(p *parser, d *deed) { d.name = p.name() },
	"HOW":       func(p *parser, d *deed) { d.How = p.word("a liar, such as twofaced") },
	"OPERATION": func(p *parser, d *deed) { d.Operation = p.word("an operation, such as transfer") },
	"P":         func(p *parser, d *deed) { d.P = p.share() },
	"LOSS":      func(p *parser, d *deed) { d.Loss = p.share() },
	"MAX":       func(p *parser, d *deed) { d.Max = p.count() },
	"EFFECT":    func(p *parser, d *deed) { d.effects = p.count() },
	"FACTOR":    func(p *parser, d *deed) { d.Factor = p.number() },
	"PPM":       func(p *parser, d *deed) { d.PPM = p.ppm() },
	"STEP":      func(p *parser, d *deed) { d.by = p.span("a duration, such as -300ms", math.MinInt64) },
	"WORK":      func(p *parser, d *deed) { d.Work = p.span(wantSpan, 0) },
	"DELAY":     func(p *parser, d *deed) { d.Delay = p.span(wantSpan, 0) },
	"JITTER":    func(p *parser, d *deed) { d.Jitter = p.span(wantSpan, 0) },
	"SIDES":     (*parser).sides,
	"LINKS":     (*parser).links,
	"CALLED": func(p *parser, d *deed) {
		if !p.over() {
			p.expect("as")
			d.name = p.word("a name, without special characters")
		}
	},
	"KEY": func(p *parser, d *deed) {
		if strings.HasPrefix(p.peek(), `"`) {
			d.Key = p.quoted()
		}
	},
	"UNDETECTED": func(p *parser, d *deed) { d.Undetected = p.clause("undetected") },
}

// sides reads the two sides of a cut.
func (p *parser) sides(d *deed) {
	d.From = p.nodes()
	d.OneWay = p.oneWay()
	d.To = p.nodes()
}

// oneWay reads what stands between two sides.
func (p *parser) oneWay() bool {
	switch p.peek() {
	case "|", "-/>":
		return p.next() == "-/>"
	}
	p.fail(`"|" or "-/>"`)
	return false
}

// links reads which links are disturbed: all, or those between two sides, of which one may be all.
func (p *parser) links(d *deed) {
	d.From = p.side()
	if next := p.peek(); d.From == nil && next != "|" && next != "-/>" {
		return
	}
	d.OneWay = p.oneWay()
	p.peek()
	at := *p
	if d.To = p.side(); d.OneWay && d.From == nil && d.To == nil {
		at.fail("a side, such as {n0}")
		p.err = at.err
	}
}

// side reads a set of nodes, nil for all.
func (p *parser) side() []sim.NodeID {
	if p.clause("all") {
		return nil
	}
	return p.nodes()
}

// clause reports whether the next word is this one, and reads it.
func (p *parser) clause(word string) bool {
	if p.err != nil || p.peek() != word {
		return false
	}
	p.next()
	return true
}

// quoted reads a text in quotes, as Go writes it.
func (p *parser) quoted() string {
	p.peek()
	q, err := strconv.QuotedPrefix(p.rest)
	if err != nil {
		p.fail(`a text in quotes, such as "term"`)
		return ""
	}
	p.rest = p.rest[len(q):]
	p.read += len(q)
	s, _ := strconv.Unquote(q) // a quoted prefix is one
	return s
}

// ppm reads a rate error.
func (p *parser) ppm() int {
	digits, unit, _ := amount.Split(p.peek())
	n, err := amount.Whole(digits)
	if unit != "ppm" || err != nil || int64(int32(n)) != n {
		p.fail("parts per million, such as -200ppm")
		return 0
	}
	p.next()
	return int(n)
}

// share reads a number that may be in percent.
func (p *parser) share() float64 {
	text, apart := p.peek(), false
	if q := *p; q.next() != "" && q.peek() == "%" {
		text, apart = text+"%", true
	}
	x, err := amount.Share(text)
	if err != nil || x < 0 {
		return p.number()
	}
	if p.next(); apart {
		p.next()
	}
	return x
}

// number reads a number that is not negative.
func (p *parser) number() float64 {
	x, err := amount.Number(p.peek())
	if err != nil || x < 0 {
		p.fail("a number, such as 0.3")
		return 0
	}
	p.next()
	return x
}
