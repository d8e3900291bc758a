package reliability

import (
	"fmt"
	"strconv"
)

// evalGroup returns the blocks listed in a common(...) or in(...) expression. The common cause or failure domain has
// already been applied to them.
func (r *resolver) evalGroup(s *scope, e *expr) []*node {
	var list []*node
	for _, k := range e.kids {
		blocks := r.eval(s, k)
		if len(blocks) == 0 {
			return nil
		}
		list = append(list, blocks...)
	}
	if len(list) == 0 {
		r.wrong(e.at, e.at.quoted()+" of nothing", "at least one item")
	}
	return list
}

// inheritGroups gives the copy of a definition the groups that its originals have from outside that definition. All
// copies share a failure domain outside it. Each gets a common cause of its own, as if the group stood inside the definition.
func (r *resolver) inheritGroups(inner *scope, definition *expr) {
	definition.walk(func(e *expr) {
		original, copied := inner.above.byExpr[e], inner.byExpr[e]
		if original == nil || copied == nil {
			return
		}
		original.used = true
		for _, g := range original.domains {
			domain := g.expr.domain
			switch {
			case inner.groups[g.expr] != nil:
			case domain.kind == exprName && inner.symbol[domain.at.text] != nil: // the domain is copied too
				copied.domains = append(copied.domains, &group{expr: g.expr, scope: inner})
			default:
				copied.domains = append(copied.domains, g)
			}
		}
		for _, g := range original.commons {
			if inner.groups[g.expr] == nil {
				r.copyCommonCause(inner, g)
			}
		}
	})
}

// copyCommonCause repeats a group among the copies of its members.
func (r *resolver) copyCommonCause(inner *scope, g *group) {
	own := &group{expr: g.expr, scope: inner}
	inner.groups[g.expr] = own
	for _, member := range g.members {
		copied := inner.byExpr[member.expr]
		if copied == nil {
			r.wrong(g.expr.at, "a common cause with only some members in a block that is copied", "all of them or none; make the copies inside the group")
			return
		}
		own.members = append(own.members, copied)
		copied.commons = append(copied.commons, own)
	}
}

// within puts each block in series with a domain.
func (r *resolver) within(g *group, blocks []*node) []*node {
	domain := r.eval(g.scope, g.expr.domain)
	if len(domain) > 1 {
		r.wrong(g.expr.domain.at, fmt.Sprintf("%d blocks", len(domain)), "one domain")
	}
	if len(domain) != 1 {
		return nil
	}
	list := make([]*node, len(blocks))
	for i, b := range blocks {
		list[i] = &node{op: opSeries, kids: []*node{domain[0], b}}
	}
	return list
}

// share replaces the components of a group with blocks that include their common causes.
func (r *resolver) share(g *group, blocks []*node) []*node {
	if g.shared == nil {
		g.shared = map[*node]*node{}
		r.addCauses(g)
	}
	list := make([]*node, 0, len(blocks))
	for _, b := range blocks {
		if n := g.shared[b]; n != nil {
			list = append(list, n)
		}
	}
	return list
}

// addCauses builds the replacement block for each component of a group.
func (r *resolver) addCauses(g *group) {
	parts, ok := r.partsOf(g)
	if !ok {
		return
	}
	m := len(parts)
	letters := g.expr.greek
	switch {
	case m < 2:
		r.wrong(g.expr.at, "a common cause with one component", "at least 2")
		return
	case len(letters) == 0 || len(letters) >= m:
		r.wrong(g.expr.at, fmt.Sprintf("%d Greek letters for %d components", len(letters), m), fmt.Sprintf("1 to %d: beta=, gamma=, ...", m-1))
		return
	case m > maxGroup && !onlyBeta(letters):
		r.wrong(g.expr.at, fmt.Sprintf("%d components", m), fmt.Sprintf("at most %d, or beta alone", maxGroup))
		return
	}
	r.groups++
	name := r.unique("common" + strconv.Itoa(r.groups))
	causes := commonCauses(parts[0].part, m, letters)
	series := make([]*node, m)
	for i, p := range parts {
		alone := causes.alone
		alone.Name = p.name
		series[i] = &node{op: opSeries, kids: []*node{{op: opPart, name: p.name, part: alone}}}
		g.shared[p] = series[i]
	}
	for _, c := range causes.events {
		label := name
		if len(c.members) < m {
			for _, i := range c.members {
				label += "." + strconv.Itoa(i+1)
			}
			label = r.unique(label)
		}
		c.part.Name = label
		event := &node{op: opPart, name: label, part: c.part}
		for _, i := range c.members {
			series[i].kids = append(series[i].kids, event)
		}
		r.steps += len(c.members)
	}
}

// partsOf returns the components of a common-cause group, which must be identical.
func (r *resolver) partsOf(g *group) ([]*node, bool) {
	var list []*node
	for _, y := range g.members {
		raw := r.rawOf(y)
		if len(raw) == 0 {
			return nil, false
		}
		for _, n := range raw {
			if n.op != opPart {
				r.wrong(y.expr.at, y.expr.at.quoted(), "a component: only components have common causes")
				return nil, false
			}
			if n.part.standby != nil {
				r.wrong(y.expr.at, "a standby group in common", "a component with a constant failure rate; put the common cause in series with the groups")
				return nil, false
			}
			if first := append(list, n)[0].part; first.Q != n.part.Q || first.MTTF != n.part.MTTF || first.MTTR != n.part.MTTR {
				r.wrong(y.expr.at, fmt.Sprintf("unavailability %v", n.part.Q), fmt.Sprintf("identical components: the first has %v", first.Q))
				return nil, false
			}
			list = append(list, n)
		}
	}
	return list, true
}

// unique returns an unused name based on name.
func (r *resolver) unique(name string) string {
	if _, taken := r.names[name]; taken {
		return r.copyName(name)
	}
	r.names[name] = token{}
	return name
}
