package reliability

import (
	"fmt"
	"math"
	"slices"
	"strings"
)

// opensStandby reports whether name, followed by a parenthesis, begins a standby group. The word is not reserved, since
// standby is a natural name for a component too: standby(mttf=9h).
func (p *parser) opensStandby(name token) bool {
	if name.literal || name.text != "standby" {
		return false
	}
	ahead := func(n int) token { return p.tokens[min(p.i+n, len(p.tokens)-1)] }
	hasAttribute := attributeOf(ahead(1)) != "" && ahead(2).is("=") && ahead(3).kind != nameToken && !ahead(4).is("*")
	return !hasAttribute
}

// standbyOptions has the want text for each option of a standby group.
var standbyOptions = map[string]string{
	"switch": "the probability that a switchover succeeds, as in switch=0.9; " +
		`a unit with this name needs quotes, as in "switch"(mttf=1000h)`,
	"dormant": "a spare's failure rate as a fraction of its active one, from 0 to 1, as in dormant=0.1",
}

// standby reads the units and options of a standby group.
func (p *parser) standby(at token) *expr {
	e := &expr{kind: exprStandby, at: at, standby: StandbyGroup{Switch: 1}}
	var given []string
	p.advance()
	ok := p.arguments(func() bool {
		option := p.tok()
		want := standbyOptions[option.text]
		if want == "" || option.literal {
			return p.kid(e)
		}
		if slices.Contains(given, option.text) {
			p.wrong(option, option.quoted(), "each option once")
		}
		given = append(given, option.text)
		if p.peek().is("=") {
			p.advance()
			p.advance()
		}
		value, _, isFraction := probability(p.tok(), false)
		if p.tok().kind != numberToken || !isFraction {
			p.unexpected(want)
			return false
		}
		p.advance()
		if option.text == "switch" {
			e.standby.Switch = value
		} else {
			e.standby.Dormant = value
		}
		return true
	})
	if !ok {
		return nil
	}
	return e
}

// unit is a use of a component in a standby group.
type unit struct {
	node *node
	at   token
}

// standby evaluates a standby group to one component.
func (r *resolver) standby(s *scope, e *expr) []*node {
	g := e.standby
	var units []unit
	for _, k := range e.kids {
		nodes := r.eval(s, k)
		r.steps += len(nodes)
		if len(nodes) == 0 {
			return nil
		}
		for _, n := range nodes {
			if got, want := unfitUnit(n); want != "" {
				r.wrong(k.start(), got, want)
				return nil
			}
			units = append(units, unit{n, k.start()})
			g.Units = append(g.Units, n.part)
		}
	}
	life := r.lifeOf(g, e.at)
	if life == nil {
		return nil
	}
	group := &node{op: opPart, part: Part{Q: 1, MTTF: life.mean, MTTR: math.Inf(1), standby: &standby{g, life}}}
	r.units[group] = units
	return []*node{group}
}

// start returns the first token of an expression.
func (e *expr) start() token {
	if e.name.text != "" {
		return e.name
	}
	return e.at
}

// unfitUnit returns the got and want texts of an error if a block cannot be a unit of a standby group.
func unfitUnit(n *node) (got, want string) {
	switch {
	case n.op != opPart || n.part.standby != nil:
		return "a block or a group as a unit of standby", "single components, as in unit(mttf=1000h); add up the failure rates of a series, " +
			"and put a failure domain or a common cause in series with the whole standby(...)"
	case n.part.MTTF == 0:
		return "an availability in standby", "a unit with a lifetime, as in unit(mttf=1000h), or the options switch= and dormant="
	case !n.part.Unrepaired():
		return "a repaired unit in standby", "a unit without mttr=; with repair, use parallel(...) for a hot standby, " +
			"or reliability.Standby in Go for a cold or warm one"
	}
	return "", ""
}

// lifeOf returns the lifetime of a group, or nil after an error.
func (r *resolver) lifeOf(g StandbyGroup, at token) *standbyLife {
	// These limits, in hours, bound the number of leaps, and keep them within a float64.
	const shortest, longest = 1e-12, 1e15
	if len(g.Units) == 0 {
		r.wrong(at, "standby without a unit", "at least one, as in standby(2 * unit(mttf=1000h))")
		return nil
	}
	var key strings.Builder
	fmt.Fprintln(&key, g.Switch, g.Dormant)
	for _, u := range g.Units {
		if u.MTTF < shortest || u.MTTF > longest {
			r.wrong(at, "a unit with mttf="+formatHours(u.MTTF), fmt.Sprintf("%gh to %gh in standby", shortest, longest))
			return nil
		}
		fmt.Fprintln(&key, u.MTTF)
	}
	if life := r.lives[key.String()]; life != nil {
		return life
	}
	from, ok := g.transitions()
	if !ok || len(g.Units) > chainStates {
		r.wrong(at, fmt.Sprintf("standby of %d units", len(g.Units)), fmt.Sprintf("at most %d units and as many states, "+
			"which is enough for 8 different units with dormant=", chainStates))
		return nil
	}
	life, err := newStandbyLife(from)
	if err != nil {
		r.wrong(at, "a standby that cannot be solved", strings.TrimPrefix(err.Error(), "reliability: "))
		return nil
	}
	r.lives[key.String()] = life
	return life
}

// checkUnits reports the units of standby groups that the diagram also uses elsewhere. Such a group would not be
// independent of the other components.
func (r *resolver) checkUnits(d *Diagram) {
	used := map[*node]bool{}
	for _, n := range d.blocks {
		used[n] = true
	}
	for _, n := range d.blocks {
		for _, u := range r.units[n] {
			if used[u.node] {
				r.wrong(u.at, fmt.Sprintf("%q both in standby and in another place", u.node.name),
					"a unit that is used once; to share the whole group, name it, as in pumps=standby(...)")
			}
			used[u.node] = true
		}
	}
}
