package reliability

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"lightcone/internal/stats"
)

// maxGroupEvents bounds the events that one common-cause group expands to.
const maxGroupEvents = 1 << 12

// causeGroup is a common-cause failure group (the Open-PSA element define-CCF-group). Each member fails if any
// independent event that includes it occurs. There is one such event for every subset of members that can fail
// together.
type causeGroup struct {
	*definition
	members []*definition
}

// enterMembers defines the members of a common-cause group as basic events. A member may also have its own definition.
func (r *treeReader) enterMembers(g *causeGroup) {
	for _, part := range g.element.content() {
		if !slices.Contains([]string{"members", "distribution", "factor", "factors"}, part.name) {
			r.wrong(part.at, part.named(), "members, distribution, factor or factors")
		}
	}
	list := g.element.children("members", "basic-event", "event")
	if len(list) < 2 || len(list) != len(g.element.children("members")) {
		r.wrong(g.element.at, fmt.Sprintf("%s with %d basic events as members", g.element.named(), len(list)), "at least 2, and nothing else")
	}
	for _, e := range list {
		name := e.attribute["name"]
		d := r.events.look(g.path, name)
		if d == nil || g.private && !slices.Equal(d.path, g.path) {
			d = r.enter(&r.events, &element{name: "define-basic-event", attribute: e.attribute, at: e.at}, g.path, g.private)
			if d == nil {
				continue
			}
		}
		switch {
		case d.kind != "basic-event":
			r.wrong(e.at, e.named(), fmt.Sprintf("a basic event: line %d defines it as a %s", d.element.at.line, d.kind))
		case d.group != nil:
			r.wrong(e.at, e.named(), fmt.Sprintf("each event in one group, once: it is already a member of %q", short(d.group.name)))
		default:
			d.group, g.members = g, append(g.members, d)
		}
	}
}

// children returns the content of the child elements with the given name. If kinds are given, it returns only elements
// of those kinds.
func (e *element) children(name string, kinds ...string) []*element {
	var list []*element
	for _, k := range e.kids {
		if k.name == name {
			list = append(list, k.content()...)
		}
	}
	return slices.DeleteFunc(list, func(k *element) bool { return len(kinds) > 0 && !slices.Contains(kinds, k.name) })
}

// expandGroup creates the events of a group, and defines each member in terms of them.
func (r *treeReader) expandGroup(g *causeGroup) {
	n := len(g.members)
	q, known := r.share(g, g.element, "distribution", g.element.children("distribution"))
	for _, m := range g.members {
		r.made[m] = &happens{}
		if len(m.element.content()) > 0 && known {
			if own := r.probability(m); math.Abs(own-q) > 1e-9*q {
				r.wrong(m.element.at, fmt.Sprintf("%s with probability %v", m.element.named(), own), fmt.Sprintf("%v, that of its group %q, or no expression", q, short(g.name)))
			}
		}
	}
	shares, count := r.shares(g), 0.
	for k, share := range shares {
		if share > 0 {
			count += stats.Choose(n, k+1)
		}
	}
	if count > maxGroupEvents {
		r.wrong(g.element.at, fmt.Sprintf("%s, which expands to %.4g events", g.element.named(), count), fmt.Sprintf("at most %d: use fewer members or fewer levels", maxGroupEvents))
		return
	}
	causes := make([][]*happens, n)
	for k, share := range shares {
		if share == 0 {
			continue
		}
		subsets(n, k+1, func(members []int) {
			h := &happens{not: &node{op: opPart, part: Part{Q: float64(share * q)}}}
			d := &definition{kind: "basic-event", name: g.eventName(members), path: g.path}
			r.events.all, r.made[d] = append(r.events.all, d), h
			for _, i := range members {
				causes[i] = append(causes[i], h)
			}
		})
	}
	for i, m := range g.members {
		r.made[m] = atLeast(1, causes[i])
	}
}

// eventName names the event that fails exactly these members, as SCRAM does: [pumpA pumpB].
func (g *causeGroup) eventName(members []int) string {
	if len(members) == len(g.members) && len(members) > 4 {
		return "[all " + g.name + "]"
	}
	var names []string
	for _, i := range members {
		names = append(names, g.members[i].name)
	}
	return "[" + strings.Join(names, " ") + "]"
}

// share evaluates the single expression of a distribution or a factor.
func (r *treeReader) share(g *causeGroup, at *element, what string, content []*element) (float64, bool) {
	if len(content) != 1 {
		r.wrong(at.at, fmt.Sprintf("a %s of group %q with %d expressions", what, short(g.name), len(content)), "one")
		return 0, false
	}
	v, ok := r.value(g.definition, content[0])
	if ok && (v < 0 || v > 1) {
		r.wrong(content[0].at, fmt.Sprintf("a %s of %v", what, v), "0 to 1")
		return 0, false
	}
	return v, ok
}

// shares returns Qk/Q for k = 1, 2, ..., where Qk is the probability of the event that fails k given members and Q is
// the group's distribution. It returns nil if the group is invalid.
func (r *treeReader) shares(g *causeGroup) []float64 {
	n, model := len(g.members), g.element.attribute["model"]
	first, known := map[string]int{"beta-factor": n, "MGL": 2, "alpha-factor": 1, "phi-factor": 1}[model]
	if !known {
		r.wrong(g.element.at, fmt.Sprintf("%s with model=%q", g.element.named(), short(model)), "beta-factor, MGL, alpha-factor or phi-factor")
		return nil
	}
	factors := r.factors(g, first)
	if factors == nil {
		return nil
	}
	sum, weighted := 0., 0.
	for k, f := range factors {
		sum, weighted = sum+f, weighted+float64(float64(k+1)*f)
	}
	switch {
	case model == "beta-factor":
		shares := make([]float64, n)
		shares[0], shares[n-1] = 1-factors[0], factors[0]
		return shares
	case model == "MGL": // no cause fails more members than the last level specifies
		return greekShares(n, append(factors, 0))[:len(factors)+1]
	case model == "alpha-factor" && sum > 0: // non-staggered testing
		for k := range factors {
			factors[k] = float64(float64(k+1)*factors[k]) / weighted / stats.Choose(n-1, k)
		}
		return factors
	case model == "phi-factor" && math.Abs(sum-1) <= 1e-4:
		return factors
	}
	r.wrong(g.element.at, fmt.Sprintf("%s with factors that sum to %.6g", g.element.named(), sum), "a sum of 1")
	return nil
}

// factors returns the factors of a group by level, from the first. A factor without a level follows the previous one.
func (r *treeReader) factors(g *causeGroup, first int) []float64 {
	list := slices.Concat(g.element.children("factors"), slices.DeleteFunc(g.element.content(), func(e *element) bool { return e.name != "factor" }))
	n, level, ok := len(g.members), first-1, true
	byLevel := map[int]float64{}
	for _, e := range list {
		level++
		if text, given := e.attribute["level"]; given {
			if level, _ = strconv.Atoi(text); level == 2 && first == n { // some tools give beta level 2, as in MGL
				level = n
			}
		}
		v, valid := r.share(g, e, "factor", e.content())
		if _, twice := byLevel[level]; twice || level < first || level > n || e.name != "factor" {
			r.wrong(e.at, fmt.Sprintf("%s for level %d", e.name, level), fmt.Sprintf("at most one factor for each level from %d to %d", first, n))
			valid = false
		}
		byLevel[level], ok = v, ok && valid
	}
	factors := make([]float64, max(len(byLevel), 1))
	for i := range factors {
		v, given := byLevel[first+i]
		if !given && ok {
			r.wrong(g.element.at, fmt.Sprintf("%s without a factor for level %d", g.element.named(), first+i), "a factor for that level")
		}
		factors[i], ok = v, ok && given
	}
	if !ok {
		return nil
	}
	return factors
}
